package dev.understudy.serve.transact;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.Durations;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.serve.role.ClientService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Has the transactions of one database executed, whatever its service model: brings them, and what else is to be done with the database, to its writer and the
 * {@link Transactor}. Any thread may call; what is for the {@link Writer} says so.
 */
public final class Execution {
    /**
     * Where and how transactions are executed.
     *
     * @param writer where transactions are executed that may change something; the same for all that serve one database after another
     * @param readers where replication does long work
     * @param clockMs milliseconds that never go back
     */
    public record Means(Writer writer, Executor readers, ScheduledExecutorService timer, LongSupplier clockMs, MemoryBudget budget) {
        public long nowMs() {
            return clockMs.getAsLong();
        }
    }

    /** Who decides on transactions that change something, when that is not decided here. */
    public interface Elsewhere {
        /** Whether a transaction is to be forwarded without having been executed here. */
        default boolean takesUnseen(PendingTransaction transaction) {
            return false;
        }

        /** Takes over a transaction that has passed its screening here or was not executed, on the writer, after everything that came before is published. */
        void forward(PendingTransaction transaction);
    }

    /** A change that was decided elsewhere. */
    public interface Foreign {
        /** Makes the change, on the writer; null when there is nothing to tell of it. */
        Identified apply(Database database);
    }

    /** What a transaction changed, which may be nothing, and what the journal knows it by. */
    public record Identified(Changes changes, Journal.Entry entry) {}

    /** The longest that writers wait for an operator's transaction. */
    private static final int RESERVATION_LIMIT_MS = 10_000;

    private final Transactor transactor;
    private final Means means;
    private final Writer writer;
    private final Durations executing;
    /** For the request that is executing. */
    private final Account account;
    /** What serves the database in place of this, once it has another schema; or null. Used on the writer. */
    private Execution successor;
    /** Whether the database is not served any more. Used on the writer. */
    private boolean retired;
    private volatile boolean hasContents = true;

    /**
     * @param reserved whether the database is one of the server's own, which clients may not change
     * @param alwaysDurable whether every transaction is answered only when it is on stable storage
     * @param elsewhere who gets the transactions that may change something, or null when they are committed here
     */
    public Execution(Database database, Journal journal, CommitListener listener, boolean reserved, boolean alwaysDurable, Means means, Elsewhere elsewhere) {
        this.executing = listener.timings().execute();
        this.transactor = new Transactor(database, journal, listener, reserved, alwaysDurable, means, elsewhere, this::retry);
        this.writer = means.writer();
        this.means = means;
        this.account = means.budget().open();
        writer.endBatches(transactor::isBatchOver, this::endBatch);
        writer.avoidLoopsWhile(transactor.gate()::holdsLargeBatch);
    }

    /** What executes; for the writer. */
    public Transactor transactor() {
        writer.check();
        return transactor;
    }

    /** For figures: any thread may call, and does not wait for the writer. So the count may be a moment old, or include uncommitted rows. */
    public int approximateRowCount(TableSchema table) {
        return hasContents ? transactor.database().rowCount(table) : 0;
    }

    /** As {@link ServiceModel#memory}. */
    public Map<String, Long> memory() {
        CompletableFuture<Map<String, Long>> counts = new CompletableFuture<>();
        submit(() -> counts.complete(countMemory()), null);
        return counts.join();
    }

    private Map<String, Long> countMemory() {
        Map<String, Long> counts = new HashMap<>();
        Database database = transactor.database();
        counts.put("atoms", database.atomCount());
        counts.put("cells", database.cellCount());
        counts.put("n-weak-refs", database.weakReferenceCount());
        if (transactor.waiting().size() > 0) {
            counts.put("triggers", (long) transactor.waiting().size());
        }
        return counts;
    }

    /** As {@link ServiceModel#execute}. */
    public void execute(Runnable action, Executor loop) {
        submit(() -> present().transactor.afterBatch(action), loop);
    }

    /** The same, behind all that the client of a transaction has submitted. */
    public void executeBehind(PendingTransaction transaction, Runnable action, Executor loop) {
        writer.submit(Writer.Task.of(transaction.client().lane(), false, () -> present().transactor.afterBatch(action)), loop);
    }

