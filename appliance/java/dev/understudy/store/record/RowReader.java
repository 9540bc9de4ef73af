package dev.understudy.store.record;

import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;

/** Reads the rows of a record: objects of column names and values. Used by one thread. */
public final class RowReader {
    private final Datum[][] defaults;
    private final Interner interner;
    private JsonReader reader;
    private DatumReader datums;

    public RowReader(DatabaseSchema schema, Interner interner) {
        this.interner = interner;
        this.defaults = new Datum[schema.tables().size()][];
        for (TableSchema table : schema.tables()) {
            defaults[table.index()] = table.columns().stream().map(ColumnSchema::defaultDatum).toArray(Datum[]::new);
        }
    }

    /** Reads from this text from now on. */
    public void use(JsonReader newReader) {
        if (reader != newReader) {
            reader = newReader;
            datums = new DatumReader(newReader, null, interner);
        }
    }

    /** The UUID that is the name of the member last entered. */
    UuidAtom uuid() {
        UuidAtom uuid = UuidAtom.parse(reader.text(), reader.spanStart(), reader.spanEnd());
        if (uuid == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "\"" + reader.name() + "\" is not a valid UUID");
        }
        return uuid;
    }

    /** Reads a row that the record inserts: its values, and defaults where it gives none. */
    public Datum[] readNew(TableSchema table) {
        Datum[] columns = defaults[table.index()].clone();
        int start = beginRow();
        while (reader.nextMember()) {
            ColumnSchema column = column(table, start);
            columns[column.index()] = datums.read(column.type());
        }
        return columns;
    }

    /**
     * Reads what a record changes in a row, into its contents. Whether the record says that it holds differences or not, the value of a column that still has
     * its default is the new value: so the peer's reader has it.
     *
     * @param differences whether other values are differences to those of the row, rather than new values
     */
    public Datum[] readChanged(TableSchema table, Datum[] columns, boolean differences) {
        return readChanged(table, null, columns, differences);
    }

    /** The same for a row that is not unpacked. Returns the values for {@link Row#with}. */
    Datum[] readChanged(TableSchema table, Row row, boolean differences) {
        return readChanged(table, row, new Datum[table.columns().size()], differences);
    }

    private Datum[] readChanged(TableSchema table, Row row, Datum[] columns, boolean differences) {
        int start = beginRow();
        while (reader.nextMember()) {
            ColumnSchema column = column(table, start);
            ColumnType type = column.type();
            Datum before = !differences || !type.isComposite() ? null : columns[column.index()] != null ? columns[column.index()] : row.get(column);
            if (before != null && !before.equals(column.defaultDatum())) {
                Datum difference = datums.read(type.withLimits(0, ColumnType.UNLIMITED));
                columns[column.index()] = type.apply(before, difference);
                type.checkSize(columns[column.index()]);
            } else {
                columns[column.index()] = datums.read(type);
            }
        }
        return columns;
    }

    private int beginRow() {
        int start = reader.position();
        if (reader.peek() != JsonToken.OBJECT) {
            throw OvsdbException.syntax(reader, start, "row must be JSON object");
        }
        reader.beginObject();
        return start;
    }

    private ColumnSchema column(TableSchema table, int start) {
        ColumnSchema column = reader.nameIn(table.columnsByName());
        if (column == null || column.index() < 0) {
            throw OvsdbException.about(ErrorTag.UNKNOWN_COLUMN, reader, start, "No column " + reader.name() + " in table " + table.name() + ".");
        }
        return column;
    }
}
