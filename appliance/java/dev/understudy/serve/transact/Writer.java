package dev.understudy.serve.transact;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one database one at a time, in batches. The server's own tasks come first, in their order; clients take turns by cost.
 * A batch runs on the I/O loop that submitted its first task, so that a small transaction needs no other thread.
 * A task that is long, or turns out to be, moves the work to a thread
 * of the database's own until nothing is left to do. A task that throws is logged and counts as done; those behind it run.
 * It is the same one when the database gets another schema, so that the order stays.
 *
 * <p><b>Who may call what from where.</b> What works on the contents of a database, on its journal, or on the transactions that wait, does so in a task of
 * its writer, and needs no lock: the {@link Transactor} with all that it is made of, and whatever is said elsewhere to be for the writer. {@link #check} is
 * how they make sure. Everybody else brings a task, by the methods of {@link Execution}, and goes on; or waits for it, if he is not an I/O loop. Only whoever
 * makes what serves a database may do without, before the first task.
 */
public final class Writer {
    /** How many tasks run before what they did is made durable and other work of the thread gets its turn. */
    static final int BATCH_LIMIT_TASKS = 256;
    /** A batch takes no task of a client that would probably end after this time, because its replies would wait for that. */
    static final long BATCH_LIMIT_NS = 2_000_000;

    /** A batch that has waited this long for its loop moves to the thread when a task comes from elsewhere. A busy loop then holds up only its own clients. */
    static final long LOOP_WAIT_LIMIT_NS = 50_000_000;

    private static final Logger LOG = LoggerFactory.getLogger("transaction");

    /** Something to do with the database. */
    interface Task {
        /** The client in whose turn it runs; null for the server itself. */
        default Object client() {
            return null;
        }

        /** Whether this takes so long that it must not run on an I/O loop. */
        boolean isLong();

        /**
         * Does it.
         *
         * @param mayTakeLong whether the thread may be kept busy
         * @return whether it is done; if not, it is run again with permission to take long
         */
        boolean run(boolean mayTakeLong);

        /** A task that is always done when it was run once. */
        static Task of(boolean isLong, Runnable action) {
            return of(null, isLong, action);
        }

        static Task of(Object client, boolean isLong, Runnable action) {
            return new Task() {
                @Override
                public Object client() {
                    return client;
                }

                @Override
                public boolean isLong() {
                    return isLong;
                }

                @Override
                public boolean run(boolean mayTakeLong) {
                    action.run();
                    return true;
                }
            };
        }
    }

    /** A batch in the queue of a loop. It runs there unless it has moved meanwhile. */
    private record Offer(Executor loop, long sinceNs) {}

    // Guarded by this.
    private final ArrayDeque<Task> own = new ArrayDeque<>();
    private final FairQueue<Task> ofClients = new FairQueue<>();
    private FairQueue.Lane<Task> lane;
    private boolean isAwake;
    /** The next batch, while it waits for a loop; else null. */
    private Offer offer;

    private final LongSupplier clockNs;
    private final Executor thread;
    private BooleanSupplier isBatchFull = () -> false;
    private Runnable endOfBatch = () -> { };
    private BooleanSupplier isEveryTaskLong = () -> false;
    /** Who may work on the database now. Not volatile: a thread sees itself here only as long as it is so. */
    private Thread running = Thread.currentThread();
    /** Completes at the end of the last batch that has asserted a lock. */
    private volatile CompletableFuture<Void> asserted = CompletableFuture.completedFuture(null);

    /** @param thread where long tasks run */
    Writer(Executor thread, LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.thread = thread;
    }

    /**
     * Says how batches end, from the next one on. Before the first task, or at the end of a batch.
     *
     * @param isFull asked after each task, whether the batch should end although there is more to do
     * @param end called after each batch, on the thread that ran it
     */
    void endBatches(BooleanSupplier isFull, Runnable end) {
        isBatchFull = isFull;
        endOfBatch = end;
    }

    /** Keeps all tasks off the I/O loops while a condition holds, which is tested on the writer. Call when {@link #endBatches} may be called. */
    void avoidLoopsWhile(BooleanSupplier condition) {
        isEveryTaskLong = condition;
    }

    /** Call on the writer before a transaction checks that its client holds a lock. */
    void noteAssert() {
        if (asserted.isDone()) {
            asserted = new CompletableFuture<>();
        }
    }

    /** As {@link Execution#assertedWrites}. */
    CompletableFuture<Void> assertedWrites() {
        return asserted;
    }

    /** Where somebody brings a short task who may do a little of the work of others, but not all of it: he runs the first batch, and a thread the rest. */
    Executor hereFirst() {
        return new HereFirst(thread);
    }

    private static final class HereFirst implements Executor {
        private final Executor elsewhere;
        private boolean used;

        HereFirst(Executor elsewhere) {
            this.elsewhere = elsewhere;
        }

        @Override
        public void execute(Runnable batch) {
            if (used) {
                elsewhere.execute(batch);
            } else {
                used = true;
                batch.run();
            }
        }
    }

    /**
     * Has a task run.
     *
     * @param loop the I/O loop that calls, where the task may run later; null when the caller is none
     */
    void submit(Task task, Executor loop) {
        if (add(task)) {
            boolean onThread = loop == null || task.isLong();
            runNext(onThread ? thread : loop, onThread, false);
        } else if (withdrawOverdueOffer(loop)) {
            runNext(thread, true, false);
        }
    }

    private synchronized boolean withdrawOverdueOffer(Executor caller) {
        return offer != null && offer.loop() != caller && clockNs.getAsLong() - offer.sinceNs() > LOOP_WAIT_LIMIT_NS && claim(offer);
    }

    private synchronized Offer offerTo(Executor loop) {
        offer = new Offer(loop, clockNs.getAsLong());
        return offer;
    }

    /** Returns true for the one caller that may run or move the batch. */
    private synchronized boolean claim(Offer offered) {
        boolean isOpen = offer == offered;
        offer = isOpen ? null : offer;
        return isOpen;
    }

    /** Returns whether the writer was idle. */
    private synchronized boolean add(Task task) {
        if (task.client() == null) {
            own.addLast(task);
        } else {
            ofClients.add(task.client(), task);
        }
        boolean wasIdle = !isAwake;
        isAwake = true;
        return wasIdle;
    }

    /** Has a task run before all others of its client. Call on the writer. */
    synchronized void putBack(Task task) {
        if (task.client() == null) {
            own.addFirst(task);
        } else {
            ofClients.addFirst(task.client(), task);
        }
    }

    /** The next task of a batch that has run for some time; or null. */
    private synchronized Task take(long elapsedNs, boolean isFirst) {
        if (!own.isEmpty() || !isFirst && elapsedNs + ofClients.nextCostNs() > BATCH_LIMIT_NS) {
            return own.pollFirst();
        }
        lane = ofClients.poll();
        return lane == null ? null : lane.item();
    }

    private synchronized void charge(long costNs) {
        ofClients.served(lane, costNs);
    }

    private synchronized boolean staysAwake() {
        isAwake = waitingTasks() > 0;
        return isAwake;
    }

    /**
     * Makes sure that it is a task of this which calls.
     *
     * @throws IllegalStateException when it is not
     */
    void check() {
        if (Thread.currentThread() != running) {
            throw new IllegalStateException("internal error: called outside the database's writer thread");
        }
    }

    /** How many tasks wait. Any thread may ask. */
    synchronized int waitingTasks() {
        return own.size() + ofClients.size();
    }

    /** @param yields whether an I/O loop looks at its sockets first, as it does before a scheduled task */
    private void runNext(Executor where, boolean mayTakeLong, boolean yields) {
        if (where == thread) {
            thread.execute(() -> runBatch(thread, mayTakeLong));
            return;
        }
        Offer offered = offerTo(where);
        Runnable batch = () -> {
            if (claim(offered)) {
                runBatch(where, mayTakeLong);
            }
        };
        try {
            if (yields && where instanceof ScheduledExecutorService loop) {
                loop.schedule(batch, 0, TimeUnit.NANOSECONDS);
            } else {
                where.execute(batch);
            }
        } catch (RejectedExecutionException stopped) {
            if (claim(offered)) {
                runNext(thread, true, false);
            }
        }
    }

    private void runBatch(Executor here, boolean mayTakeLong) {
        running = Thread.currentThread();
        long startNs = clockNs.getAsLong();
        long elapsedNs = 0;
        boolean needsThread = false;
        for (int done = 0; done < BATCH_LIMIT_TASKS && !needsThread && !isBatchFull.getAsBoolean(); done++) {
            Task task = take(elapsedNs, done == 0);
            if (task == null) {
                break;
            }
            needsThread = !mayTakeLong && (task.isLong() || isEveryTaskLong.getAsBoolean()) || !isDone(task, mayTakeLong);
            if (needsThread) {
                putBack(task);
            }
            long costNs = clockNs.getAsLong() - startNs - elapsedNs;
            elapsedNs += costNs;
            if (task.client() != null) {
                charge(costNs);
            }
        }
        guarded(endOfBatch);
        asserted.complete(null);
        running = null;
        if (staysAwake()) {
            // A busy loop gives a batch only one turn among thousands of tasks.
            needsThread |= waitingTasks() > BATCH_LIMIT_TASKS;
            runNext(needsThread ? thread : here, needsThread || mayTakeLong, elapsedNs > 0);
        }
    }

    private static boolean isDone(Task task, boolean mayTakeLong) {
        try {
            return task.run(mayTakeLong);
        } catch (RuntimeException | Error bug) {
            report(bug);
            return true;
        }
    }

    /** Runs something whose failure must not keep others from their turn. */
    public static void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error bug) {
            report(bug);
        }
    }

    static void report(Throwable bug) {
        LOG.error("internal error in a database task; report it as a bug, with this stack trace", bug);
    }
}
