package dev.understudy.endtoend.nemesis;

/** Which nodes a fault hits. The roles are those at the start of the step. */
enum Target {
    /** The leader of a cluster, or the active server of a pair. */
    LEADER,
    /** Another server. */
    FOLLOWER,
    /** The witness of a pair. */
    WITNESS,
    /** A random node, which may be one that is joining. */
    ANY,
    /** Every node. */
    ALL
}
