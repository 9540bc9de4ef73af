package dev.understudy.store.archive;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Brings archived rows under a later schema, as the conversions since then have done with the database. A value may have more or fewer elements than its new
 * type allows, because a delta need not keep those limits. Used by one thread.
 */
public final class RowConverter {
    private static final int INTERNED_VALUES = 1 << 12;

    private final Archive archive;
    private final RowParser target;
    private final Interner interner = new Interner(INTERNED_VALUES);
    /** By segment. */
    private final Map<Integer, RowParser> sources = new HashMap<>();
    private final Map<NewColumn, Datum> initialValues = new HashMap<>();

    /** A column of the target that the schema of a segment lacks. */
    private record NewColumn(int segment, TableSchema table, ColumnSchema column) {}

    public RowConverter(Archive archive, RowParser target) {
        this.archive = archive;
        this.target = target;
    }

    /** Reads the rows of a segment under their own schema, which defines the values that they omit. */
    RowParser source(int segment) {
        return sources.computeIfAbsent(segment, _ -> archive.parser(segment).schema().equals(target.schema()) ? target : archive.parser(segment));
    }

    /** Without the tables and columns that the target lacks. */
    public Stream<RowDelta> rows(ArchivedTransaction transaction) {
        int segment = transaction.after().segment();
        return transaction.rows(source(segment), row -> target.schema().table(row.table().name()) != null).map(row -> {
            boolean isWhole = row.isInsert() || row.isDelete();
            return new RowDelta(target.schema().table(row.table().name()), row.uuid(), values(segment, row.table(), row.removed(), isWhole),
                    values(segment, row.table(), row.added(), isWhole));
        });
    }

    /**
     * @param values may be null
     * @param isWhole false for one half of a modification
     */
    Datum[] values(int segment, TableSchema from, Datum[] values, boolean isWhole) {
        TableSchema table = target.schema().table(from.name());
        if (values == null || table == from) {
            return values;
        }
        Datum[] converted = new Datum[table.columns().size()];
        for (ColumnSchema column : table.columns()) {
            ColumnSchema old = from.column(column.name());
            converted[column.index()] = old != null ? convert(values[old.index()], old, table, column)
                    : isWhole ? initialValues.computeIfAbsent(new NewColumn(segment, table, column), this::initialValue) : null;
        }
        return converted;
    }

    /** The default of the schema that added the column. */
    private Datum initialValue(NewColumn added) {
        ColumnSchema first = null;
        for (int index = added.segment + 1; index < archive.segments().size(); index++) {
            Segment.Start start = archive.segments().get(index).start();
            if (start == Segment.Start.CONVERSION || start == Segment.Start.GAP) {
                DatabaseSchema schema = archive.parser(index).schema();
                TableSchema table = schema.table(added.table.name());
                ColumnSchema column = table == null ? null : table.column(added.column.name());
                first = first == null || column == null ? column : first;
                if (schema.equals(target.schema())) {
                    break;
                }
            }
        }
        return first == null ? added.column.defaultDatum() : convert(first.defaultDatum(), first, added.table, added.column);
    }

    private Datum convert(Datum value, ColumnSchema old, TableSchema table, ColumnSchema column) {
        if (value == null || old.type().equals(column.type())) {
            return value;
        }
        JsonWriter text = new JsonWriter();
        DatumWriter.write(text, value);
        try {
            return new DatumReader(new JsonReader(text.toByteArray()), null, interner).read(column.type().withLimits(0, ColumnType.UNLIMITED));
        } catch (OvsdbException e) {
            throw misfit(table, column);
        }
    }

    /** The error for an archived value that a later schema does not allow. */
    public static ArchiveException misfit(TableSchema table, ColumnSchema column) {
        return new ArchiveException("the type of " + table.name() + "." + column.name() + " has changed, and does not allow a value that it had then"
                + "; \"understudy restore --output\" writes the old rows under their own schema");
    }
}
