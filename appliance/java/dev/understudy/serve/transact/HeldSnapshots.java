package dev.understudy.serve.transact;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.PinnedSnapshots;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The snapshots of one database that the server's own work reads, such as a compaction or a full copy. They keep the rows in memory that are overwritten
 * meanwhile, and those are charged. The work must not fail, so it is told to hurry at a quarter of the budget, and writes wait for it at half. Thread-safe.
 */
public final class HeldSnapshots {
    private final Account account;
    private final Runnable onRelease;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();

    private record Hold(Runnable hurry, CompletableFuture<Void> released) {}

    /** @param onRelease lets the writes that wait try again; runs on any thread */
    public HeldSnapshots(MemoryBudget budget, Runnable onRelease) {
        this.account = budget.open();
        this.onRelease = onRelease;
    }

    /**
     * Announces a reader. Run the result when it has let go of the snapshot; running it again does nothing.
     *
     * @param hurry tells the reader to finish without waiting for another server. It may run often, on any thread, and must not block
     */
    public Runnable hold(ServedDatabase database, DatabaseSnapshot snapshot, Runnable hurry) {
        PinnedSnapshots.Pin pin = database.monitors().snapshots().pin(snapshot.tables(), account, Use.WORK);
        Hold hold = new Hold(hurry, new CompletableFuture<>());
        holds.add(hold);
        return () -> {
            if (holds.remove(hold)) {
                pin.release();
                hold.released().complete(null);
                onRelease.run();
            }
        };
    }

    /** Whether the next write must wait. Call before each one, because it also hurries the readers. */
    public boolean delaysWrites() {
        long bytes = account.bytes();
        if (bytes == 0 || bytes <= account.budget().partBytes()) {
            return false;
        }
        holds.forEach(hold -> hold.hurry().run());
        return bytes > account.budget().singleLimitBytes();
    }

    /** For contents that are being replaced as a whole. Completes when their readers have finished. */
    public CompletableFuture<Void> hurry() {
        holds.forEach(hold -> hold.hurry().run());
        return CompletableFuture.allOf(holds.stream().map(Hold::released).toArray(CompletableFuture<?>[]::new));
    }
}
