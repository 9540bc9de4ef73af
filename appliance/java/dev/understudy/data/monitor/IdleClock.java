package dev.understudy.data.monitor;

/** Tells how long a cache has not been used, without a clock on the path that uses it. Thread-safe, with one caller of {@link #isIdle}. */
final class IdleClock {
    private volatile boolean used = true;
    private long idleSinceMs;

    void touch() {
        used = true;
    }

    /** Call this every few seconds: the time counts from the first call after the last use. */
    boolean isIdle(long nowMs, long limitMs) {
        if (used) {
            used = false;
            idleSinceMs = nowMs;
        }
        return nowMs - idleSinceMs >= limitMs;
    }
}
