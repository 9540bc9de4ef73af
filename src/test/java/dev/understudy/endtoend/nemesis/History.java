package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The events of a round in real-time order, and the clock of that round. Thread-safe. */
final class History {
    private static final long POLL_INTERVAL_MS = 20;

    private final long startNs = System.nanoTime();
    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Long> replicaPositions = new TreeMap<>();
    private long lastProgressMs;
    private long highestAcknowledged;
    private long latestAcknowledgedWrite;
    private long lastWrite;
    private int connections;
    private boolean isPaused;

    record Entry(long timeMs, Event event) {}

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    synchronized void add(Event event) {
        entries.add(new Entry(nowMs(), event));
        if (event instanceof Event.Acknowledged write) {
            lastProgressMs = nowMs();
            highestAcknowledged = Math.max(highestAcknowledged, write.before().n() + 1);
            latestAcknowledgedWrite = Math.max(latestAcknowledgedWrite, write.write());
        } else if (event instanceof Event.WritersPaused pause) {
            lastProgressMs = nowMs();
            isPaused = pause.isPaused();
        } else if (event instanceof Event.Replica replica) {
            replicaPositions.put(replica.monitor(), replica.state().n());
        } else if (event instanceof Event.RolledBack rollback) {
            highestAcknowledged = rollback.state().n();
            replicaPositions.clear();
        }
    }

    /** Prints a line, and records it. */
    void note(String text) {
        System.out.printf(Locale.ROOT, "%7.1f s  %s%n", nowMs() / 1e3, text);
        add(new Event.Note(text));
    }

    synchronized int nextConnection() {
        return ++connections;
    }

    /** Records the start of a write and returns its id. Ids grow by uneven strides, so that different sets of writes rarely have the same sum. */
    synchronized long invoke(String connection, int stride) {
        lastWrite += stride;
        add(new Event.Invoked(connection, lastWrite));
        return lastWrite;
    }

    /** Returns a condition that holds once a write that starts after this call has been acknowledged. */
    synchronized BooleanSupplier newWriteAcknowledged() {
        long mark = lastWrite;
        return () -> latestAcknowledgedWrite() > mark;
    }

    /** Waits until a write that starts after this call is acknowledged, and returns whether that happened in time. */
    boolean awaitNewWrite(Duration limit) {
        BooleanSupplier hasWritten = newWriteAcknowledged();
        long endMs = nowMs() + limit.toMillis();
        while (!hasWritten.getAsBoolean() && nowMs() < endMs) {
            Waiting.pause(POLL_INTERVAL_MS);
        }
        return hasWritten.getAsBoolean();
    }

    private synchronized long latestAcknowledgedWrite() {
        return latestAcknowledgedWrite;
    }

    /** The time since the last acknowledgement, not counting the time for which the writers were paused. */
    synchronized long stalledMs() {
        return isPaused ? 0 : nowMs() - lastProgressMs;
    }

    /** The highest position in the serial order that a writer has been told of. */
    synchronized long highestAcknowledged() {
        return highestAcknowledged;
    }

    synchronized long replicaPosition(String monitor) {
        return replicaPositions.getOrDefault(monitor, -1L);
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }
}
