package dev.understudy.cluster.host;

/** How much the log of a clustered database has grown since its last snapshot, and whether that is too much. Used on the database's writer. */
final class LogGrowth {
    /** The log may always grow to this before it is replaced. */
    private static final long LOG_MIN_BYTES = 16L << 20;
    /** How many times longer than the last snapshot the log may be. */
    private static final long LOG_FACTOR = 2;
    /** A start takes far longer for many short transactions than for their bytes in a snapshot, so they are counted too. So many there may always be. */
    private static final long LOG_MIN_TRANSACTIONS = 15_000;
    /** One transaction is allowed for so much of the last snapshot. A start then takes less time for the log than for the snapshot. */
    private static final long SNAPSHOT_SHARE_BYTES = 1 << 10;
    /** So many transactions of an entry are counted at most. A cluster at its limit has long entries, and no time to compact that often. */
    private static final int COUNTED_LIMIT_TRANSACTIONS = 3;

    private long logBytes;
    /** How many counted transactions the next snapshot would replace; less than none while it would be older than the last one. */
    private long replaceableTransactions;
    /** What the snapshot that is being written replaces. A start would still have to read it. */
    private long replacedBytes;
    private long replacedTransactions;
    private volatile long snapshotBytes = 1;

    void addBytes(long bytes) {
        logBytes += bytes;
    }

    /** One more entry, with so many transactions, need not stay in the log. */
    void addReplaceableEntry(int transactions) {
        replaceableTransactions += counted(transactions);
    }

    /** An entry that was not replaceable yet is being replaced too. */
    void replaceEarly(int transactions) {
        replaceableTransactions -= counted(transactions);
    }

    private static int counted(int transactions) {
        return Math.min(transactions, COUNTED_LIMIT_TRANSACTIONS);
    }

    /** No entry that came so far is to be replaced. */
    void forgetEntries() {
        replaceableTransactions = 0;
    }

    /** How long the last snapshot is. Any thread. */
    long snapshotBytes() {
        return snapshotBytes;
    }

    /** A snapshot was read or written. Any thread. */
    void setSnapshotBytes(long bytes) {
        snapshotBytes = bytes;
    }

    /** A snapshot is being written, which replaces all but so many bytes of the log. */
    void beginReplacing(long keptBytes) {
        replacedBytes = logBytes - keptBytes;
        replacedTransactions = replaceableTransactions;
        replaceableTransactions = 0;
    }

    /** Also after a failure, so that the next attempt does not come at once. */
    void endReplacing() {
        logBytes -= replacedBytes;
        replacedBytes = 0;
        replacedTransactions = 0;
    }

    /** Whether the log is longer than so many times its limits. */
    boolean exceeds(double factor) {
        long transactions = replacedTransactions + replaceableTransactions;
        return transactions > 0 && logBytes > factor * Math.max(LOG_MIN_BYTES, LOG_FACTOR * snapshotBytes)
                || transactions > factor * Math.max(LOG_MIN_TRANSACTIONS, snapshotBytes / SNAPSHOT_SHARE_BYTES);
    }
}
