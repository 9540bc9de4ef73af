package dev.understudy.net.socket;

import dev.understudy.base.vlog.Vlog;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The files by which others find this process: its pidfile, and the sockets that it listens on. Any thread may call. */
public final class OwnFiles {
    /** As that of every program that fails. */
    private static final int STATUS = 1;

    private static final Set<Path> FILES = ConcurrentHashMap.newKeySet();

    private OwnFiles() {}

    /** There is a file of this process now. */
    public static void add(Path file) {
        FILES.add(file);
    }

    /** A file is not there any more, or is not this process' any more. */
    public static void remove(Path file) {
        FILES.remove(file);
    }

    /** Ends the process at once, with nothing finished or said to anybody; only these files go with it. */
    public static void crash() {
        FILES.forEach(file -> file.toFile().delete());
        Vlog.system().drain();
        Runtime.getRuntime().halt(STATUS);
    }
}
