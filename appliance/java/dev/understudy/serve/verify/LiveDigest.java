package dev.understudy.serve.verify;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The digest of a served database at its recent positions. It costs nothing until the first scan. Thread-safe, but not for the writer or an I/O loop. */
final class LiveDigest {
    private static final int POSITIONS = 16_384;
    /** The digest follows the history after this many commits, so that they do not stay in memory. */
    private static final int BATCH_TRANSACTIONS = 2_000;
    /** It also follows after commits of this size, and a scan stops resting when it keeps this much of forgotten commits in memory. */
    static final long BACKLOG_LIMIT_BYTES = 1 << 20;
    private static final int MOMENT_LIMIT_MS = 5_000;

    private final ServedDatabase database;
    /** Null before the first scan; so are the rings of ids and totals. */
    private volatile Buckets buckets;
    private HistoryCursor cursor;
    private UuidAtom id;
    private long[] ids;
    private long[] totals;
    private long count;
    /** Used by the writer. */
    private long dueAtBytes;

    /** The digest at a position. */
    record Mark(UuidAtom id, long total) {}

    /** The database and its buckets at one position. */
    record State(Mark mark, DatabaseSnapshot contents, List<Long> sums) {}

    LiveDigest(ServedDatabase database, Executor thread) {
        this.database = database;
        database.observe(changes -> {
            Commit head = database.history().head();
            if (buckets != null && (head.sequence() % BATCH_TRANSACTIONS == 0 || head.totalBytes() > dueAtBytes)) {
                dueAtBytes = head.totalBytes() + BACKLOG_LIMIT_BYTES;
                thread.execute(this::current);
            }
        });
    }

    ServedDatabase database() {
        return database;
    }

    boolean isReady() {
        return buckets != null;
    }

    /** Computes the digest from all rows. Does nothing if the database is not available. */
    void scan(BooleanSupplier isUrgent) {
        HistorySnapshot moment = database.model().isAvailable() ? database.awaitMoment(MOMENT_LIMIT_MS) : null;
        if (moment != null) {
            HistoryCursor from = new HistoryCursor(database.history(), moment.commit());
            Pace pace = new Pace(() -> isUrgent.getAsBoolean() || database.isReleased() || from.pinnedBytes() > BACKLOG_LIMIT_BYTES);
            try (SnapshotCharge _ = new SnapshotCharge(database, moment.snapshot())) {
                restart(Buckets.scan(new PastRows(moment.snapshot(), List.of(), pace), pace), from, moment.commit().lastPersistentId());
            }
        }
    }

    private synchronized void restart(Buckets scanned, HistoryCursor from, UuidAtom position) {
        ids = new long[POSITIONS];
        totals = new long[POSITIONS];
        count = 0;
        cursor = from;
        buckets = scanned;
        reach(position);
    }

    private void reach(UuidAtom position) {
        id = position;
        ids[(int) (count % POSITIONS)] = position.high();
        totals[(int) (count++ % POSITIONS)] = buckets.total();
    }

    private Mark advance(Commit upTo) {
        HistoryCursor.Steps steps = cursor.peek(upTo);
        for (HistoryCursor.Step step : steps.list()) {
            // A fresh copy may correct the contents, so the earlier totals do not hold any more.
            count = step.provenance() == null ? 0 : count;
            buckets.apply(step.changes());
            reach(step.id());
        }
        cursor.pass(steps);
        return new Mark(id, buckets.total());
    }

    synchronized Mark current() {
        return advance(database.history().head());
    }

    /** Null if the position is not among the recent ones. Only the high word of an id counts, because a relay's ids are tagged in the other. */
    synchronized Long totalAt(UuidAtom position) {
        current();
        for (long i = count - 1; i >= Math.max(0, count - POSITIONS); i--) {
            if (ids[(int) (i % POSITIONS)] == position.high()) {
                return totals[(int) (i % POSITIONS)];
            }
        }
        return null;
    }

    /** Null if the writer is busy. */
    synchronized State state() {
        HistorySnapshot moment = database.awaitMoment(MOMENT_LIMIT_MS);
        return moment == null ? null : new State(advance(moment.commit()), moment.snapshot(), buckets.sums());
    }

    /** The rows at a position; null if the history does not have it. */
    PastRows rowsAt(UuidAtom position) {
        Commit commit = database.history().find(position);
        HistorySnapshot moment = commit == null ? null : database.awaitMoment(MOMENT_LIMIT_MS);
        return moment == null ? null : new PastRows(moment.snapshot(),
                new HistoryCursor(database.history(), commit).peek(moment.commit()).list().reversed().stream().map(HistoryCursor.Step::changes).toList(),
                Pace.full());
    }
}
