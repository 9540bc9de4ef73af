package dev.understudy.serve.verify;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowLabels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * The result of comparing this server's contents with something else.
 *
 * @param subject "file", "archive", or the name of another server
 * @param text the details, for operators
 */
public record Check(String subject, Outcome outcome, String text) {
    public enum Outcome { SAME, UNKNOWN, DIFFERENT }

    /** How many rows are named. */
    static final int NAMED_ROWS = 10;

    /** The answer of the command verify, for the checks of each database. */
    public static String report(SortedMap<String, List<Check>> checks, boolean isJson) {
        String result = word(checks.values().stream().flatMap(List::stream).map(Check::outcome).max(Comparator.naturalOrder()).orElse(Outcome.SAME));
        if (!isJson) {
            List<String> lines = new ArrayList<>();
            checks.forEach((database, all) -> all.forEach(check -> lines.add(database + ": " + check.subject() + " " + check.text())));
            lines.add("result: " + result);
            return PlainText.lines(lines);
        }
        JsonWriter out = new JsonWriter().beginObject().name("checks").beginArray();
        checks.forEach((database, all) -> all.forEach(check -> out.beginObject().name("database").value(database).name("subject").value(check.subject())
                .name("result").value(word(check.outcome())).name("text").value(check.text()).endObject()));
        return out.endArray().name("result").value(result).endObject().toString() + "\n";
    }

    private static String word(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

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
