package dev.understudy.base.timer;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Repeats a task with a short period while its owner is busy, and with a long one otherwise. Thread-safe; never blocks. */
public final class IdleTimer {
    /** How long the owner counts as busy after {@link #stir}: longer than the timeouts that an event starts. */
    static final int BUSY_MS = 6_000;

    private final Scheduler scheduler;
    private final int busyPeriodMs;
    private final int idlePeriodMs;
    private final IntConsumer task;
    private volatile int quietMs;
    private volatile boolean isIdle;

    /** Identifies the one scheduled run that counts. Guarded by this object, as is {@link #isClosed}. */
    private long turn;
    private boolean isClosed;

    /** Runs a task after a delay, one task at a time. */
    public interface Scheduler {
        void schedule(long delayMs, Runnable task);

        /** Drops the tasks that it gets after the executor's shutdown. */
        static Scheduler of(ScheduledExecutorService executor) {
            return (delayMs, task) -> {
                try {
                    executor.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException e) {
                    if (!executor.isShutdown()) {
                        throw e;
                    }
                }
            };
        }
    }

    /** @param task gets the longest time that should have passed since its last run, in ms */
    public IdleTimer(Scheduler scheduler, int busyPeriodMs, int idlePeriodMs, IntConsumer task) {
        this.scheduler = scheduler;
        this.busyPeriodMs = busyPeriodMs;
        this.idlePeriodMs = idlePeriodMs;
        this.task = task;
    }

    /** The owner is busy at first. */
    public synchronized void start() {
        schedule(busyPeriodMs, busyPeriodMs);
    }

    /** Reports that something is happening. Cheap enough for each event. */
    public void stir() {
        if (quietMs != 0) {
            quietMs = 0;
        }
        if (isIdle) {
            wake();
        }
    }

    private synchronized void wake() {
        if (isIdle) {
            isIdle = false;
            schedule(busyPeriodMs, idlePeriodMs + busyPeriodMs);
        }
    }

    private void schedule(int delayMs, int sinceLastMs) {
        long own = ++turn;
        if (!isClosed) {
            scheduler.schedule(delayMs, () -> {
                if (scheduleNext(own)) {
                    task.accept(sinceLastMs);
                }
            });
        }
    }

    /** Before the task, which may throw. Returns false for a run that has been replaced. */
    private synchronized boolean scheduleNext(long own) {
        if (own != turn || isClosed) {
            return false;
        }
        int quiet = Math.min(quietMs + busyPeriodMs, BUSY_MS);
        quietMs = quiet;
        isIdle = quiet == BUSY_MS && idlePeriodMs > busyPeriodMs;
        int periodMs = isIdle ? idlePeriodMs : busyPeriodMs;
        schedule(periodMs, periodMs);
        return true;
    }

    public synchronized void close() {
        isClosed = true;
    }
}
