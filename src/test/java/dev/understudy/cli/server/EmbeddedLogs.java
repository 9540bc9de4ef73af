package dev.understudy.cli.server;

import dev.understudy.base.vlog.Vlog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/** Splits the JVM's one log among the embedded servers. A thread belongs to the server that started it. */
final class EmbeddedLogs {
    /** These threads work for every server of the JVM, so their lines, and those of threads that they start, go to every log. */
    private static final Pattern SHARED_THREADS = Pattern.compile("member-link|disk-watch|ForkJoinPool.*");
    private static final InheritableThreadLocal<Log> OWN = new InheritableThreadLocal<>() {
        @Override
        protected Log childValue(Log parent) {
            return isShared() ? null : parent;
        }
    };
    private static final Set<Log> OPEN = ConcurrentHashMap.newKeySet();

    /** Compared by identity, because a server that restarts has the same file. */
    private static final class Log {
        private final Path file;

        Log(Path file) {
            this.file = file;
        }

        void append(String line) {
            try {
                Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                // The test has removed the directory, or filled its disk.
                System.err.print(line);
            }
        }
    }

    private EmbeddedLogs() {}

    /** Runs a program, whose lines go to the file meanwhile. Returns its exit status. */
    static int writeTo(Path file, IntSupplier program) {
        Log log = new Log(file);
        OWN.set(log);
        open(log);
        try {
            return program.getAsInt();
        } finally {
            close(log);
        }
    }

    private static synchronized void open(Log log) {
        OPEN.add(log);
        Vlog.system().divertConsole(EmbeddedLogs::write);
        Vlog.system().set("PATTERN:console:%D{%Y-%m-%dT%H:%M:%S.###Z}|%05N|%c%T|%p|%m");
        Vlog.system().set("console:info");
        // A limit is shared too, so one test would use up the lines of the next.
        Vlog.system().setRateLimited(null, false);
    }

    private static synchronized void close(Log log) {
        OPEN.remove(log);
        if (OPEN.isEmpty()) {
            Vlog.system().set("console:off");
            Vlog.system().setRateLimited(null, true);
        }
    }

    private static boolean isShared() {
        return SHARED_THREADS.matcher(Thread.currentThread().getName()).matches();
    }

    private static void write(String line) {
        Log own = OWN.get();
        if (own == null || isShared()) {
            OPEN.forEach(log -> log.append(line));
        } else if (OPEN.contains(own)) {
            own.append(line);
        }
    }
}
