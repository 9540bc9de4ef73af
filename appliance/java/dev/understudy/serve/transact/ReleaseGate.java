package dev.understudy.serve.transact;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Holds back what was executed and written until it is committed: nobody is shown, and no client is told, what a failover could take back
 * (docs/failover-protocol.md, rule 2). What saw something that is held is held behind it. Other threads than the writer may call what says so.
 *
 * <p>While nobody follows the database the gate is open, and costs a comparison for each batch.
 */
public final class ReleaseGate {
    /** How many batches may be held before no further transactions are executed that may change something. */
    static final int HELD_LIMIT_BATCHES = 4096;
    /** How long something is held before those who only read get the state before it instead of waiting for it. */
    public static final int READERS_PATIENCE_MS = 200;

    private static final long OPEN = Long.MAX_VALUE;
    /** How many batches are kept to be used again. */
    private static final int SPARE_BATCHES = 32;
    private static final int LARGE_BATCH_ROWS = 4096;

    /** A batch that is held, with all that was executed since the one before. */
    private record Held(Batch batch, long index, long sizeBytes, boolean isLarge, long sinceMs, long sinceNs) {}

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final ArrayDeque<Batch> spare = new ArrayDeque<>();
    private final Account account;
    private volatile long released = OPEN;
    private long shown;
    private int largeBatches;
    /** Up to which index something was shown before it was released, and who waits for that. */
    private long ahead;
    private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    /** Whose changes are held, or null when that is to be found out. */
    private Set<PendingTransaction.Client> writers;
    /** The contents without what is held, or null when they are to be made. */
    private DatabaseSnapshot releasedContents;

    ReleaseGate(MemoryBudget budget) {
        account = budget.open();
    }

    /** Whether everything is released as soon as it is written. Any thread may ask. */
    public boolean isOpen() {
        return released == OPEN;
    }

    /** From now on only what comes up to an index is released; that is shown already. */
    void close(long index) {
        released = index;
        shown = index;
    }

    /** From now on everything is released; what is held is still to be taken by {@link #publish}. */
    public void open() {
        released = OPEN;
        settled.complete(null);
    }

    /** Everything up to an index is shown and not yet released: the database has another schema there, which cannot be held back. */
    public void showAhead(long index) {
        if (!isOpen()) {
            ahead = index;
            settled = new CompletableFuture<>();
        }
    }

    /** Done when that is released; fails when it is not to be. Any thread may ask. */
    public CompletableFuture<Void> settled() {
        return settled;
    }

    /** Up to which index everything is released. */
    public long released() {
        return released;
    }

    /** Moves the released index forward, if it is not there already. One thread at a time; what is held is still to be taken by {@link #publish}. */
    public void release(long index) {
        if (index > released) {
            released = index;
        }
        if (index >= ahead) {
            settled.complete(null);
        }
    }

