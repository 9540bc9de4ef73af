package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.List;

/** One row: all that its columns hold, and the rows that refer to it. */
final class RowPage {
    private static final ValueHtml.Limit LIMIT = new ValueHtml.Limit(1_000, 64 << 10);
    /** Of each column that refers to the row. */
    private static final int REFERRERS_SHOWN = 50;

    private final DatabaseSnapshot contents;
    private final TableSchema schema;
    private final Row row;

    RowPage(DatabaseSnapshot contents, TableSchema schema, Row row) {
        this.contents = contents;
        this.schema = schema;
        this.row = row;
    }

    void write(Html to) {
        String database = contents.schema().name();
        ContentPages.writePath(database, schema.name(), to);
        to.add("<section id=\"row\"><h2>%s <small>%s</small></h2><table class=\"row\"><tbody><tr id=\"c-_uuid\"><th>_uuid<td class=\"id\">%s",
                RowNames.of(schema, row), schema.name(), row.uuid());
        ValueHtml values = new ValueHtml(database, new RowNames(contents, schema, List.of(row), LIMIT, to.memory()));
        List<String> empty = new ArrayList<>();
        for (ColumnSchema column : schema.columns()) {
            if (ValueHtml.isBlank(column.type(), row.get(column))) {
                empty.add(column.name());
            } else {
                to.add("<tr id=\"c-%s\"><th>%s<td>", column.name(), column.name());
                values.write(column.type(), row.get(column), LIMIT, to);
            }
        }
        to.add("</tbody></table>").add(empty.isEmpty() ? "" : "<p class=\"soft\">empty: ").text(String.join(", ", empty)).add("</section>");
        writeReferrers(to);
    }

    private void writeReferrers(Html to) {
        Html referrers = new Html(to.memory());
        for (TableSnapshot table : contents.tables()) {
            for (ColumnSchema column : table.schema().columns()) {
                if (refers(column.type().key()) || column.type().isMap() && refers(column.type().value())) {
                    writeReferrers(table, column, referrers);
                }
            }
        }
        if (!referrers.isEmpty()) {
            to.add("<section id=\"referrers\"><h2>Referred to by</h2><table class=\"row\"><tbody>").add(referrers).add("</tbody></table></section>");
        }
    }

    private boolean refers(BaseType type) {
        return type.reference() != null && type.reference().table().equals(schema.name());
    }

    private void writeReferrers(TableSnapshot table, ColumnSchema column, Html to) {
        List<Row> referrers = new ArrayList<>();
        int[] count = {0};
        table.forEach(other -> {
            if (holds(other.get(column), row.uuid()) && ++count[0] <= REFERRERS_SHOWN) {
                referrers.add(other);
            }
        });
        if (referrers.isEmpty()) {
            return;
        }
        String database = contents.schema().name();
        String name = table.schema().name();
        to.add("<tr id=\"by-%s-%s\"><th>%s<br>%s<td>", name, column.name(), name, column.name());
        referrers.forEach(other ->
                to.add("<span><a href=\"%s\" title=\"%s\">%s</a></span> ", ValueHtml.address(database, name, "row", other.uuid().toString()), other.uuid(),
                        RowNames.of(table.schema(), other)));
        if (count[0] > REFERRERS_SHOWN) {
            to.add("<span><a href=\"%s\">all %s</a></span>", ValueHtml.address(database, name, "in", column.name(), "find", row.uuid().toString()),
                    NumberText.number(count[0]));
        }
    }

    private static boolean holds(Datum value, UuidAtom uuid) {
        if (value instanceof AtomMap map) {
            for (int i = 0; i < map.size(); i++) {
                if (map.key(i).equals(uuid) || map.value(i).equals(uuid)) {
                    return true;
                }
            }
            return false;
        }
        return AtomSet.contains(value, uuid);
    }
}
