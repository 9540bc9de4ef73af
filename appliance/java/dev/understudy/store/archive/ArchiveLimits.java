package dev.understudy.store.archive;

import java.util.concurrent.TimeUnit;

/** How long an archive keeps transactions, and how much space it may take. The oldest go first. */
public record ArchiveLimits(long ageMs, long sizeBytes) {
    public static final ArchiveLimits DEFAULT = new ArchiveLimits(TimeUnit.DAYS.toMillis(7), 4L << 30);
    /** Less would not hold two segments. */
    public static final long SIZE_MIN_BYTES = 64 << 10;

    /** The open segment stays in memory and is not charged, so it is shorter in a small heap. */
    private static final int HEAP_SEGMENTS = 96;
    /** A search for one row reads whole segments, and compression gains little from larger ones. */
    static final long SEGMENT_LIMIT_BYTES = Math.min(2 << 20, Runtime.getRuntime().maxMemory() / HEAP_SEGMENTS);
    private static final long SEGMENT_LIMIT_MS = TimeUnit.HOURS.toMillis(1);
    private static final long SNAPSHOT_PERIOD_MS = TimeUnit.DAYS.toMillis(1);
    /** Snapshots are this many times their own size apart, so a restore reads at most as much again as the snapshot, unless it is after the last one. */
    private static final int SNAPSHOT_DISTANCE_SIZES = 2;
    private static final long SNAPSHOT_DISTANCE_MIN_BYTES = 256 << 20;
    /** Retention removes a snapshot with the segments up to the next one, which should be at most this share of a limit. */
    private static final int STEPS = 4;

    /** The open file also holds a summary for each write, so it may be much larger than its transactions. */
    boolean isFull(Segment open, long fileBytes, long openedMs, long nowMs) {
        return open.count() > 0 && (Math.max(open.textBytes(), fileBytes) >= Math.min(SEGMENT_LIMIT_BYTES, sizeBytes / STEPS)
                || nowMs - openedMs >= Math.min(SEGMENT_LIMIT_MS, ageMs / STEPS));
    }

    /** @param since the segments after the last snapshot */
    boolean needsSnapshot(Retention.Size snapshot, Retention.Size since, long sinceMs) {
        return since.textBytes() > 0 && (since.textBytes() >= Math.max(SNAPSHOT_DISTANCE_MIN_BYTES, SNAPSHOT_DISTANCE_SIZES * snapshot.textBytes())
                || since.fileBytes() >= Math.max(sizeBytes / STEPS, snapshot.fileBytes() / STEPS) || sinceMs >= Math.min(SNAPSHOT_PERIOD_MS, ageMs / STEPS));
    }
}
