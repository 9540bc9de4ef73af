package dev.understudy.serve.verify;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowLabels;
import java.util.List;

/**
 * The result of comparing this server's contents with something else.
 *
 * @param subject "file", "archive", or the name of another server
 * @param text the details, for operators
 */
public record Check(String subject, Outcome outcome, String text) {
    public enum Outcome { SAME, UNKNOWN, DIFFERENT }

    /** How many rows are named. */
    private static final int NAMED_ROWS = 10;

    /** @param rows as {@link #describe} returns them */
    static String list(List<String> rows, boolean hasMore) {
        return String.join(", ", rows.subList(0, Math.min(rows.size(), NAMED_ROWS))) + (hasMore || rows.size() > NAMED_ROWS ? ", and more" : "");
    }

    /** @param columns null if the row is not here */
    static String describe(TableSchema table, UuidAtom uuid, Datum[] columns) {
        String name = columns == null ? null : new RowLabels(table).name(column -> columns[column]);
        return table.name() + " " + (name == null ? uuid.toString() : ClientIdentity.printable(name) + " (" + uuid + ")");
    }
}
