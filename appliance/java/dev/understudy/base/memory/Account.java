package dev.understudy.base.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The memory of one holder, such as a connection or a cache. A closed account holds nothing, and ignores further charges. */
public final class Account {
    private static final Use[] USES = Use.values();

    private final MemoryBudget budget;
    private final Consumer<String> disconnect;
    private final long[] bytesByUse = new long[USES.length];
    private final AtomicLong bytes = new AtomicLong();
    /** With the size of this holder's part of each. Null until there is one. */
    private Map<SharedMemory, Long> shared;
    private volatile boolean isClient;
    private volatile boolean isClosed;

    Account(MemoryBudget budget, Consumer<String> disconnect) {
        this.budget = budget;
        this.disconnect = disconnect;
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** Clients are slowed down and disconnected before other servers are. */
    public void setClient(boolean now) {
        isClient = now;
    }

    public boolean isClient() {
        return isClient;
    }

    /** Whether the holder should keep its buffers as small as it can. */
    public boolean isThrottled() {
        return isClient && budget.isUnderPressure();
    }

    public long bytes() {
        return bytes.get();
    }

    /** Charges memory, or releases it. A charge may drop caches and close accounts, so the caller must not hold the lock of a cache. */
    public void add(Use use, long deltaBytes) {
        if (deltaBytes != 0) {
            book(use, deltaBytes);
        }
        if (deltaBytes > 0) {
            budget.relieve();
        }
    }

    /** As {@link #add}, with the new total of a use. */
    public void set(Use use, long totalBytes) {
        if (replace(use, totalBytes) > 0) {
            budget.relieve();
        }
    }

    private synchronized long replace(Use use, long totalBytes) {
        long deltaBytes = totalBytes - bytesByUse[use.ordinal()];
        return deltaBytes != 0 && book(use, deltaBytes) ? deltaBytes : 0;
    }

    /** Charges memory for a cache if the budget has it to spare, and returns whether it did. */
    public boolean tryCache(long moreBytes) {
        return moreBytes <= budget.spareBytes() && book(Use.CACHES, moreBytes);
    }

    synchronized boolean book(Use use, long deltaBytes) {
        if (!isClosed) {
            bytesByUse[use.ordinal()] += deltaBytes;
            bytes.addAndGet(deltaBytes);
            budget.book(use, deltaBytes);
        }
        return !isClosed;
    }

    /** Starts or stops holding a part of shared memory. The budget counts all of that once, for as long as it has a holder. */
    public synchronized void add(SharedMemory memory, long deltaBytes) {
        if (!isClosed) {
            shared = shared == null ? new HashMap<>() : shared;
            int holdings = shared.size();
            shared.merge(memory, deltaBytes, (before, delta) -> before + delta == 0 ? null : before + delta);
            bytes.addAndGet(deltaBytes);
            budget.book(Use.REPLIES, memory.addHolders(shared.size() - holdings));
        }
    }

    void evict(String reason) {
        close();
        disconnect.accept(reason);
    }

    public boolean isClosed() {
        return isClosed;
    }

    public synchronized void close() {
        for (Use use : USES) {
            book(use, -bytesByUse[use.ordinal()]);
        }
        if (shared != null) {
            Map.copyOf(shared).forEach((memory, held) -> add(memory, -held));
        }
        isClosed = true;
        budget.remove(this);
    }
}
