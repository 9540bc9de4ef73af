package dev.understudy.store.record;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Makes background work leave its processor often. The kernel lets a busy thread run for milliseconds while others wait, and a write passes through several
 * threads. A low priority is no remedy: on a busy host each collection of the heap would wait for that thread. Used by one thread.
 */
public final class Pace {
    private static final long WORK_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private final BooleanSupplier isUrgent;
    private long workingSinceNs = System.nanoTime();

    /** @param isUrgent whether the work must not rest at the moment */
    public Pace(BooleanSupplier isUrgent) {
        this.isUrgent = isUrgent;
    }

    /** For work that never rests. */
    public static Pace full() {
        return new Pace(() -> true);
    }

    /** A pace that does not rest under a further condition either. */
    public Pace orUrgent(BooleanSupplier condition) {
        return new Pace(() -> isUrgent.getAsBoolean() || condition.getAsBoolean());
    }

    /** A short step of the work is done. */
    public void step() {
        if (System.nanoTime() - workingSinceNs >= WORK_NS) {
            if (!isUrgent.getAsBoolean()) {
                LockSupport.parkNanos(REST_NS);
            }
            workingSinceNs = System.nanoTime();
        }
    }
}
