package dev.understudy.data.monitor;

/**
 * From what sizes on the monitors of one database use indexes and other threads.
 *
 * @param heldTransactions how many transactions are merged on an I/O loop, and how many forgotten ones stay in memory for slow clients
 * @param heldBytes the same by their size
 * @param dumpCacheBytes how much encoded pages may take that are kept for later dumps
 * @param scannedRows up to how many rows a table is scanned, even on an I/O loop, instead of getting an index
 * @param segmentTransactions how many transactions a {@link ChangeSegment} holds
 */
public record MonitorLimits(int heldTransactions, long heldBytes, long dumpCacheBytes, int scannedRows, int segmentTransactions) {
    private static final int HELD_LIMIT_TRANSACTIONS = 1_000;
    private static final long HELD_LIMIT_BYTES = 1L << 20;
    private static final long DUMP_CACHE_LIMIT_BYTES = 256L << 20;
    private static final int SCANNED_LIMIT_ROWS = 1_000;
    private static final int SEGMENT_TRANSACTIONS = 512;

    /** What holds unless told otherwise. */
    public static final MonitorLimits DEFAULT = new MonitorLimits(HELD_LIMIT_TRANSACTIONS, HELD_LIMIT_BYTES, DUMP_CACHE_LIMIT_BYTES);

    MonitorLimits(int heldTransactions, long heldBytes, long dumpCacheBytes) {
        this(heldTransactions, heldBytes, dumpCacheBytes, SCANNED_LIMIT_ROWS, SEGMENT_TRANSACTIONS);
    }

    boolean isFar(Commit from, Commit to) {
        return to.sequence() - from.sequence() > heldTransactions || to.totalBytes() - from.totalBytes() > heldBytes;
    }
}
