package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A file of a member is damaged or missing, so the member may lack what it has promised the others. It must not take part under its old identity. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedFileException(Path file, String what) {
        super(file + ": " + what);
    }

    /** The message, and how a person replaces the member of a cluster. */
    public String withAdvice() {
        return getMessage() + " (to replace this server, move the database file away, and use \"ovsdb-tool join-cluster\" with the same "
                + "address; if no other member is left, \"ovsdb-tool recover-cluster\" starts a new cluster from the readable data)";
    }
}
