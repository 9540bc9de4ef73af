package dev.understudy.server.assembly;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives memory that a compaction left unused back to the system (ovsdb-server(1), "ovsdb-server/memory-trim-on-compaction"). That takes a full collection,
 * during which everything stands still, so it waits for a moment in which nothing is committed, and gives up when none comes. Any thread may call.
 */
final class MemoryTrim {
    /** For how long nothing must have been committed. */
    private static final int IDLE_MS = 1000;
    /** How often it is looked whether that is so. */
    private static final int ATTEMPTS_LIMIT = 60;

    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final ScheduledExecutorService timer;
    private final LongSupplier commits;
    private final Runnable collector;
    private volatile boolean on = true;
    /** How often it is still looked; 0 when no collection is wanted. One collection serves all compactions that have ended before it. */
    private int looksLeft;

    /**
     * @param commits how many transactions were committed so far
     * @param collector makes a full collection
     */
    MemoryTrim(ScheduledExecutorService timer, LongSupplier commits, Runnable collector) {
        this.timer = timer;
        this.commits = commits;
        this.collector = collector;
    }

    void set(boolean enabled) {
        LOG.info("memory trimming after compaction {}.", enabled ? "enabled" : "disabled");
        on = enabled;
    }

    /** A compaction has ended. */
    synchronized void compacted() {
        if (on) {
            if (looksLeft == 0) {
                lookLater();
            }
            looksLeft = ATTEMPTS_LIMIT;
        }
    }

    private void lookLater() {
        long before = commits.getAsLong();
        timer.schedule(() -> look(before), IDLE_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void look(long commitsBefore) {
        if (commits.getAsLong() == commitsBefore) {
            looksLeft = 0;
            collector.run();
        } else if (--looksLeft > 0) {
            lookLater();
        }
    }
}
