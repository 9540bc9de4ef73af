package dev.understudy.record;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Makes background work leave its processor often. The kernel lets a busy thread run for milliseconds while others wait, and a write passes through several
 * threads. A low priority is no remedy: on a busy host each collection of the heap would wait for that thread. Used by one thread.
 */
public final class Pace {
    private static final long WORK_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long REST_NS = TimeUnit.MICROSECONDS.toNanos(600);

    private final BooleanSupplier isAwaited;
    private long workingSinceNs = System.nanoTime();

    /** @param isAwaited whether somebody waits for the work, which then does not rest */
    public Pace(BooleanSupplier isAwaited) {
        this.isAwaited = isAwaited;
    }

    /** For work that never rests. */
    public static Pace full() {
        return new Pace(() -> true);
    }

    /** A short step of the work is done. */
    public void step() {
        if (System.nanoTime() - workingSinceNs >= WORK_NS) {
            if (!isAwaited.getAsBoolean()) {
                LockSupport.parkNanos(REST_NS);
            }
            workingSinceNs = System.nanoTime();
        }
    }
}
