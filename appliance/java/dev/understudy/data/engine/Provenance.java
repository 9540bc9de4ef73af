package dev.understudy.data.engine;

/**
 * When a transaction was committed, and for whom.
 *
 * @param dateMs in ms since 1970; 0 if the record has no date
 * @param client in the form of {@link ClientIdentity}; empty if it was not recorded, or if the server made the change itself
 * @param comment what the client claims about the transaction; may be empty
 */
public record Provenance(long dateMs, String client, String comment) {
    /** For a transaction that leaves no record. */
    public static final Provenance NONE = new Provenance(0, "", "");
    /** The comment of the change by which a server takes back what it had shown as committed. */
    public static final String ROLLBACK = "took back the transactions that the database no longer has";

    /** Whether the date says when the change took effect. That of a rollback says only when this server learned of it. */
    public boolean isDated() {
        return dateMs > 0 && !isRollback();
    }

    public boolean isRollback() {
        return client.isEmpty() && comment.equals(ROLLBACK);
    }
}
