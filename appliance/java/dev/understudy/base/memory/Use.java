package dev.understudy.base.memory;

import java.util.Locale;

/** What memory is held for. */
public enum Use {
    /** The rows of the databases. The budget is what they leave. */
    DATA,
    /** Earlier versions of rows, from which clients resume. */
    HISTORY,
    /** Earlier versions that the archive has not written yet. */
    ARCHIVE,
    /** Transactions that are executing, or wait for other servers. */
    UNCOMMITTED,
    /** Indexes, encoded rows and rebuilt history, which can be dropped at any time. */
    CACHES,
    CONNECTIONS,
    REQUESTS,
    /** Replies and updates that wait for their clients. */
    REPLIES,
    /** Conditions, and the changes that slow clients have missed. */
    MONITORS,
    /** Earlier versions of rows that downloads and selects still have to send. */
    SNAPSHOTS,
    LOCKS,
    /** The {@link Reservation}s of the server's own work, such as plans, copies and pages. */
    WORK;

    /** The name in metrics and in {@code memory/show}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
