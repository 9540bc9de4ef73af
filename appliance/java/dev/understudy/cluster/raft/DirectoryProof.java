package dev.understudy.cluster.raft;

import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a voter's own directory from a restored copy. A file in it holds the {@link Disk#birthmark} of the {@link SyncedMark}, and is empty while the voter
 * may lack something that it has promised. A directory of release 1.0.0 has no such file, and is trusted. Thread-safe.
 */
final class DirectoryProof {
    static final String FILE = "birthmark";

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Path file;
    private final Path mark;
    /** Whether the file named the mark at the start. */
    private final boolean isCurrent;
    private volatile boolean isProven;

    /** Call before the log is opened, which creates a missing mark. */
    DirectoryProof(MemberSettings settings) throws IOException {
        this.file = settings.groupDirectory().resolve(FILE);
        this.mark = settings.groupDirectory().resolve(SyncedMark.FILE);
        boolean isRecorded = Files.exists(file);
        this.isCurrent = isRecorded && Files.exists(mark) && Files.readString(file, StandardCharsets.ISO_8859_1).equals(new LocalDisk().birthmark(mark));
        this.isProven = isCurrent || !settings.wasMember() || !isRecorded && Files.exists(mark);
        if (!isProven && !isRecorded && Files.isDirectory(settings.groupDirectory())) {
            MemberFiles.replace(file, "");
        }
    }

    /** Call when the log is open. */
    void opened() {
        if (isProven && !isCurrent) {
            saveProven();
        }
    }

    boolean isProven() {
        return isProven;
    }

    synchronized void saveProven() {
        isProven = true;
        try {
            MemberFiles.replace(file, new LocalDisk().birthmark(mark));
        } catch (IOException e) {
            LOG.debug("{}: cannot write this optional file: {}", file, IoErrors.reason(e));
        }
    }
}
