package dev.understudy.data.engine;

import dev.understudy.data.value.UuidAtom;

/**
 * When a transaction was committed, and for whom.
 *
 * @param dateMs in ms since 1970; 0 if the record has no date
 * @param client in the form of {@link ClientIdentity}; empty if it was not recorded, or if the server made the change itself
 * @param comment what the client claims about the transaction; may be empty
 * @param source the transaction's place at a recorder's source; null elsewhere, if the source gives no ids, and in an archive
 */
public record Provenance(long dateMs, String client, String comment, Source source) {
    /** For a transaction that leaves no record. */
    public static final Provenance NONE = new Provenance(0, "", "");
    /** The comment of the change by which a server takes back what it had shown as committed. */
    public static final String ROLLBACK = "took back the transactions that the database no longer has";
    /** The comment of the one change that stands for all that a source committed while its copy was not following it. */
    public static final String NET_CHANGE = "net change of the transactions that this server missed";
    /** The client of a recorded transaction. Monitors do not name it. */
    public static final String UNREPORTED = "unreported";

    /** @param index the highest index that the source's cluster had reported by then; 0 without a cluster */
    public record Source(UuidAtom id, long index) {}

    public Provenance(long dateMs, String client, String comment) {
        this(dateMs, client, comment, null);
    }

    /** Its date is that of the end of the outage. */
    public boolean isNetChange() {
        return (client.isEmpty() || client.equals(UNREPORTED)) && comment.equals(NET_CHANGE);
    }

    /** Whether the date says when the change took effect. That of a rollback says only when this server learned of it. */
    public boolean isDated() {
        return dateMs > 0 && !isRollback();
    }

    public boolean isRollback() {
        return client.isEmpty() && comment.equals(ROLLBACK);
    }
}
