package dev.understudy.endtoend.nemesis;

/** The properties that the nemesis checks. */
enum Check {
    /** Acknowledged writes are strictly serializable: none is lost, duplicated or reordered, and no refused write is applied. */
    WRITES,
    /** A read returns a committed state, and never an older one than its connection has read or written before. */
    READS,
    /** Writes that assert a lock do not interleave with those of another grant. */
    LOCKS,
    /** A monitor's replica equals a committed state, and does not move backwards. */
    MONITORS,
    /** A leader's index in _Server is not below one that clients have seen. */
    INDEX,
    /** After a fault, writes resume, monitors catch up and all servers are ok, in time and without an operator. */
    RECOVERY,
    /** Exactly the expected servers take writes, and each server's status and probes agree with what clients see. */
    STATUS,
    /** A restore restores, and a secret changes without a write pause. In an audit, a switchover, compaction or conversion without a fault succeeds. */
    COMMANDS,
    /** The writes that a forced promotion discards are saved to a file. */
    DISCARDS,
    /** While writes are stalled, at least one server is not ok. */
    HEALTH,
    /** Writes resume while one dispensable server's disk is still hung or failing. */
    FAILOVER,
    /** After all running nodes have been ok for one check interval, the database stays writable when any one of them is killed. */
    READINESS,
    /** Data that a failed sync has lost is written again before the file is synced. */
    REWRITE,
    /** A running server answers status requests, ends on "exit" and SIGTERM, and does not end by itself. */
    PROCESS,
    /** The leader does not keep changing while all disks are slow. */
    FLAPPING
}
