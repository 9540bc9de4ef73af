package dev.understudy.pair.protocol;

/** How far a server is that follows another. */
enum FollowerPhase {
    /** Nobody to follow, or no connection. */
    ALONE,
    /** Asked where the logs part. */
    COMPARING,
    /** Asked for a copy. */
    COPYING,
    /** The own surplus is being put aside, or a copy put into place. */
    BUSY,
    /** Asked for records. */
    STREAMING,
    /** The own copy cannot go on; only a restart or a person helps. */
    BROKEN
}
