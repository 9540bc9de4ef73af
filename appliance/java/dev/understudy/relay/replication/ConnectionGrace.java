package dev.understudy.relay.replication;

/** Whether a copy counts as connected to its source: as long as that is followed, and for a while after. */
final class ConnectionGrace {
    private boolean everFollowed;
    private long followedLastMs;
    private boolean connected;

    /**
     * Takes note of a step; returns whether {@link #isConnected} is another than before.
     *
     * @param before whether the source was followed before the step
     * @param now whether it is followed after it
     */
    boolean changes(long nowMs, boolean before, boolean now) {
        if (before || now) {
            everFollowed = true;
            followedLastMs = nowMs;
        }
        boolean was = connected;
        connected = now || everFollowed && nowMs - followedLastMs < Follower.CONNECTED_GRACE_MS;
        return connected != was;
    }

    boolean isConnected() {
        return connected;
    }

    /** When the copy stops counting as connected if its source is not followed again before; {@link Follower#NEVER} when it does not count as that. */
    long deadlineMs() {
        return connected ? followedLastMs + Follower.CONNECTED_GRACE_MS : Follower.NEVER;
    }
}
