package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.value.Datum;
import java.nio.charset.StandardCharsets;

/** Writes what is told about the rows of one watched table, each as a member whose name is the row's UUID. Immutable; any thread may use it. */
record RowWriter(WatchedTable watched, UpdateFormat format) {
    private static final byte[] NEW = member("new");
    private static final byte[] OLD = member("old");
    private static final byte[] INITIAL = member("initial");
    private static final byte[] INSERT = member("insert");
    private static final byte[] MODIFY = member("modify");
    private static final byte[] DELETE = "{\"delete\":null}".getBytes(StandardCharsets.US_ASCII);

    private static byte[] member(String name) {
        return JsonWriter.encodeName(name);
    }

    /** Writes a row that is there from the start, has come into sight, or has left it. */
    void write(JsonWriter writer, MonitorSelect kind, Row row) {
        if (kind == MonitorSelect.DELETE) {
            writeDelete(writer, row);
        } else {
            writeWhole(writer, row, kind, kind == MonitorSelect.INITIAL ? INITIAL : INSERT);
        }
    }

    /**
     * Writes what happened to a row.
     *
     * @param before the row if the monitor saw it, else null
     * @param after the row if the monitor sees it now, else null
     */
    void writeChange(JsonWriter writer, Row before, Row after) {
        if (before == null) {
            if (after != null && watched.tells(MonitorSelect.INSERT)) {
                writeWhole(writer, after, MonitorSelect.INSERT, INSERT);
            }
        } else if (after == null) {
            if (watched.tells(MonitorSelect.DELETE)) {
                writeDelete(writer, before);
            }
        } else if (watched.tells(MonitorSelect.MODIFY) && before != after) {
            writeModify(writer, before, after);
        }
    }

    private void writeWhole(JsonWriter writer, Row row, MonitorSelect select, byte[] name) {
        writer.uuidName(row.uuidHigh(), row.uuidLow()).put('{');
        switch (format) {
            case OLD_AND_NEW -> {
                writer.name(NEW);
                writeColumns(writer, row, select);
            }
            case DIFFERENCES, EXACT_DIFFERENCES -> {
                writer.name(name).put('{');
                for (ColumnSchema column : watched.columns(select)) {
                    if (!row.isDefault(column)) {
                        row.write(writer, column, isExact());
                    }
                }
                writer.endObject();
            }
        }
        writer.endObject();
    }

    private void writeColumns(JsonWriter writer, Row row, MonitorSelect select) {
        writer.put('{');
        for (ColumnSchema column : watched.columns(select)) {
            row.write(writer, column, isExact());
        }
        writer.endObject();
    }

    private void writeDelete(JsonWriter writer, Row row) {
        writer.uuidName(row.uuidHigh(), row.uuidLow());
        switch (format) {
            case OLD_AND_NEW -> {
                writer.put('{').name(OLD);
                writeColumns(writer, row, MonitorSelect.DELETE);
                writer.endObject();
            }
            case DIFFERENCES, EXACT_DIFFERENCES -> writer.raw(DELETE);
        }
    }

    private void writeModify(JsonWriter writer, Row before, Row after) {
        int start = writer.length();
        writer.uuidName(after.uuidHigh(), after.uuidLow()).put('{');
        writer.name(format != UpdateFormat.OLD_AND_NEW ? MODIFY : OLD).put('{');
        boolean changed = false;
        for (ColumnSchema column : watched.columns(MonitorSelect.MODIFY)) {
            if (Commit.differ(column, before, after)) {
                changed |= writeDifference(writer, column, before, after);
            }
        }
        if (!changed) {
            writer.truncate(start);
            return;
        }
        writer.endObject();
        if (format == UpdateFormat.OLD_AND_NEW) {
            writer.name(NEW);
            writeColumns(writer, after, MonitorSelect.MODIFY);
        }
        writer.endObject();
    }

    /** Writes how a column differs, unless it is a large one that became what it was: then it is another object with the same value. */
    private boolean writeDifference(JsonWriter writer, ColumnSchema column, Row before, Row after) {
        if (format != UpdateFormat.OLD_AND_NEW && column.type().isComposite()) {
            Datum difference = column.type().difference(before.get(column), after.get(column));
            if (!difference.isEmpty()) {
                DatumWriter.write(writer.name(column.encodedName()), difference, isExact());
            }
            return !difference.isEmpty();
        } else if (column.type().isComposite() && before.holds(column, after.get(column))) {
            return false;
        }
        (format != UpdateFormat.OLD_AND_NEW ? after : before).write(writer, column, isExact());
        return true;
    }

    private boolean isExact() {
        return format == UpdateFormat.EXACT_DIFFERENCES;
    }
}
