package dev.understudy.cluster;

/** How much the log of a clustered database has grown since its last snapshot, and whether that is too much. Used on the database's writer. */
final class LogGrowth {
    /** The log may always grow to this before it is replaced. */
    private static final long LOG_MIN_BYTES = 16L << 20;
    /** How many times longer than the last snapshot the log may be. */
    private static final long LOG_FACTOR = 2;
    /** A start takes far longer for many short entries than for their bytes in a snapshot, so entries are counted too. So many there may always be. */
    private static final long LOG_MIN_ENTRIES = 15_000;
    /** One entry is allowed for so much of the last snapshot: snapshots then write no more than the page that the sync of each entry writes anyway. */
    private static final long PAGE_BYTES = 4 << 10;

    private long logBytes;
    /** How many entries the next snapshot would replace; less than none while it would be older than the last one. */
    private long replaceableEntries;
    /** What the snapshot that is being written replaces. A start would still have to read it. */
    private long replacedBytes;
    private long replacedEntries;
    private volatile long snapshotBytes = 1;

    void addBytes(long bytes) {
        logBytes += bytes;
    }

    /** One more entry need not stay in the log. */
    void addReplaceableEntry() {
        replaceableEntries++;
    }

    /** No entry that came so far is to be replaced. */
    void forgetEntries() {
        replaceableEntries = 0;
    }

    /** How long the last snapshot is. Any thread. */
    long snapshotBytes() {
        return snapshotBytes;
    }

    /** A snapshot was read or written. Any thread. */
    void setSnapshotBytes(long bytes) {
        snapshotBytes = bytes;
    }

    /**
     * A snapshot is being written.
     *
     * @param keptBytes how much of the log it does not replace
     * @param earlyEntries how many entries it replaces that were not replaceable yet
     */
    void beginReplacing(long keptBytes, long earlyEntries) {
        replacedBytes = logBytes - keptBytes;
        replacedEntries = replaceableEntries;
        replaceableEntries = -earlyEntries;
    }

    /** Also after a failure, so that the next attempt does not come at once. */
    void endReplacing() {
        logBytes -= replacedBytes;
        replacedBytes = 0;
        replacedEntries = 0;
    }

    /** Whether the log is longer than so many times its limits. */
    boolean exceeds(double factor) {
        long entries = replacedEntries + replaceableEntries;
        return entries > 0 && logBytes > factor * Math.max(LOG_MIN_BYTES, LOG_FACTOR * snapshotBytes)
                || entries > factor * Math.max(LOG_MIN_ENTRIES, snapshotBytes / PAGE_BYTES);
    }
}
