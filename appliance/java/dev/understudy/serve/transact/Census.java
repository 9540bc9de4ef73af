package dev.understudy.serve.transact;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.HistorySnapshot;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the budget's figures for one database up to date. Each commit adds an estimate. Rows share values, which only a scan can see, so the database is
 * scanned again when the estimates could be wrong by much, or by enough to matter. Thread-safe.
 */
public final class Census implements AutoCloseable {
    /** A scan follows changes of this fraction of the database when that is close to its limit, and of this multiple at the latest. */
    private static final int SCAN_RATIO = 4;
    private static final long SCAN_MIN_BYTES = 1L << 20;
    /** The budget learns of commits in steps of this size, so that small ones cost nothing. */
    private static final long UPDATE_BYTES = 32 << 10;
    private static final int MOMENT_LIMIT_MS = 5_000;

    private final ServedDatabase database;
    private final MemoryBudget budget;
    private final Executor thread;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    /** The size of the rows, less the {@link Commit#growthBytes} of the history's head. */
    private long baseBytes;
    private volatile long scannedGrowthBytes;
    /** The {@link Commit#totalBytes} of the next update, the next scan, and the next look at the pinned snapshots. */
    private volatile long updateAtBytes;
    private volatile long scanAtBytes;
    private volatile long pinsAtBytes;

    public Census(ServedDatabase database, MemoryBudget budget, Executor thread) {
        this.database = database;
        this.budget = budget;
        this.thread = thread;
        database.observe(changes -> {
            if (database.history().head().totalBytes() >= updateAtBytes) {
                update();
            }
        });
        update();
    }

    private synchronized void update() {
        Commit head = database.history().head();
        updateAtBytes = head.totalBytes() + UPDATE_BYTES;
        database.charge(Math.max(0, baseBytes + head.growthBytes()));
        long estimatedBytes = head.growthBytes() - scannedGrowthBytes;
        if (estimatedBytes > UPDATE_BYTES && budget.bytes(Use.DATA) + estimatedBytes > budget.dataLimitBytes()) {
            // The estimate has used half of the room. Writes must not be refused on it.
            scanAtBytes = 0;
        }
        if (head.totalBytes() >= Math.min(scanAtBytes, pinsAtBytes) && isRunning.compareAndSet(false, true)) {
            thread.execute(() -> {
                long scannedBefore = scannedGrowthBytes;
                Writer.guarded(this::measure);
                isRunning.set(false);
                if (scannedGrowthBytes != scannedBefore) {
                    update(); // Commits during the scan may have used up the room, and refused writes would start no other.
                }
            });
        }
    }

    /** Call every few seconds: pinned history may have been released, and a snapshot may have inherited the rows of another. */
    public void review() {
        pinsAtBytes = database.monitors().snapshots().isEmpty() ? pinsAtBytes : 0;
        update();
    }

    /** Unlike a commit, this keeps no later ones in memory. */
    private record Moment(DatabaseSnapshot rows, long totalBytes, long growthBytes) {}

    /** Null if a conversion came first. The old rows are slow to read then, and nothing is charged for them. */
    private Moment awaitMoment() {
        HistorySnapshot moment = database.awaitMoment(MOMENT_LIMIT_MS);
        return moment == null || database.isReleased() ? null : new Moment(moment.snapshot(), moment.commit().totalBytes(), moment.commit().growthBytes());
    }

    private void measure() {
        long totalBytes = database.history().head().totalBytes();
        pinsAtBytes = totalBytes + budget.windowBytes();
        Moment moment = totalBytes < scanAtBytes && database.monitors().snapshots().isEmpty() ? null : awaitMoment();
        if (moment != null) {
            database.monitors().snapshots().measure(moment.rows());
        }
        if (moment != null && totalBytes >= scanAtBytes) {
            correct(moment, Footprint.of(moment.rows(), database::isReleased));
        }
    }

    private synchronized void correct(Moment moment, long scannedBytes) {
        scannedGrowthBytes = moment.growthBytes();
        baseBytes = scannedBytes - moment.growthBytes();
        update();
        long roomBytes = budget.dataLimitBytes() - budget.bytes(Use.DATA);
        scanAtBytes = moment.totalBytes() + Math.max(SCAN_MIN_BYTES, Math.clamp(roomBytes / 2, scannedBytes / SCAN_RATIO, scannedBytes * SCAN_RATIO));
    }

    @Override
    public void close() {
        database.release();
    }
}
