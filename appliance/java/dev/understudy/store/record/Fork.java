package dev.understudy.store.record;

/**
 * The beginning of an epoch, as a record of the log says it: from here on another server adds to the history.
 *
 * @param parent the position before the record
 * @param epoch the number of the epoch
 * @param active the name of the server
 * @param reason why it became active, in a few words
 * @param dateMs when, in ms since 1970
 */
public record Fork(Position parent, long epoch, String active, String reason, long dateMs) {
    /** The words that everybody's show-log shows. */
    String comment() {
        return "active server: " + active + ", epoch " + epoch + (reason.isEmpty() ? "" : ": " + reason);
    }
}
