package dev.understudy.endtoend.drill;

/** What of the servers runs, as whoever operates them knows it. The active server is the one that took writes last. */
enum Situation {
    /** The databases are made, and no server has ever run. */
    NEW,
    /** All run. One is active, the others have what it has. */
    WHOLE,
    /** The active server runs without its backup. */
    ALONE,
    /** The backup runs, in sync; the active server does not. */
    HEADLESS,
    /** All run, and the one that was active was told not to be. */
    DEMOTED,
    /** All run as backups until one is promoted. */
    PASSIVE,
    /** One runs that was started without the other; it is its own business whether it is active. */
    HALF,
    /** None runs. */
    DARK
}
