package dev.understudy.store.archive;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads archived rows under the schema that they were written under; {@link RowConverter} brings them under another. Used by one thread. */
public final class RowParser {
    private static final int INTERNED_VALUES = 1 << 12;
    /** As a member name, with its quotes and the colon. */
    private static final int UUID_BYTES = 39;

    private final DatabaseSchema schema;
    private final Interner interner = new Interner(INTERNED_VALUES);
    /** By table and column index. The types are without their size limits, which a delta need not keep. */
    private final List<ColumnType[]> types;
    private final List<Datum[]> defaults;

    public RowParser(DatabaseSchema schema) {
        this.schema = schema;
        types = schema.tables().stream()
                .map(table -> table.columns().stream().map(column -> column.type().withLimits(0, ColumnType.UNLIMITED)).toArray(ColumnType[]::new)).toList();
        defaults = schema.tables().stream().map(table -> table.columns().stream().map(ColumnSchema::defaultDatum).toArray(Datum[]::new)).toList();
    }

    public DatabaseSchema schema() {
        return schema;
    }

    void forEachDelta(JsonReader reader, Predicate<RowKey> isWanted, Consumer<RowDelta> consumer) {
        forEachRow(reader, isWanted, row -> consumer.accept(delta(row.table(), row.uuid(), reader)));
    }

    /** Measures the values without parsing them. */
    void forEachSize(JsonReader reader, Predicate<RowKey> isWanted, Consumer<RowSize> consumer) {
        forEachRow(reader, isWanted, row -> {
            reader.beginArray();
            int oldBytes = skipElement(reader);
            int newBytes = skipElement(reader);
            if (reader.nextElement() || oldBytes + newBytes == 0) {
                throw invalid(row.table());
            }
            consumer.accept(new RowSize(row.table(), newBytes == 0 ? oldBytes + UUID_BYTES : oldBytes, oldBytes == 0 ? newBytes + UUID_BYTES : newBytes));
        });
    }

    /** Returns its length, or 0 for null. */
    private static int skipElement(JsonReader reader) {
        reader.nextElement();
        boolean isNull = reader.peek() == JsonToken.NULL;
        int start = reader.position();
        reader.skipValue();
        return isNull ? 0 : reader.position() - start;
    }

    private static JsonException invalid(TableSchema table) {
        return new JsonException("a row of " + table.name() + " has an invalid UUID or change");
    }

    /** @param change must read the next value */
    private void forEachRow(JsonReader reader, Predicate<RowKey> isWanted, Consumer<RowKey> change) {
        reader.beginObject();
        while (reader.nextMember()) {
            TableSchema table = reader.nameIn(schema.tablesByName());
            if (table == null) {
                reader.skipValue();
                continue;
            }
            reader.beginObject();
            while (reader.nextMember()) {
                UuidAtom uuid = UuidAtom.parse(reader.text(), reader.spanStart(), reader.spanEnd());
                if (uuid == null) {
                    throw invalid(table);
                }
                RowKey row = new RowKey(table, uuid);
                if (isWanted.test(row)) {
                    change.accept(row);
                } else {
                    reader.skipValue();
                }
            }
        }
    }

    private RowDelta delta(TableSchema table, UuidAtom uuid, JsonReader reader) {
        reader.beginArray();
        reader.nextElement();
        Datum[] removed = values(table, reader);
        reader.nextElement();
        Datum[] added = values(table, reader);
        reader.nextElement();
        if (!isDelta(removed, added)) {
            throw invalid(table);
        }
        return new RowDelta(table, uuid, added == null ? complete(table, removed) : removed, removed == null ? complete(table, added) : added);
    }

    /** The two halves of a modification name the same columns. */
    private static boolean isDelta(Datum[] removed, Datum[] added) {
        if (removed == null || added == null) {
            return removed != null || added != null;
        }
        for (int i = 0; i < removed.length; i++) {
            if ((removed[i] == null) != (added[i] == null)) {
                return false;
            }
        }
        return true;
    }

    /** Reads an object that holds the values other than defaults. */
    Datum[] row(TableSchema table, JsonReader reader) {
        Datum[] values = values(table, reader);
        if (values == null) {
            throw new JsonException("a row of " + table.name() + " is null");
        }
        return complete(table, values);
    }

    private Datum[] complete(TableSchema table, Datum[] values) {
        Datum[] ofTable = defaults.get(table.index());
        Arrays.setAll(values, i -> values[i] == null ? ofTable[i] : values[i]);
        return values;
    }

    private Datum[] values(TableSchema table, JsonReader reader) {
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
            return null;
        }
        Datum[] values = new Datum[table.columns().size()];
        DatumReader datums = new DatumReader(reader, null, interner);
        reader.beginObject();
        while (reader.nextMember()) {
            ColumnSchema column = reader.nameIn(table.columnsByName());
            if (column == null) {
                reader.skipValue();
            } else {
                values[column.index()] = datums.read(types.get(table.index())[column.index()]);
            }
        }
        return values;
    }
}
