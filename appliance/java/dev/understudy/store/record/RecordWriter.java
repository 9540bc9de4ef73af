package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;

/** Writes the text of transactions and rows as they stand in a record. */
public final class RecordWriter {
    private static final byte[] DATE = JsonWriter.encodeName(RecordMember.DATE.word());
    private static final byte[] COMMENT = JsonWriter.encodeName(RecordMember.COMMENT.word());
    private static final byte[] IS_DIFF = JsonWriter.encodeName(RecordMember.IS_DIFF.word());

    private RecordWriter() {}

    /**
     * Writes the members of a record that are not tables.
     *
     * @param position what the record states, or null
     * @param comment may be empty
     */
    public static void writeMembers(JsonWriter writer, long dateMs, Position position, String comment, boolean differences) {
        writer.name(DATE).value(dateMs);
        if (position != null) {
            PositionText.write(writer.name(COMMENT), position);
        }
        if (!comment.isEmpty()) {
            writer.name(COMMENT).value(comment);
        }
        if (differences) {
            writer.name(IS_DIFF).value(true);
        }
    }

    /** Writes the members of a transaction's record that are not tables. */
    public static void writeMembers(JsonWriter writer, Provenance provenance, boolean differences) {
        if (!provenance.client().isEmpty()) {
            ClientText.write(writer.name(COMMENT), provenance);
        }
        writeMembers(writer, provenance.dateMs(), null, provenance.comment(), differences);
    }

    /**
     * Whether every difference that these changes make keeps the size limit of its column: the peer cannot read back one that does not, although it
     * writes it. Their record must then hold whole values.
     */
    public static boolean canBeDifferences(Changes changes) {
        for (int t = 0; t < changes.tables().size(); t++) {
            TableChanges table = changes.tables().get(t);
            for (int c = 0; c < table.table().columns().size(); c++) {
                ColumnSchema column = table.table().columns().get(c);
                if (column.type().isComposite() && column.type().max() != ColumnType.UNLIMITED && exceeds(table, column)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean exceeds(TableChanges table, ColumnSchema column) {
        for (int r = 0; r < table.rows().size(); r++) {
            RowChange row = table.rows().get(r);
            if (row.isModify() && row.changes(column.index())) {
                Datum before = row.before().get(column.index());
                if (column.type().difference(before, row.after().get(column.index())).size() > column.type().max()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Writes the tables that changed in what outlives the server. */
    public static void writeChanges(JsonWriter writer, Changes changes, boolean differences) {
        writeChanges(writer, changes, differences, false);
    }

    /** @param isInverse whether to write what takes the changes back */
    static void writeChanges(JsonWriter writer, Changes changes, boolean differences, boolean isInverse) {
        for (int t = 0; t < changes.tables().size(); t++) {
            TableChanges table = changes.tables().get(t);
            boolean open = false;
            for (int r = 0; r < table.rows().size(); r++) {
                RowChange row = table.rows().get(r);
                if (row.isModify() && !isPersistent(table.table(), row)) {
                    continue;
                }
                if (!open) {
                    writer.name(table.table().encodedName()).beginObject();
                    open = true;
                }
                writeChange(writer, table.table(), isInverse ? row.inverse() : row, differences);
            }
            if (open) {
                writer.endObject();
            }
        }
    }

    private static boolean isPersistent(TableSchema table, RowChange change) {
        for (ColumnSchema column : table.columns()) {
            if (!column.isEphemeral() && change.changes(column.index())) {
                return true;
            }
        }
        return false;
    }

    private static void writeChange(JsonWriter writer, TableSchema table, RowChange change, boolean differences) {
        Row row = change.isDelete() ? change.before() : change.after();
        writer.uuidName(row.uuidHigh(), row.uuidLow());
        if (change.isDelete()) {
            writer.nullValue();
            return;
        } else if (change.isInsert()) {
            writeValues(writer, table, row);
            return;
        }
        writer.beginObject();
        for (ColumnSchema column : table.columns()) {
            if (column.isEphemeral() || !change.changes(column.index())) {
                continue;
            }
            if (differences && column.type().isComposite() && !change.before().isDefault(column)) {
                DatumWriter.writeExact(writer.name(column.encodedName()), column.type().difference(change.before().get(column), row.get(column)));
            } else {
                row.write(writer, column, true);
            }
        }
        writer.endObject();
    }

    /** Writes a row as an insertion: its name, and the values that outlive the server and are not the default. */
    public static void writeRow(JsonWriter writer, TableSchema table, Row row) {
        writer.uuidName(row.uuidHigh(), row.uuidLow());
        writeValues(writer, table, row);
    }

    /** Writes the values of a row that outlive the server and are not the default. */
    public static void writeValues(JsonWriter writer, TableSchema table, Datum[] columns) {
        writer.beginObject();
        for (ColumnSchema column : table.columns()) {
            Datum datum = columns[column.index()];
            if (!column.isEphemeral() && !datum.equals(column.defaultDatum())) {
                ExactDatumWriter.write(writer.name(column.encodedName()), column.type(), datum);
            }
        }
        writer.endObject();
    }

    public static void writeValues(JsonWriter writer, TableSchema table, Row row) {
        writer.beginObject();
        for (int c = 0; c < table.columns().size(); c++) {
            ColumnSchema column = table.columns().get(c);
            if (!column.isEphemeral() && !row.isDefault(column)) {
                row.write(writer, column, true);
            }
        }
        writer.endObject();
    }
}
