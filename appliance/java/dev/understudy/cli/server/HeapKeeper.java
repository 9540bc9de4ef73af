package dev.understudy.cli.server;

import dev.understudy.data.monitor.Monitors;
import dev.understudy.server.assembly.Administration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the memory of the process near what lives in it. The Serial collector enlarges the old generation for as long as it may instead of collecting it, so a
 * database whose rows change all day would take most of the machine's memory. This asks for a full collection when the heap has doubled, and after peaks.
 * A full collection stops the server, so there is none in the first minute, when clients come back, unless the heap doubles.
 * G1, the default, collects beside the server. It reserves far more than it touches, so there the heap's size is what is in use.
 */
final class HeapKeeper {
    /** How often the heap is looked at, in milliseconds. */
    static final long LOOK_INTERVAL_MS = 5_000;
    /** The heap may be this many times what lived after the last full collection, and {@link #SLACK_BYTES} more. */
    static final long GROWTH_FACTOR = 2;
    /** How much the heap may always grow after a full collection, in bytes. */
    static final long SLACK_BYTES = 128L << 20;
    /** How many looks after what may have been a peak the heap is collected again. */
    static final int PEAK_LOOKS = 12;
    /** Only a collection frees the texts that downloads have shared outside the heap. It is due when this much has been released. */
    static final long RELEASED_BYTES = 64L << 20;
    /** In a large heap it must also be this fraction of the live data, because a collection costs more there. */
    private static final int RELEASED_SHARE = 8;

    private static final Logger LOG = LoggerFactory.getLogger("memory");
    /** Set by the launcher together with the collector. Asking the JVM would load its management classes. */
    private static final boolean IS_CONCURRENT = Boolean.getBoolean("understudy.g1");

    private long limitBytes;
    private long liveBytes;
    /** How many more looks are left until the heap is collected whatever its size; 0 when it need not be. */
    private int looksLeft = PEAK_LOOKS;
    /** Whether the garbage of the start is still there. It is collected after a minute without commits, unless the heap is small then. */
    private boolean isFirst = true;

    /**
     * Takes the heap after the start for what lives.
     *
     * @param usedBytes what is in use, garbage included
     */
    HeapKeeper(long usedBytes, long heapBytes) {
        setLimit(Math.max(usedBytes, SLACK_BYTES / GROWTH_FACTOR), heapBytes);
    }

    /** Looks after the heap of this process until it ends, on a daemon thread of its own. */
    static Thread start(Administration server) {
        return Thread.ofPlatform().daemon().name("heap").start(() -> {
            try {
                Thread.sleep(LOOK_INTERVAL_MS);
                server.awaitSteady();
                Runtime runtime = Runtime.getRuntime();
                new HeapKeeper(usedBytes(runtime), heapBytes(runtime)).keep(runtime, server);
            } catch (InterruptedException e) {
                LOG.debug("stopped monitoring the heap size");
            }
        });
    }

    private void keep(Runtime runtime, Administration server) throws InterruptedException {
        long freedDirectBytes = 0;
        while (true) {
            long commits = server.commitCount();
            Thread.sleep(LOOK_INTERVAL_MS);
            long before = heapBytes(runtime);
            long droppedDirectBytes = Monitors.droppedDirectBytes();
            if (isDue(before, droppedDirectBytes - freedDirectBytes, server.commitCount() != commits)) {
                freedDirectBytes = droppedDirectBytes;
                System.gc();
                if (IS_CONCURRENT) {
                    Thread.sleep(LOOK_INTERVAL_MS); // G1 has only marked so far. Its next pauses free the garbage.
                }
                long after = heapBytes(runtime);
                collected(usedBytes(runtime), after);
                LOG.debug("garbage collection resized the heap from {} MiB to {} MiB", before >> 20, after >> 20);
            }
        }
    }

    private static long usedBytes(Runtime runtime) {
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private static long heapBytes(Runtime runtime) {
        return IS_CONCURRENT ? usedBytes(runtime) : runtime.totalMemory();
    }

    /**
     * Looks at a heap of this size; returns whether a full collection is due.
     *
     * @param releasedBytes what has been released outside the heap since the last collection
     * @param isBusy whether anything was committed since the last look
     */
    boolean isDue(long heapBytes, long releasedBytes, boolean isBusy) {
        looksLeft = isFirst && isBusy ? PEAK_LOOKS + 1 : looksLeft;
        return heapBytes > limitBytes || releasedBytes >= Math.max(RELEASED_BYTES, liveBytes / RELEASED_SHARE)
                || looksLeft > 0 && --looksLeft == 0 && (!isFirst || heapBytes > SLACK_BYTES);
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
        setLimit(foundBytes, heapBytes);
    }

    private void setLimit(long foundBytes, long heapBytes) {
        liveBytes = foundBytes;
        limitBytes = SLACK_BYTES + Math.max(GROWTH_FACTOR * foundBytes, heapBytes);
    }
}