    /** Moves the released index, back if need be, while nothing is held: the contents are others now. */
    public void reset(long index) {
        released = index;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /** How many batches are held. Any thread may ask; the number may be a moment old. */
    int heldBatches() {
        return held.size();
    }

    /** How much memory they take, likewise. */
    long heldBytes() {
        return account.bytes();
    }

    /** How much they may take before no further transactions are executed that may change something. */
    long limitBytes() {
        return account.budget().windowBytes();
    }

    /** Whether showing what is held, or reading the contents without it, takes too long for an I/O loop. */
    boolean holdsLargeBatch() {
        return largeBatches > 0;
    }

    /** Whether no more may be held. */
    boolean isFull() {
        return held.size() >= HELD_LIMIT_BATCHES || !held.isEmpty() && heldBytes() >= limitBytes();
    }

    /** Whether something has been held for so long that readers should not wait for it. */
    boolean isStuck(long nowMs) {
        return !held.isEmpty() && nowMs - held.getFirst().sinceMs() >= READERS_PATIENCE_MS;
    }

    /** Whether a batch that saw everything up to an index may be shown and answered. */
    boolean lets(long index) {
        return index <= released && held.isEmpty();
    }

    /** Everything up to an index is shown, while nothing is held. */
    void pass(long index) {
        shown = index;
    }

    /** Up to which index everything is shown: at most {@link #released}, as batches are shown whole. */
    public long shown() {
        return shown;
    }

    /** Holds a batch that saw everything up to an index; returns an empty one to go on with. */
    Batch hold(Batch batch, long index, long nowMs) {
        Held one = new Held(batch, index, batch.sizeBytes(), batch.changedRows() > LARGE_BATCH_ROWS, nowMs, System.nanoTime());
        largeBatches += one.isLarge() ? 1 : 0;
        held.addLast(one);
        account.add(Use.UNCOMMITTED, one.sizeBytes());
        writers = null;
        Batch next = spare.pollLast();
        return next == null ? batch.another() : next;
    }

    /** Shows and answers what is released; returns whether that changed anything. */
    boolean publish(CommitListener listener) {
        boolean changed = false;
        while (!held.isEmpty() && held.getFirst().index() <= released) {
            Held one = held.removeFirst();
            forget(one);
            shown = one.index();
            listener.timings().release().add(System.nanoTime() - one.sinceNs());
            changed |= one.batch().publish(listener);
            one.batch().runAfterwards();
            recycle(one.batch());
        }
        return changed;
    }

    private void forget(Held one) {
        largeBatches -= one.isLarge() ? 1 : 0;
        account.add(Use.UNCOMMITTED, -one.sizeBytes());
        writers = null;
        releasedContents = null;
    }

    private void recycle(Batch batch) {
        batch.shrink();
        if (spare.size() < SPARE_BATCHES) {
            spare.addLast(batch);
        }
    }

    /** Has something done when all is released that is held now; there must be something. */
    void afterwards(Runnable action) {
        held.getLast().batch().afterwards(action);
    }

    /** Whether a transaction of a client is held that does more than read. */
    boolean holdsChangesOf(PendingTransaction.Client client) {
        return writers().contains(client);
    }

    private Set<PendingTransaction.Client> writers() {
        if (writers == null) {
            writers = new HashSet<>();
            held.forEach(one -> one.batch().addWriters(writers));
        }
        return writers;
    }

    /** The contents as they were after what was released last; nothing may be executed that is not held or released. */
    DatabaseSnapshot releasedContents(Database database) {
        if (held.isEmpty()) {
            return database.snapshot();
        }
        if (releasedContents == null) {
            Iterator<Held> newestFirst = held.descendingIterator();
            newestFirst.forEachRemaining(one -> one.batch().revert(database));
            releasedContents = database.snapshot();
            held.forEach(one -> one.batch().redo(database));
        }
        return releasedContents;
    }

    /** Takes out the transactions that only read and wait for no change of their own client. */
    List<PendingTransaction> takeReads() {
        List<PendingTransaction> reads = new ArrayList<>();
        Set<PendingTransaction.Client> earlierWriters = new HashSet<>();
        for (Held one : held) {
            reads.addAll(one.batch().takeReads(earlierWriters));
        }
        return reads;
    }

    /**
     * Takes back everything that is held and not released, newest first, after showing and answering what is.
     *
     * @return what was taken back, oldest first
     */
    List<Batch.Executed> undo(Database database, CommitListener listener) {
        settled.completeExceptionally(new OvsdbException(ErrorTag.ABORTED,
                "this server is no longer active, so the schema conversion may be rolled back; check with \"ovsdb-client get-schema-version\""));
        publish(listener);
        if (!held.isEmpty() && held.getFirst().batch().publishUpTo(released, listener)) {
            shown = released;
            listener.batchEnded();
        }
        ArrayDeque<List<Batch.Executed>> undone = new ArrayDeque<>();
        while (!held.isEmpty()) {
            Held one = held.removeLast();
            forget(one);
            undone.addFirst(one.batch().undo(database));
            one.batch().runAfterwards();
            recycle(one.batch());
        }
        return undone.stream().flatMap(List::stream).toList();
    }
}
