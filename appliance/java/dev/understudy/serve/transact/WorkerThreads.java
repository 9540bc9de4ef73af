package dev.understudy.serve.transact;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.replay.Tape;
import dev.understudy.net.wire.IoLoops;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Where a server does what is not for I/O loops. While there is a recording to make or to replay, work on databases is done on the one I/O
 * loop nevertheless, as long as that runs, so that it is always done in the same order.
 */
public final class WorkerThreads implements AutoCloseable {
    private static final int ENCODERS_MIN_THREADS = 2;
    private static final int IDLE_SECONDS = 10;

    private final IoLoops loops;
    private final boolean many;
    private final ThreadPoolExecutor encoders;
    private final FairExecutor clientWork;
    private final ScheduledExecutorService timer = newTimer();
    /** While there is a recording: what administration was given. The executor's own counts leave out a task that is just beginning. */
    private final Queue<Future<?>> given = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService administration = new ScheduledThreadPoolExecutor(1, daemon("administration")) {
        @Override
        protected <V> RunnableScheduledFuture<V> decorateTask(Runnable work, RunnableScheduledFuture<V> task) {
            if (!many) {
                given.add(task);
            }
            return task;
        }
    };

    public WorkerThreads(IoLoops loops, Tape tape) {
        this.loops = loops;
        this.many = tape.isLive();
        int count = Math.max(ENCODERS_MIN_THREADS, Runtime.getRuntime().availableProcessors());
        this.encoders = newPool(count, "encoder");
        this.clientWork = new FairExecutor(many ? newPool(count, "client-work") : loops.executor(), count, this::costClockNs);
        tape.waitFor(this::isAdministrationBusy);
    }

    private boolean isAdministrationBusy() {
        given.removeIf(Future::isDone);
        return !given.isEmpty();
    }

    /** The clock by which clients take turns. It stands still in a recording, where the order must not depend on time. */
    private long costClockNs() {
        return many ? System.nanoTime() : 0;
    }

    public MemoryBudget budget() {
        return loops.limits().budget();
    }

    /** A new writer, with all else that executes the transactions of a database. */
    public Execution.Means means(String name, LongSupplier clockMs) {
        return new Execution.Means(new Writer(database(name), this::costClockNs), encoders(), timer, clockMs, budget());
    }

    /** Where the work of clients is done whose length grows with a database. */
    public FairExecutor clientWork() {
        return clientWork;
    }

    /** Where such work is done for replication, which never waits behind clients. */
    public Executor encoders() {
        return many ? encoders : loops.executor();
    }

    /** A thread of its own for a database, which goes when there is nothing to do and so needs not be stopped. */
    public Executor database(String name) {
        Executor thread = newPool(1, name);
        return many ? thread : task -> {
            try {
                loops.executor().execute(task);
            } catch (RejectedExecutionException stopped) {
                thread.execute(task);
            }
        };
    }

    public ScheduledExecutorService timer() {
        return timer;
    }

    /** Where databases are looked at for what they say about the server itself; may be kept waiting. */
    public ScheduledExecutorService administration() {
        return administration;
    }

    private static ThreadPoolExecutor newPool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemon(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** A timer that forgets at once what was canceled. */
    private static ScheduledThreadPoolExecutor newTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, daemon("timer"));
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    private static ThreadFactory daemon(String name) {
        return Thread.ofPlatform().daemon().name(name).factory();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        administration.shutdownNow();
        encoders.shutdownNow();
    }
}
