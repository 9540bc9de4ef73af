package dev.understudy.store.record;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.List;

/**
 * The columns of a cluster's database that are ephemeral although its schema does not say so: Open vSwitch's servers refuse a cluster whose schema does. They
 * are in records like others, and emptied when the whole cluster was down. A record names them in a "_comment", {@code {"ephemeral":"TABLE.COLUMN ..."}},
 * that precedes the one with text, as that of {@link PositionText} does.
 *
 * @param names each "TABLE.COLUMN"
 */
public record EphemeralColumns(List<String> names) {
    public static final EphemeralColumns NONE = new EphemeralColumns(List.of());

    private static final String MEMBER = "ephemeral";

    /** Those that a schema calls so. */
    public static EphemeralColumns of(DatabaseSchema schema) {
        List<String> names = new ArrayList<>();
        for (TableSchema table : schema.tables()) {
            table.columns().stream().filter(ColumnSchema::isEphemeral).forEach(column -> names.add(table.name() + "." + column.name()));
        }
        return new EphemeralColumns(names);
    }

    /** Those of them that another schema has, too. */
    public EphemeralColumns in(DatabaseSchema schema) {
        return new EphemeralColumns(names.stream().filter(name -> column(schema, name) != null).toList());
    }

    private static TableSchema table(DatabaseSchema schema, String name) {
        return schema.table(name.substring(0, Math.max(name.indexOf('.'), 0)));
    }

    private static ColumnSchema column(DatabaseSchema schema, String name) {
        TableSchema table = table(schema, name);
        return table == null ? null : table.column(name.substring(name.indexOf('.') + 1));
    }

    /** Gives them their default values in all rows. */
    public void empty(Database database, Transaction transaction) {
        for (String name : names) {
            TableSchema table = table(database.schema(), name);
            ColumnSchema column = column(database.schema(), name);
            List<Row> filled = new ArrayList<>();
            database.forEachRow(table, row -> {
                if (!row.isDefault(column)) {
                    filled.add(row);
                }
            });
            for (Row row : filled) {
                Datum[] columns = new Datum[row.columnCount()];
                columns[column.index()] = column.defaultDatum();
                transaction.modify(table, row.uuid(), columns);
            }
        }
    }

    /** Writes the members of a record that name them, if there are any. */
    public void write(JsonWriter record) {
        if (!names.isEmpty()) {
            record.name(RecordMember.COMMENT.word()).beginObject().name(MEMBER).value(String.join(" ", names)).endObject();
        }
    }

    /** Reads any value, and returns the columns that it names, or null. */
    static EphemeralColumns read(JsonReader reader) {
        if (reader.peek() != JsonToken.OBJECT) {
            reader.skipValue();
            return null;
        }
        EphemeralColumns columns = null;
        reader.beginObject();
        while (reader.nextMember()) {
            if (reader.name().equals(MEMBER) && reader.peek() == JsonToken.STRING) {
                columns = new EphemeralColumns(List.of(reader.readString().split(" ")));
            } else {
                reader.skipValue();
            }
        }
        return columns;
    }
}
