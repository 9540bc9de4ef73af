package dev.understudy.endtoend.nemesis;

/** Which servers the operator has left running, and in which roles. "Active" also means a cluster's leader, and "backup" one of its followers. */
enum Situation {
    /** No server has run yet. */
    NEW,
    /** All servers run. One is active, and the others follow it. */
    WHOLE,
    /** The backup is down. */
    ALONE,
    /** The active server is down, and the backup is in sync. */
    HEADLESS,
    /** All servers run, and the active one was demoted. */
    DEMOTED,
    /** All servers have started as backups. */
    PASSIVE,
    /** A server has started alone or has a full disk, so it may or may not take writes. */
    UNCERTAIN,
    /** All servers are down. */
    DARK
}
