package dev.understudy.net.wire;

/**
 * Finds out that the other side has stopped reading in the middle of a message in parts. What is held for the rest of the message would be held for ever where
 * the other side is not probed. Used by one thread.
 */
final class StallWatch {
    private final long limitMs;
    private long sentBytes = -1;
    private long sinceMs;

    /** @param limitMs how long the other side may take nothing of what waits */
    StallWatch(long limitMs) {
        this.limitMs = limitMs;
    }

    /**
     * Looks how the sending goes.
     *
     * @param sentNow how many bytes the socket has taken so far
     * @param waits whether there are more for it
     * @return whether the other side has read nothing for too long
     */
    boolean isStalled(long nowMs, long sentNow, boolean waits) {
        if (!waits || sentNow != sentBytes) {
            sentBytes = sentNow;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs >= limitMs;
    }
}
