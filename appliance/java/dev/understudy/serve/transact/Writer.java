package dev.understudy.serve.transact;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one database one at a time, in the order in which they came, in batches. A batch runs on the I/O loop of whoever brought
 * its first task, so that a small transaction needs no other thread; a task that is long, or turns out to be, moves the work to a thread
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

    private static final Logger LOG = LoggerFactory.getLogger("transaction");

    /** Something to do with the database. */
    interface Task {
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
            return new Task() {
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

    private final ConcurrentLinkedQueue<Task> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Executor thread;
    private BooleanSupplier isBatchFull = () -> false;
    private Runnable endOfBatch = () -> { };
    /** A task that was taken from the queue and needs a thread that may be kept busy. */
    private Task carried;
    /** Who may work on the database now. Not volatile: a thread sees itself here only as long as it is so. */
    private Thread running = Thread.currentThread();

    /** @param thread where long tasks run */
    public Writer(Executor thread) {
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
        queue.add(task);
        if (waiting.getAndIncrement() == 0) {
            boolean onThread = loop == null || task.isLong();
            runNext(onThread ? thread : loop, onThread);
        }
    }

    /**
     * Makes sure that it is a task of this which calls.
     *
     * @throws IllegalStateException when it is not
     */
    void check() {
        if (Thread.currentThread() != running) {
            throw new IllegalStateException("this is for the database's writer alone");
        }
    }

    /** How many tasks wait or run. Any thread may ask. */
    int waitingTasks() {
        return waiting.get();
    }

    private void runNext(Executor where, boolean mayTakeLong) {
        try {
            where.execute(() -> runBatch(where, mayTakeLong));
        } catch (RejectedExecutionException stopped) {
            if (where == thread) {
                throw stopped;
            }
            runNext(thread, true);
        }
    }

    private void runBatch(Executor here, boolean mayTakeLong) {
        int done = 0;
        running = Thread.currentThread();
        while (done < BATCH_LIMIT_TASKS && !isBatchFull.getAsBoolean()) {
            Task task = carried != null ? carried : queue.poll();
            carried = null;
            if (task == null) {
                break;
            }
            if (!mayTakeLong && task.isLong() || !isDone(task, mayTakeLong)) {
                carried = task;
                break;
            }
            done++;
        }
        guarded(endOfBatch);
        running = null;
        boolean needsThread = carried != null;
        if (waiting.addAndGet(-done) > 0) {
            runNext(needsThread ? thread : here, needsThread || mayTakeLong);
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
        LOG.error("internal error in the work on a database", bug);
    }
}
