package dev.understudy.data.engine;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import java.util.List;

/** The result of one "select": rows, which are immutable, until they are written. */
final class SelectResult {
    private final List<Row> rows;
    private final List<ColumnSchema> columns;
    /** Finds rows that say the same as one before; null when there can be none. */
    private final DistinctRows distinct;
    private boolean begun;
    private int next;

    SelectResult(List<Row> rows, List<ColumnSchema> columns) {
        this.rows = rows;
        this.columns = columns;
        this.distinct = columns.contains(ColumnSchema.UUID) || rows.size() <= 1 ? null : new DistinctRows(rows, columns);
    }

    /** The list of rows, their slots, and the table of distinct ones. */
    long heldBytes() {
        return (long) rows.size() * Integer.BYTES * (distinct == null ? 3 : 6);
    }

    /** Begins the result or goes on with it, until it is complete or the text has a length; returns whether it is complete. */
    boolean write(JsonWriter results, int untilBytes) {
        if (!begun) {
            results.beginObject().name("rows").beginArray();
            begun = true;
        }
        while (next < rows.size()) {
            if (results.length() >= untilBytes) {
                return false;
            }
            int index = next++;
            if (distinct == null || distinct.add(index)) {
                write(results, rows.get(index));
            }
        }
        results.endArray().endObject();
        return true;
    }

    private void write(JsonWriter results, Row row) {
        results.beginObject();
        for (ColumnSchema column : columns) {
            row.write(results, column, false);
        }
        results.endObject();
    }
}
