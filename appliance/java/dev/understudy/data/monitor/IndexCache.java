package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Indexes that live on the spare part of the memory budget, each with its own account. Thread-safe. */
final class IndexCache<K, V> {
    /** What an empty index takes. */
    static final int ENTRY_BYTES = 1 << 10;
    /** An index that did not fit closes its account. It is tried again after this time. */
    private static final long RETRY_MS = 10_000;

    private final MemoryBudget budget;
    private final long idleMs;
    private final Map<K, Cached<V>> entries = new HashMap<>();
    private boolean isClosed;

    private record Cached<V>(V index, Account account, IdleClock idle) {}

    /** @param idleMs how long an unused index is kept */
    IndexCache(MemoryBudget budget, long idleMs) {
        this.budget = budget;
        this.idleMs = idleMs;
    }

    /**
     * Null if there is no memory for it.
     *
     * @param create returns an empty index at once
     */
    synchronized V get(K key, Function<Account, V> create) {
        Cached<V> entry = entries.computeIfAbsent(key, same -> {
            Account account = budget.open();
            return !isClosed && account.tryCache(ENTRY_BYTES) ? new Cached<>(create.apply(account), account, new IdleClock()) : null;
        });
        if (entry == null || entry.account().isClosed()) {
            return null;
        }
        entry.idle().touch();
        return entry.index();
    }

    synchronized void releaseIdle(long nowMs) {
        entries.values().removeIf(entry -> {
            boolean isIdle = entry.idle().isIdle(nowMs, entry.account().isClosed() ? RETRY_MS : idleMs);
            if (isIdle) {
                entry.account().close();
            }
            return isIdle;
        });
    }

    synchronized void drop() {
        entries.values().forEach(entry -> entry.account().close());
        entries.clear();
    }

    synchronized void close() {
        isClosed = true;
        drop();
    }
}
