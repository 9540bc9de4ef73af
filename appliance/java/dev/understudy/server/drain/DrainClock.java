package dev.understudy.server.drain;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The monotonic time by which a drain or a rebalance waits. Thread-safe. */
interface DrainClock {
    DrainClock SYSTEM = new DrainClock() {
        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }

        @Override
        public void pause(long ms) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
        }
    };

    long nowMs();

    void pause(long ms);
}
