package dev.understudy.endtoend.nemesis;

/** What an operator does in a step. A server may refuse any of these. */
enum Action {
    /** Nothing: the fault is alone. */
    NONE,
    /** An empty server joins the cluster. */
    JOIN,
    /** A member is told to leave. */
    LEAVE,
    /** One member is told to remove another. */
    KICK,
    /** A follower is told to remove the leader. */
    KICK_LEADER,
    /** A follower loses its vote. */
    ADD_LISTENER,
    /** The leader of a cluster hands over. */
    TRANSFER_LEADERSHIP,
    /** The active server of a pair hands over. */
    SWITCHOVER,
    /** One server compacts its database. */
    COMPACT,
    /** All members compact twice with the writers paused, and then an empty server joins. */
    COMPACT_TWICE,
    /** The database gets a new schema. */
    CONVERT,
    /** One server is stopped and started. Under a disk fault it is the server with that disk. */
    RESTART,
    /** One server of the earlier build is restarted with the build under test. */
    UPGRADE,
    /** All members stop, one starts a new cluster from its data, and the others join it. The fault overlaps the joins. */
    RECOVER_CLUSTER;

    /** Whether the action leaves all servers but the fault's victim in service, so that they can still do without the victim. */
    boolean keepsRedundancy() {
        return switch (this) {
            case NONE, JOIN, TRANSFER_LEADERSHIP, SWITCHOVER, COMPACT, CONVERT, RESTART -> true;
            case LEAVE, KICK, KICK_LEADER, ADD_LISTENER, COMPACT_TWICE, UPGRADE, RECOVER_CLUSTER -> false;
        };
    }

    boolean mayMoveLeader() {
        return this != NONE && this != COMPACT && this != CONVERT;
    }
}
