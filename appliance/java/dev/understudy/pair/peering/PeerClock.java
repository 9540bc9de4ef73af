package dev.understudy.pair.peering;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The only source of time for this package, so that a simulation can replace it. Thread-safe. */
public interface PeerClock {
    /** A time that never goes back. */
    long nowMs();

    /**
     * Runs a short task after a delay, on any thread.
     *
     * @return an action that cancels the task
     */
    Runnable schedule(long delayMs, Runnable task);

    /** The system's clock. */
    static PeerClock of(ScheduledExecutorService timer) {
        return new PeerClock() {
            @Override
            public long nowMs() {
                return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            }

            @Override
            public Runnable schedule(long delayMs, Runnable task) {
                Future<?> scheduled = timer.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                return () -> scheduled.cancel(false);
            }
        };
    }
}
