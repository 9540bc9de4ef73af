package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.store.archive.RowLabels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The rows of a table, a hundred at a time: all, or those that hold a text. */
final class RowsPage {
    private static final int ROWS_SHOWN = 100;
    private static final ValueHtml.Limit LIMIT = new ValueHtml.Limit(20, 300);

    private final DatabaseSnapshot contents;
    private final TableSnapshot table;
    private final PageQuery question;
    private final String text;
    /** All that a row has and people read. */
    private final List<ColumnSchema> columns;
    /** Where the text is looked for. */
    private final List<ColumnSchema> searched;
    private final int from;
    private final List<Row> shown;
    private boolean isLast = true;

    RowsPage(DatabaseSnapshot contents, TableSnapshot table, PageQuery question) {
        this.contents = contents;
        this.table = table;
        this.question = question;
        text = question.get("find") == null ? "" : question.get("find");
        columns = Stream.concat(Stream.of(ColumnSchema.UUID), table.schema().columns().stream()).toList();
        List<ColumnSchema> named = columns.stream().filter(column -> column.name().equals(question.get("in"))).toList();
        searched = named.isEmpty() ? columns : named;
        String start = question.get("from");
        from = start != null && start.matches("\\d{1,9}") ? Integer.parseInt(start) : 0;
        shown = find();
    }

    /** The rows that hold the text as it is or as the peer's programs write it: there, a quotation mark in a string follows a backslash. */
    private List<Row> find() {
        String string = StringAtom.of(text).toString();
        String written = string.startsWith("\"") ? string.substring(1, string.length() - 1) : string;
        List<Row> found = new ArrayList<>();
        Datum[] misses = new Datum[searched.size()];
        int passed = 0;
        for (int page = 0; page < table.pageCount(); page++) {
            for (Row row : table.page(page)) {
                if (row == null || !text.isEmpty() && !holds(row, written, misses) || passed++ < from) {
                    continue;
                }
                if (found.size() == ROWS_SHOWN) {
                    isLast = false;
                    return found;
                }
                found.add(row);
            }
        }
        return found;
    }

    /** @param misses for each searched column, the last value that lacked the text. Most rows share it, so it need not be formatted again */
    private boolean holds(Row row, String written, Datum[] misses) {
        for (int i = 0; i < misses.length; i++) {
            Datum value = row.get(searched.get(i));
            if (value != misses[i]) {
                String formatted = value.toString();
                if (formatted.contains(text) || formatted.contains(written)) {
                    return true;
                }
                misses[i] = value;
            }
        }
        return false;
    }

    void write(Html to) {
        String database = contents.schema().name();
        String name = table.schema().name();
        List<ColumnSchema> chosen = choose();
        ContentPages.writePath(database, name, to);
        writeForm(database, chosen, to);
        to.add("<section id=\"rows\"><h2>%s <small>%s rows", name, NumberText.number(table.rowCount()));
        if (shown.isEmpty() && table.rowCount() > 0) {
            to.add(", none found");
        } else if (shown.size() < table.rowCount()) {
            to.add(", %s%s %s", from == 0 && isLast ? "" : from + 1 + " to ", from + shown.size(), text.isEmpty() ? "shown" : "found");
        }
        to.add("</small></h2><div class=\"wide\"><table class=\"cards\"><thead><tr><th data-column=\"_uuid\">_uuid");
        chosen.forEach(column -> to.add("<th data-column=\"%s\">%s", column.name(), column.name()));
        to.add("</thead><tbody>");
        ValueHtml values = new ValueHtml(database, new RowNames(contents, table.schema(), shown, LIMIT, to.memory()));
        for (Row row : shown) {
            to.add("<tr id=\"r%s\"><td class=\"id\" data-column=\"_uuid\"><a href=\"%s\" title=\"%s\">%s</a>", row.uuid(),
                    ValueHtml.address(database, name, "row", row.uuid().toString()), row.uuid(), RowNames.brief(row.uuid()));
            for (ColumnSchema column : chosen) {
                to.add("<td data-column=\"%s\">", column.name());
                values.writeFolded(column.type(), row.get(column), LIMIT, to);
            }
        }
        to.add("</tbody></table></div>");
        writeTurns(to);
        to.add("</section>");
    }

    /** The columns that were chosen, otherwise those that hold something in the rows shown; names come first, and maps, which are long, last. */
    private List<ColumnSchema> choose() {
        List<String> wanted = question.parameters().getOrDefault("column", List.of());
        return table.schema().columns().stream().filter(column -> wanted.isEmpty() ? isUsed(column) : wanted.contains(column.name()))
                .sorted(Comparator.comparing(column -> RowLabels.COLUMNS.contains(column.name()) ? 0 : column.type().isMap() ? 2 : 1)).toList();
    }

    private boolean isUsed(ColumnSchema column) {
        return shown.stream().anyMatch(row -> !ValueHtml.isBlank(column.type(), row.get(column)));
    }

    private void writeForm(String database, List<ColumnSchema> chosen, Html to) {
        to.add("<form id=\"search\" action=\"/rows\"><input type=\"hidden\" name=\"db\" value=\"%s\"><input type=\"hidden\" name=\"table\" value=\"%s\">"
                + "<input type=\"search\" name=\"find\" placeholder=\"search rows\" aria-label=\"search rows\" value=\"%s\">"
                + "<select name=\"in\" aria-label=\"where\"><option value=\"\">in any column", database, table.schema().name(), text);
        for (ColumnSchema column : columns) {
            to.add(searched.equals(List.of(column)) ? "<option value=\"%s\" selected>in %s" : "<option value=\"%s\">in %s", column.name(), column.name());
        }
        to.add("</select><details id=\"columns\"><summary>columns</summary><div>");
        for (ColumnSchema column : table.schema().columns()) {
            to.add("<label><input type=\"checkbox\" name=\"column\" value=\"%s\"", column.name()).add(chosen.contains(column) ? " checked> " : "> ")
                    .text(column.name()).add("</label> ");
        }
        to.add("<button>show</button></div></details></form>");
    }

    private void writeTurns(Html to) {
        if (from > 0 || !isLast) {
            to.add("<p class=\"turns\">");
            writeTurn(from > 0, Math.max(0, from - ROWS_SHOWN), "← before", to);
            writeTurn(!isLast, from + ROWS_SHOWN, "more →", to);
            to.add("</p>");
        }
    }

    /** A link to other rows of those that were asked for. */
    private void writeTurn(boolean isThere, int start, String word, Html to) {
        if (isThere) {
            StringBuilder address = new StringBuilder("/rows?from=").append(start);
            question.parameters().forEach((name, values) -> {
                if (!name.equals("from") && !name.equals("part")) {
                    values.forEach(value -> address.append('&').append(ValueHtml.encoded(name)).append('=').append(ValueHtml.encoded(value)));
                }
            });
            to.add("<a href=\"%s\">%s</a> ", address, word);
        }
    }
}
