package dev.understudy.cli.server;

import dev.understudy.monitor.Monitors;
import dev.understudy.server.Administration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the memory of the process near what lives in it. The Serial collector, which serves this program best otherwise, enlarges the old
 * generation for as long as it may instead of collecting it; a database whose rows change all day would take most of the machine's memory
 * before the first full collection. This looks at the heap from time to time and asks for one when the heap has become much larger than what
 * lived after the last; and once more a while after one that found much more than the one before, which may have been a peak: clients that had not read for
 * long, and got everything at once. docs/decisions/jvm-options.md has the figures.
 */
final class HeapKeeper {
    /** How often the heap is looked at, in milliseconds. */
    static final long LOOK_INTERVAL_MS = 5_000;
    /** The heap may be this many times what lived after the last full collection, and {@link #SLACK_BYTES} more. */
    static final long GROWTH_FACTOR = 2;
    /** How much the heap may always grow after a full collection, in bytes. */
    static final long SLACK_BYTES = 128L << 20;
    /** How much more it may grow before the first one while clients write, in bytes. That is the size with which it starts, so no later limit is lower. */
    static final long BUSY_SLACK_BYTES = 64L << 20;
    /** How many looks after what may have been a peak the heap is collected again. */
    static final int PEAK_LOOKS = 12;

    private static final Logger LOG = LoggerFactory.getLogger("memory");

    private long limitBytes = SLACK_BYTES;
    private long liveBytes = SLACK_BYTES / GROWTH_FACTOR;
    /** How many more looks are left until the heap is collected whatever its size; 0 when it need not be. */
    private int looksLeft;
    private boolean isFirst = true;

    /** Looks after the heap of this process until it ends, on a daemon thread of its own. */
    static void start(Administration server) {
        Thread.ofPlatform().daemon().name("heap").start(() -> {
            try {
                new HeapKeeper().keep(Runtime.getRuntime(), server);
            } catch (InterruptedException e) {
                LOG.debug("the heap is no longer looked after");
            }
        });
    }

    private void keep(Runtime runtime, Administration server) throws InterruptedException {
        long freedDirectBytes = 0;
        while (true) {
            long commits = server.commitCount();
            Thread.sleep(LOOK_INTERVAL_MS);
            long before = runtime.totalMemory();
            long droppedDirectBytes = Monitors.droppedDirectBytes();
            // A server that is only read from would collect nothing by itself, however much of this there is.
            if (isDue(before + droppedDirectBytes - freedDirectBytes, server.commitCount() != commits)) {
                if (isFirst) {
                    // It finds little but the databases that were loaded, so it can wait.
                    server.awaitSteady();
                }
                freedDirectBytes = droppedDirectBytes;
                System.gc();
                long after = runtime.totalMemory();
                collected(after - runtime.freeMemory(), after);
                LOG.debug("collected a heap of {} MiB, which is now of {} MiB", before >> 20, after >> 20);
            }
        }
    }

    /**
     * Looks at a heap of this size; returns whether a full collection is due.
     *
     * @param isBusy whether anything was committed since the last look
     */
    boolean isDue(long heapBytes, boolean isBusy) {
        return heapBytes > limitBytes + (isFirst && isBusy ? BUSY_SLACK_BYTES : 0) || looksLeft > 0 && --looksLeft == 0;
    }

    /**
     * Notes what a full collection has found.
     *
     * @param foundBytes what is in use after it
     * @param heapBytes how large the heap is after it
     */
    void collected(long foundBytes, long heapBytes) {
        looksLeft = foundBytes > GROWTH_FACTOR * liveBytes ? PEAK_LOOKS : 0;
        isFirst = false;
        liveBytes = foundBytes;
        limitBytes = SLACK_BYTES + Math.max(GROWTH_FACTOR * foundBytes, heapBytes);
    }
}
