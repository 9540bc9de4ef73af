package dev.understudy.relay.replication;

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

/** Reads the rows that a source tells of (RFC 7047 section 4.1.6, and its form with differences). Used once, by one thread. */
final class UpdateReader {
    /** Takes what is read. */
    interface Target {
        /** The row as it is here, or null. */
        Row row(TableSchema table, UuidAtom uuid);

        void insert(TableSchema table, UuidAtom uuid, Datum[] columns);

        /** @param columns null for a column that stays */
        void modify(TableSchema table, UuidAtom uuid, Datum[] columns);

        void delete(TableSchema table, UuidAtom uuid);
    }

    private final TableUpdates updates;
    private final DatabaseSchema schema;
    private final Target target;
    private final JsonReader reader;
    private final DatumReader datums;
    private final Datum[][] defaults;

    UpdateReader(TableUpdates updates, DatabaseSchema schema, Interner interner, Target target) {
        this.updates = updates;
        this.schema = schema;
        this.target = target;
        this.reader = updates.reader();
        this.datums = new DatumReader(reader, null, interner);
        this.defaults = new Datum[schema.tables().size()][];
    }

    /**
     * Reads everything.
     *
     * @throws InconsistentException when a row is told to come that is here already, or to change or go that is not
     * @throws OvsdbException when something does not fit the schema
     * @throws dev.understudy.data.json.JsonException when the text is not of the form
     */
    void read() {
        reader.beginObject();
        while (reader.nextMember()) {
            TableSchema table = reader.nameIn(schema.tablesByName());
            if (table == null) {
                throw new OvsdbException(ErrorTag.UNKNOWN_TABLE, "update of table " + reader.name() + ", which the schema does not have");
            }
            reader.beginObject();
            while (reader.nextMember()) {
                readRow(table, uuid());
            }
        }
    }

    private UuidAtom uuid() {
        UuidAtom uuid = UuidAtom.parse(reader.text(), reader.spanStart(), reader.spanEnd());
        if (uuid == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of a row \"" + reader.name() + "\", which is not a valid UUID");
        }
        return uuid;
    }

    private void readRow(TableSchema table, UuidAtom uuid) {
        Row row = target.row(table, uuid);
        if (updates.differences()) {
            readDifference(table, uuid, row);
        } else {
            readOldAndNew(table, uuid, row);
        }
    }

    private void readDifference(TableSchema table, UuidAtom uuid, Row row) {
        reader.beginObject();
        if (!reader.nextMember()) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of row " + uuid + " without an operation");
        }
        switch (reader.name()) {
            case "initial", "insert" -> insert(table, uuid, row);
            case "modify" -> {
                mustBeHere(table, uuid, row, true);
                target.modify(table, uuid, readColumns(table, new Datum[row.columnCount()], row));
            }
            case "delete" -> {
                reader.skipValue();
                mustBeHere(table, uuid, row, true);
                target.delete(table, uuid);
            }
            default -> throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of row " + uuid + " with unknown operation " + reader.name());
        }
        if (reader.nextMember()) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of row " + uuid + " with more than one operation");
        }
    }

    private void readOldAndNew(TableSchema table, UuidAtom uuid, Row row) {
        boolean old = false;
        Datum[] columns = null;
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "old" -> {
                    old = true;
                    reader.skipValue();
                }
                case "new" -> columns = readColumns(table, defaults(table), null);
                default -> throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of row " + uuid + " with unknown member " + reader.name());
            }
        }
        mustBeHere(table, uuid, row, old);
        if (!old && columns == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "update of row " + uuid + " with neither old nor new contents");
        } else if (!old) {
            target.insert(table, uuid, columns);
        } else if (columns == null) {
            target.delete(table, uuid);
        } else {
            target.modify(table, uuid, columns);
        }
    }

    private void insert(TableSchema table, UuidAtom uuid, Row row) {
        mustBeHere(table, uuid, row, false);
        target.insert(table, uuid, readColumns(table, defaults(table), null));
    }

    private static void mustBeHere(TableSchema table, UuidAtom uuid, Row row, boolean here) {
        if (here != (row != null)) {
            throw new InconsistentException("row " + uuid + " of table " + table.name() + (here ? " is missing locally" : " already exists locally"));
        }
    }

    private Datum[] defaults(TableSchema table) {
        Datum[] known = defaults[table.index()];
        if (known == null) {
            known = table.columns().stream().map(ColumnSchema::defaultDatum).toArray(Datum[]::new);
            defaults[table.index()] = known;
        }
        return known.clone();
    }

    /** @param before the row to whose sets and maps the values are differences, or null if they are whole */
    private Datum[] readColumns(TableSchema table, Datum[] columns, Row before) {
        if (reader.peek() != JsonToken.OBJECT) {
            throw OvsdbException.syntax(reader, reader.position(), "<row> must be JSON object");
        }
        reader.beginObject();
        while (reader.nextMember()) {
            ColumnSchema column = reader.nameIn(table.columnsByName());
            if (column == null) {
                throw new OvsdbException(ErrorTag.UNKNOWN_COLUMN, "update of column " + reader.name() + ", which table " + table.name() + " does not have");
            } else if (column.index() < 0) {
                reader.skipValue();
            } else if (before == null || !column.type().isComposite()) {
                columns[column.index()] = datums.read(column.type());
            } else {
                columns[column.index()] = readDifference(column.type(), columns[column.index()] != null ? columns[column.index()] : before.get(column));
            }
        }
        return columns;
    }

    private Datum readDifference(ColumnType type, Datum before) {
        Datum after = type.apply(before, datums.read(type.withLimits(0, ColumnType.UNLIMITED)));
        type.checkSize(after);
        return after;
    }
}