    /** As {@link ServiceModel#transact}. */
    void transact(PendingTransaction transaction, Executor loop) {
        writer.submit(task(transaction, () -> false), loop);
    }

    /** Executes a waiting transaction again, as soon as its turn comes. Any thread may call. */
    private void retry(PendingTransaction transaction) {
        writer.submit(task(transaction, () -> !transactor.waiting().contains(transaction)), null);
    }

    private Writer.Task task(PendingTransaction transaction, BooleanSupplier isOver) {
        return new Writer.Task() {
            @Override
            public Object client() {
                return transaction.client().lane();
            }

            @Override
            public boolean isLong() {
                return transaction.isLong();
            }

            @Override
            public boolean run(boolean mayTakeLong) {
                return isOver.getAsBoolean() || present().execute(transaction, mayTakeLong);
            }
        };
    }

    /** Executes a transaction as part of the batch; returns false when that would take too long here. */
    private boolean execute(PendingTransaction transaction, boolean mayTakeLong) {
        if (retired || !hasContents || transaction.client().isGone()) {
            transactor.waiting().remove(transaction);
            transaction.client().canceled(transaction);
            return true;
        }
        long workBytes = transaction.request().workBytes();
        if (workBytes > 0 && !account.budget().makeRoom(workBytes)) {
            transactor.waiting().remove(transaction);
            transactor.afterBatch(() -> transaction.refuse(
                    new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "the server has too little memory for a transaction of this size; split it or retry")));
            return true;
        }
        long startNs = System.nanoTime();
        boolean done;
        account.add(Use.UNCOMMITTED, workBytes);
        try {
            done = transactor.execute(transaction, mayTakeLong);
        } finally {
            account.add(Use.UNCOMMITTED, -workBytes);
        }
        long durationNs = System.nanoTime() - startNs;
        executing.add(durationNs);
        TransactionCost.charge(transaction, durationNs);
        return done;
    }

    private void endBatch() {
        transactor.endBatch();
        resume();
    }

    /** Has transactions executed that were deferred, if it is time. */
    private void resume() {
        if (transactor.admission().isDue()) {
            transactFirst(transactor.admission().takeAll());
        }
    }

    /** Executes transactions before those that their clients have submitted since. Call on the writer. */
    public void transactFirst(List<PendingTransaction> transactions) {
        transactions.reversed().forEach(transaction -> writer.putBack(task(transaction, () -> false)));
    }

    /** Withdraws a transaction that waits. When it does not wait here, {@code otherwise} runs on the writer. */
    public void cancel(PendingTransaction transaction, Runnable otherwise, Executor loop) {
        writer.submit(Writer.Task.of(transaction.client().lane(), false, () -> {
            Transactor present = present().transactor;
            if (present.waiting().remove(transaction) || present.admission().remove(transaction)) {
                transaction.client().canceled(transaction);
            } else {
                otherwise.run();
            }
        }), loop);
    }

    /** As {@link ServiceModel#withSnapshot}. */
    void withSnapshot(Consumer<DatabaseSnapshot> reader, Executor loop) {
        submit(() -> present().transactor.afterBatch(() -> reader.accept(transactor.releasedContents())), loop);
    }

    /** Runs something on the writer that takes long, with nothing half done. */
    public void executeLong(Runnable action) {
        writer.submit(Writer.Task.of(true, () -> present().transactor.afterBatch(action)), null);
    }

    /** Runs something short on the writer with nothing half done, after the server's earlier tasks and before all that comes behind. */
    public void executeInOrder(Runnable action) {
        executeInOrder(false, action, null);
    }

    /** The same; when the writer is idle and it is not long, the thread that calls does it, before this returns. */
    public void executeInOrderHere(boolean isLong, Runnable action) {
        executeInOrder(isLong, action, isLong ? null : writer.hereFirst());
    }

    private void executeInOrder(boolean isLong, Runnable action, Executor loop) {
        writer.submit(Writer.Task.of(isLong, () -> present().transactor.endBatchWith(action)), loop);
    }

    /** Hands all further transactions to another model of the same database, and withdraws those that wait. On the writer, with nothing half done. */
    public void succeedBy(Execution next) {
        writer.check();
        successor = next;
        transactor.waiting().cancelAll();
        transactor.admission().takeAll().forEach(next.transactor.admission()::defer);
        next.resume();
    }

    /**
     * Completes on the writer when all that was executed here until now is committed or taken back.
     *
     * @param reserveMs for how long an operator's transaction is admitted; or 0. Later writers wait for it, so that it finds the database as it is then
     */
    public CompletableFuture<Void> whenDecided(long reserveMs) {
        CompletableFuture<Void> decided = new CompletableFuture<>();
        execute(() -> {
            Transactor present = present().transactor;
            if (reserveMs > 0) {
                Runnable end = present.admission().reserve(means.nowMs() + reserveMs);
                means.timer().schedule(() -> submit(end, null), Math.min(reserveMs, RESERVATION_LIMIT_MS), TimeUnit.MILLISECONDS);
            }
            if (present.gate().isEmpty()) {
                decided.complete(null);
            } else {
                present.gate().afterwards(() -> decided.complete(null));
            }
        }, null);
        return decided;
    }

    /** Done when the last conversion is committed; fails when it may not last. */
    public CompletableFuture<Void> settled() {
        return transactor.gate().settled();
    }

    /** Executes no further transactions, and withdraws those that wait or are not answered. On the writer, with nothing half done. */
    public void retire() {
        writer.check();
        retired = true;
        transactor.waiting().cancelAll();
        transactor.admission().takeAll().forEach(transaction -> transaction.client().canceled(transaction));
        for (Batch.Executed one : transactor.takeBack()) {
            if (one.transaction() != null && one.isChange()) {
                one.transaction().client().outcomeUnknown(one.transaction());
            } else if (one.transaction() != null) {
                one.transaction().client().canceled(one.transaction());
            }
        }
    }

    /** As {@link ServiceModel#change}. */
    public void change(ServiceModel.Edit edit, String comment) {
        submit(() -> {
            if (successor == null && !retired) {
                transactor.change(edit, comment);
            }
        }, null);
    }

    /** Makes a change that was decided elsewhere, which may be long, as part of the batch. */
    public void apply(Foreign change, boolean isLong, Executor loop) {
        writer.submit(Writer.Task.of(isLong, () -> {
            if (successor == null && !retired) {
                transactor.apply(change);
            }
        }), loop);
    }

    /** Completes when the running batch ends, if it has asserted a lock; else at once. The lock may have passed to another client since. Thread-safe. */
    public CompletableFuture<Void> assertedWrites() {
        return writer.assertedWrites();
    }

    /** Whether something is written and not yet shown. Any thread; the answer may be a moment old. */
    public boolean holdsCommits() {
        return transactor.gate().heldBatches() > 0;
    }

    /** What waits here. Any thread; numbers may be a moment old. */
    public List<ObservedQueue> queues() {
        return List.of(new ObservedQueue("transactions", writer.waitingTasks(), ObservedQueue.NO_LIMIT),
                new ObservedQueue("unreleased batches", transactor.gate().heldBatches(), ReleaseGate.HELD_LIMIT_BATCHES),
                new ObservedQueue("unreleased bytes", transactor.gate().heldBytes(), transactor.gate().limitBytes()));
    }

    /** Replaces the contents by another database of the same schema. On the writer, with nothing half done; the caller tells those who watch. */
    public void replace(Database next) {
        transactor().replace(next, transactor.index());
    }

    /** As {@link ServedDatabase#dropContents}. */
    void dropContents(Database empty) {
        hasContents = false;
        replace(empty);
    }

    /** False once the contents have been dropped. Thread-safe. */
    public boolean hasContents() {
        return hasContents;
    }

    /** Writers wait while the condition holds. Call before the first task, or on the writer. */
    public void setBackpressure(BooleanSupplier condition) {
        transactor.admission().setBackpressure(condition);
    }

    /** Serves clients so, from the transactions on that come after this. */
    public void serve(ClientService service) {
        submit(() -> transactor.serve(service), null);
    }

    /** What serves the database now: this, or what has succeeded it. On the writer. */
    private Execution present() {
        Execution last = this;
        while (last.successor != null) {
            last = last.successor;
        }
        return last;
    }

    /** Runs something short on the writer. */
    private void submit(Runnable action, Executor loop) {
        writer.submit(Writer.Task.of(false, action), loop);
    }
}
