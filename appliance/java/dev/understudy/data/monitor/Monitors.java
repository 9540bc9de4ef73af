package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** All monitors of one database. Any thread may use it. */
public final class Monitors {
    /** How long encoded pages are kept after the last dump that used them, in milliseconds. */
    public static final long DUMP_CACHE_IDLE_MS = 10_000;

    private final History history;
    private final MonitorLimits limits;
    private final MonitorStatistics statistics = new MonitorStatistics();
    private final DumpCache dumps;
    private final RowIndexes indexes;
    private final IndexCache<ChangeSegment.Name, ChangeSegment.Index> segmentIndexes;
    private final PinnedSnapshots snapshots = new PinnedSnapshots();
    private final PinnedHistory pinnedHistory;
    private final Account olderAccount;
    private final MemoryBudget budget;
    private final Map<SharedViewKey, Shared<SharedView>> views = new ConcurrentHashMap<>();
    /** Thousands of views have the same tables and columns, and share one object for them. */
    private final Map<MonitorSpec, Shared<MonitorSpec>> specs = new ConcurrentHashMap<>();
    private volatile OlderHistory older;
    private volatile boolean awaitsHistory;

    /** A value and the number of its users. */
    private record Shared<T>(T value, int users) {
        Shared<T> plus(int more) {
            return users + more == 0 ? null : new Shared<>(value, users + more);
        }
    }

    public Monitors(History history, MonitorLimits limits, MemoryBudget budget) {
        this.budget = budget;
        this.history = history;
        this.limits = limits;
        this.dumps = new DumpCache(limits.dumpCacheBytes(), budget.open(), statistics);
        this.indexes = new RowIndexes(limits.scannedRows(), budget, snapshots);
        this.segmentIndexes = new IndexCache<>(budget, DUMP_CACHE_IDLE_MS);
        this.pinnedHistory = new PinnedHistory(history);
        this.olderAccount = budget.open();
        history.limitRetained(budget::partBytes);
    }

    public History history() {
        return history;
    }

    /** Lets clients resume from the transactions in a store too. The caller has the result written as the history grows. */
    public OlderHistory extendHistory(HistoryStore store) {
        older = new OlderHistory(history, store, olderAccount);
        return older;
    }

    /** Whether the transactions before a copy are about to arrive from another server. */
    public boolean awaitsHistory() {
        return awaitsHistory;
    }

    public void setAwaitsHistory(boolean awaits) {
        awaitsHistory = awaits;
    }

    public MonitorStatistics statistics() {
        return statistics;
    }

    /** How much memory encoded pages take now, in bytes. */
    public long dumpCacheBytes() {
        return dumps.usedBytes();
    }

    /** How many different things the monitors see. */
    public int viewCount() {
        return views.size();
    }

    /** How many different tables and columns are watched, whatever the conditions and the protocol: what the peer calls its monitors. */
    public long watchedSpecCount() {
        return specs.size();
    }

    /** For how many different tables and columns encoded pages may be kept. */
    public int cachedSpecCount() {
        return dumps.specCount();
    }

    /** A monitor of its session alone, to be begun by {@link Monitor#begin} and ended by {@link Monitor#close}. */
    public Monitor open(MonitorRequest request) {
        return new Monitor(this, request);
    }

    MonitorLimits limits() {
        return limits;
    }

    DumpCache dumps() {
        return dumps;
    }

    RowIndexes indexes() {
        return indexes;
    }

    IndexCache<ChangeSegment.Name, ChangeSegment.Index> segmentIndexes() {
        return segmentIndexes;
    }

    public PinnedSnapshots snapshots() {
        return snapshots;
    }

    public PinnedHistory pinnedHistory() {
        return pinnedHistory;
    }

    MemoryBudget budget() {
        return budget;
    }

    /** Null if the history is only in memory. */
    OlderHistory older() {
        return older;
    }

    SharedView acquire(SharedViewKey wanted) {
        MonitorSpec spec = specs.compute(wanted.spec(), (same, shared) -> shared == null ? new Shared<>(same, 1) : shared.plus(1)).value();
        SharedViewKey key = new SharedViewKey(spec, wanted.filters(), wanted.format());
        return views.compute(key, (same, shared) -> shared == null ? new Shared<>(new SharedView(key, this), 1) : shared.plus(1)).value();
    }

    void release(SharedView view) {
        if (views.computeIfPresent(view.key(), (key, shared) -> shared.plus(-1)) == null) {
            view.close();
        }
        specs.computeIfPresent(view.spec(), (spec, shared) -> shared.plus(-1));
    }

    /** How much memory outside the heap all databases of this process have let go since its start. Only a collection of the heap frees it. */
    public static long droppedDirectBytes() {
        return DumpCache.DROPPED_BYTES.sum();
    }

    /** Releases the texts, indexes and rebuilt history that have not been used for some time. To be called every few seconds. */
    public void releaseIdle(long nowMs) {
        dumps.releaseIdle(nowMs, DUMP_CACHE_IDLE_MS);
        indexes.cache().releaseIdle(nowMs);
        segmentIndexes.releaseIdle(nowMs);
        views.values().forEach(shared -> shared.value().forgetUpdates());
        if (older != null) {
            older.releaseIdle(nowMs);
        }
    }

    /** Releases them all now. */
    public void dropCaches() {
        dumps.drop();
        indexes.cache().drop();
        segmentIndexes.drop();
        views.values().forEach(shared -> shared.value().forgetUpdates());
        if (older != null) {
            older.drop();
        }
    }

    /** Releases them for good, because the database is no longer served. */
    public void close() {
        dumps.close();
        indexes.cache().close();
        segmentIndexes.close();
        olderAccount.close();
        snapshots.close();
    }
}
