package dev.understudy.store.storage;

import dev.understudy.data.json.JsonWriter;
import java.util.List;

/**
 * One of the transactions in a {@link DiscardedFile}.
 *
 * @param dateMs when it was committed, in ms since 1970
 * @param comment the client's comment; may be empty
 */
public record DiscardedTransaction(String database, long dateMs, String comment, List<RowDifference> rows) {
    /** How many rows it inserted, changed or deleted: none if it was no transaction of a client's. */
    public int rowCount() {
        return rows.size();
    }

    /**
     * Writes the parameters of a "transact" that does the same again (RFC 7047 section 4.1.3), as a value: one operation or two for each row, which name it
     * by its UUID. Of a set or map, only the members that came or went are touched. The rows that were inserted keep their UUIDs.
     */
    public void writeOperations(JsonWriter writer) {
        writer.beginArray().value(database);
        rows.forEach(row -> row.writeOperations(writer));
        if (!comment.isEmpty()) {
            writer.beginObject().name("op").value("comment").name("comment").value(comment).endObject();
        }
        writer.endArray();
    }
}
