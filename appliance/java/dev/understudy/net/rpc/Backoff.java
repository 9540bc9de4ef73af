package dev.understudy.net.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Spaces the attempts to connect to one address. The pause counts from the start of the last attempt, so a slow failure is retried at once. Thread-safe. */
final class Backoff {
    /** A process that is ending may still accept one connection, and only the next one shows that it has ended. */
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_LIMIT_NS = TimeUnit.SECONDS.toNanos(3);

    private final LongSupplier clockNs;
    private long beganNs;
    private long pauseNs;

    Backoff(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.beganNs = clockNs.getAsLong();
    }

    synchronized void began() {
        beganNs = clockNs.getAsLong();
    }

    /** The attempt has failed, or its connection has ended. One that lasted well beyond the longest pause starts a new series. */
    synchronized void failed() {
        pauseNs = clockNs.getAsLong() - beganNs > 2 * PAUSE_LIMIT_NS ? 0 : Math.clamp(2 * pauseNs, FIRST_PAUSE_NS, PAUSE_LIMIT_NS);
    }

    synchronized void reset() {
        pauseNs = 0;
    }

    /** How long the next attempt must still wait. */
    synchronized long remainingNs() {
        return Math.max(0, beganNs + pauseNs - clockNs.getAsLong());
    }
}
