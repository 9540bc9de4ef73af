package dev.understudy.store.storage;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.ExactDatumWriter;
import dev.understudy.store.record.RecordWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Two versions of one row; in contrast to a change of the database, nobody knows whether its constraints held.
 *
 * @param before its contents by column index, or null when there was no such row
 * @param after its contents by column index, or null when it was deleted
 */
public record RowDifference(TableSchema table, UuidAtom uuid, Datum[] before, Datum[] after) {
    /**
     * Writes one or two operations that lead from the first version to the second (RFC 7047 section 5.2). Of a set or map, they touch only the members that
     * came or went. An inserted row keeps its UUID.
     */
    public void writeOperations(JsonWriter writer) {
        if (after == null) {
            begin(writer, "delete", this);
            writer.endObject();
        } else if (before == null) {
            insert(writer, this);
        } else {
            change(writer, this);
        }
    }

    /**
     * Writes an operation that fails the transaction unless the values that {@link #writeOperations} touches are those of the first version.
     *
     * @param guarded the part of the first version that matters. A map may lack keys, and a column or the whole may be null
     */
    public void writeGuard(JsonWriter writer, Datum[] guarded) {
        if (guarded == null) {
            return;
        }
        writer.beginObject().name("op").value("wait").name("table").value(table.name()).name("timeout").value(0).name("where").beginArray();
        clause(writer, ColumnSchema.UUID, "==", uuid);
        for (ColumnSchema column : table.columns()) {
            Datum was = before[column.index()];
            Datum part = guarded[column.index()];
            if (column.isEphemeral() || part == null || after != null && was.equals(after[column.index()])) {
                continue;
            } else if (after == null || !isMutable(column.type())) {
                clause(writer, column, part.size() == was.size() ? "==" : "includes", part);
            } else {
                clause(writer, column, "includes", minus(was, after[column.index()]));
                clause(writer, column, "excludes", minus(after[column.index()], was));
            }
        }
        writer.endArray().name("columns").beginArray().value("_uuid").endArray().name("until").value("!=").name("rows").beginArray().endArray().endObject();
    }

    /** Writes one condition of a "where". */
    public static void clause(JsonWriter writer, ColumnSchema column, String function, Datum value) {
        ExactDatumWriter.write(writer.beginArray().value(column.name()).value(function), column.type(), value);
        writer.endArray();
    }

    private static Datum minus(Datum value, Datum other) {
        return value instanceof AtomMap map ? map.minusPairs((AtomMap) other) : AtomSet.minus(value, other);
    }

    private static void insert(JsonWriter writer, RowDifference row) {
        writer.beginObject().name("op").value("insert").name("table").value(row.table().name());
        writer.name("uuid").value(row.uuid().toString());
        RecordWriter.writeValues(writer.name("row"), row.table(), row.after());
        writer.endObject();
    }

    private static void begin(JsonWriter writer, String operation, RowDifference row) {
        writer.beginObject().name("op").value(operation).name("table").value(row.table().name());
        writer.name("where").beginArray().beginArray().value("_uuid").value("==");
        DatumWriter.write(writer, row.uuid());
        writer.endArray().endArray();
    }

    private static void change(JsonWriter writer, RowDifference row) {
        List<ColumnSchema> replaced = new ArrayList<>();
        List<ColumnSchema> mutated = new ArrayList<>();
        for (ColumnSchema column : row.table().columns()) {
            if (!column.isEphemeral() && !row.after()[column.index()].equals(row.before()[column.index()])) {
                (isMutable(column.type()) ? mutated : replaced).add(column);
            }
        }
        if (!replaced.isEmpty()) {
            begin(writer, "update", row);
            writer.name("row").beginObject();
            for (ColumnSchema column : replaced) {
                ExactDatumWriter.write(writer.name(column.name()), column.type(), row.after()[column.index()]);
            }
            writer.endObject().endObject();
        }
        if (!mutated.isEmpty()) {
            begin(writer, "mutate", row);
            writer.name("mutations").beginArray();
            for (ColumnSchema column : mutated) {
                mutate(writer, column, row.before()[column.index()], row.after()[column.index()]);
            }
            writer.endArray().endObject();
        }
    }

    /** Whether members may come and go one by one: between two steps there may be any number of them. */
    private static boolean isMutable(ColumnType type) {
        return type.min() == 0 && type.max() == ColumnType.UNLIMITED;
    }

    private static void mutate(JsonWriter writer, ColumnSchema column, Datum before, Datum after) {
        mutate(writer, column, "delete", column.type().isMap() ? otherKeys((AtomMap) before, (AtomMap) after) : minus(before, after));
        mutate(writer, column, "insert", minus(after, before));
    }

    private static void mutate(JsonWriter writer, ColumnSchema column, String mutator, Datum argument) {
        if (argument.size() > 0) {
            writer.beginArray().value(column.name()).value(mutator);
            ExactDatumWriter.write(writer, column.type(), argument);
            writer.endArray();
        }
    }

    /** The keys of a map that another one does not have with the same value. */
    private static Datum otherKeys(AtomMap map, AtomMap other) {
        Atom[] keys = new Atom[map.size()];
        int count = 0;
        for (int i = 0; i < map.size(); i++) {
            if (!map.value(i).equals(other.get(map.key(i)))) {
                keys[count++] = map.key(i);
            }
        }
        return AtomSet.ofSorted(keys, count);
    }
}
