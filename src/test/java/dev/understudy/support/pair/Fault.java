package dev.understudy.support.pair;

/** What befalls a pair in a round. */
public enum Fault {
    /** The active server's process is killed with SIGKILL. */
    KILL,
    /** The active server's process is stopped with SIGSTOP, and goes on when another one is active. */
    PAUSE,
    /** The active server's host loses its power. */
    POWER_CUT,
    /** Both hosts lose their power, at the same moment. */
    BLACKOUT,
    /** The active server's host is cut off from the other members; half of the writers still reach it, the others do not. */
    PARTITION,
    /** An operator lets the active server hand over to the backup. */
    SWITCHOVER
}
