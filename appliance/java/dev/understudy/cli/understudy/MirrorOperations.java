package dev.understudy.cli.understudy;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes the operations by which {@code mirror} changes its target. */
final class MirrorOperations {
    private MirrorOperations() {}

    /** Begins the parameters of a request. */
    static JsonWriter about(String database) {
        return new JsonWriter().beginArray().value(database);
    }

    static JsonWriter begin(String operation, TableSchema table, JsonWriter out) {
        return out.beginObject().name("op").value(operation).name("table").value(table.name());
    }

    static JsonWriter beginOnRow(String operation, TableSchema table, UuidAtom uuid, JsonWriter out) {
        DatumWriter.write(begin(operation, table, out).name("where").beginArray().beginArray().value("_uuid").value("=="), uuid);
        return out.endArray().endArray();
    }

    /** Begins a transaction that fails unless the database is empty. */
    static JsonWriter requireEmpty(DatabaseSchema schema) {
        JsonWriter out = about(schema.name());
        for (TableSchema table : schema.tables()) {
            begin("wait", table, out).name("where").beginArray().endArray().name("columns").beginArray().value("_uuid").endArray()
                    .name("timeout").value(0).name("until").value("==").name("rows").beginArray().endArray().endObject();
        }
        return out;
    }

    /** Begins the operation for a row that changes. Unless it is deleted, its columns follow, and then the end of two objects. */
    private static void beginChange(TableSchema table, UuidAtom uuid, boolean isNew, boolean isDeleted, JsonWriter out) {
        if (isDeleted) {
            beginOnRow("delete", table, uuid, out).endObject();
        } else {
            (isNew ? begin("insert", table, out).name("uuid").value(uuid.toString()) : beginOnRow("update", table, uuid, out)).name("row").beginObject();
        }
    }

    static void write(Changes changes, JsonWriter out) {
        for (TableChanges table : changes.tables()) {
            for (RowChange row : table.rows()) {
                beginChange(table.table(), row.uuid(), row.before() == null, row.after() == null, out);
                if (row.after() != null) {
                    for (ColumnSchema column : table.table().columns()) {
                        if (row.before() == null || column.isMutable() && row.after().differsIn(column.index(), row.before())) {
                            DatumWriter.write(out.name(column.name()), row.after().get(column));
                        }
                    }
                    out.endObject().endObject();
                }
            }
        }
    }

    /** The same for the &lt;table-updates&gt; of a plain monitor. */
    static void write(DatabaseSchema schema, JsonReader updates, JsonWriter out) {
        updates.beginObject();
        while (updates.nextMember()) {
            TableSchema table = schema.table(updates.name());
            updates.beginObject();
            while (updates.nextMember()) {
                UuidAtom uuid = UuidAtom.parse(updates.name());
                Map<String, byte[]> update = members(updates);
                beginChange(table, uuid, !update.containsKey("old"), !update.containsKey("new"), out);
                if (update.containsKey("new")) {
                    Map<String, byte[]> row = members(new JsonReader(update.get("new")));
                    if (update.containsKey("old")) {
                        row.keySet().retainAll(members(new JsonReader(update.get("old"))).keySet());
                    }
                    row.forEach((column, value) -> out.name(column).raw(value));
                    out.endObject().endObject();
                }
            }
        }
    }

    private static Map<String, byte[]> members(JsonReader object) {
        Map<String, byte[]> members = new LinkedHashMap<>();
        object.beginObject();
        while (object.nextMember()) {
            String name = object.name();
            int start = object.position();
            object.skipValue();
            members.put(name, Arrays.copyOfRange(object.text(), start, object.position()));
        }
        return members;
    }
}
