package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.NameTable;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Reads the rows of one table from the result of its select. */
final class SelectedRows {
    private static final int INTERNER_CAPACITY = 1 << 14;

    private final TableSchema schema;
    private final List<ColumnSchema> columns;
    private final NameTable<Integer> indexes;
    private final Interner interner = new Interner(INTERNER_CAPACITY);

    SelectedRows(TableSchema schema, List<ColumnSchema> columns) {
        this.schema = schema;
        this.columns = columns;
        this.indexes = indexesByName(columns);
    }

    static NameTable<Integer> indexesByName(List<ColumnSchema> columns) {
        Map<String, Integer> byName = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            byName.put(columns.get(i).name(), i);
        }
        return new NameTable<>(byName);
    }

    /** Writes a select operation for all rows of a table. */
    static void writeSelect(JsonWriter params, TableSchema table, List<ColumnSchema> columns) {
        params.beginObject().name("op").value("select").name("table").value(table.name()).name("where").beginArray().endArray();
        params.name("columns").beginArray();
        columns.forEach(column -> params.value(column.name()));
        params.endArray().endObject();
    }

    /**
     * Reads the results of several selects, each an element of the array that comes next.
     *
     * @param each reads the result of the select with an index from 0
     */
    static void read(JsonStream results, int expected, IntConsumer each) {
        if (results.peek() != JsonToken.ARRAY) {
            throw new FatalException("reply is not array of " + expected + " elements: " + ServerRequests.text(results.value()));
        }
        results.beginArray();
        int count = 0;
        while (results.nextElement()) {
            if (count == expected) {
                throw new FatalException("the server could not complete the query: " + ServerRequests.text(results.value())
                        + "; check the server's log, then retry");
            }
            each.accept(count++);
        }
        if (count < expected) {
            throw new FatalException("the server's reply has only " + count + " of the " + expected + " requested tables; check the server's log, then retry");
        }
    }

    /** Reads the result of one select, row by row, each with the columns in the order in which they were given. */
    void read(JsonStream result, Consumer<Datum[]> each) {
        JsonWriter others = new JsonWriter();
        if (result.peek() != JsonToken.OBJECT) {
            throw notRows(result.value());
        }
        boolean found = false;
        others.beginObject();
        result.beginObject();
        while (result.nextMember()) {
            if (result.name().equals("rows") && result.peek() == JsonToken.ARRAY) {
                readRows(result, each);
                found = true;
            } else {
                others.name(result.name());
                JsonReader value = result.value();
                int from = value.position();
                value.skipValue();
                others.raw(value.text(), from, value.position());
            }
        }
        others.endObject();
        if (!found) {
            throw notRows(new JsonReader(others.toByteArray()));
        }
    }

    private FatalException notRows(JsonReader result) {
        return new FatalException(schema.name() + " table reply is not an object with a \"rows\" member array: " + ServerRequests.text(result));
    }

    private void readRows(JsonStream rows, Consumer<Datum[]> each) {
        int number = 0;
        rows.beginArray();
        while (rows.nextElement()) {
            JsonReader row = rows.value();
            if (row.peek() != JsonToken.OBJECT) {
                throw new FatalException("row " + number + " in table " + schema.name() + " response is not a JSON object: " + ServerRequests.text(row));
            }
            each.accept(readRow(row, new DatumReader(row, null, interner), number++));
        }
    }

    private Datum[] readRow(JsonReader reader, DatumReader values, int number) {
        Datum[] row = new Datum[columns.size()];
        reader.beginObject();
        while (reader.nextMember()) {
            Integer index = reader.nameIn(indexes);
            if (index == null) {
                reader.skipValue();
            } else {
                row[index] = values.read(columns.get(index).type());
            }
        }
        for (int i = 0; i < row.length; i++) {
            if (row[i] == null) {
                throw new FatalException("row " + number + " in table " + schema.name() + " response lacks " + columns.get(i).name() + " column");
            }
        }
        return row;
    }
}
