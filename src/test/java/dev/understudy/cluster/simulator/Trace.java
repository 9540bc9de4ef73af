package dev.understudy.cluster.simulator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What happened in one round, and the first violation. Thread-safe. */
final class Trace {

    private static final int LIMIT_LINES = 100_000;

    private final long startNs = System.nanoTime();
    private final Deque<String> lines = new ArrayDeque<>();
    private volatile String violation;

    synchronized void add(String line) {
        lines.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) + " " + line);
        if (lines.size() > LIMIT_LINES) {
            lines.removeFirst();
        }
    }

    synchronized void require(boolean holds, Supplier<String> otherwise) {
        if (!holds && violation == null) {
            violation = otherwise.get();
            add("VIOLATION " + violation);
        }
    }

    /** Throws the violation that any thread has found. */
    void check() {
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }

    synchronized void save(Path file) throws IOException {
        Files.write(file, lines);
    }
}
