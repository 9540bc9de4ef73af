package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowLabels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Rows as an operator names them: TABLE/NAME, TABLE/UUID or UUID. A name can look like a UUID, so such a text matches both.
 *
 * @param table null or "*" for any
 * @param label as in {@link RowLabels}, or a UUID; null for all rows of the table
 */
record RowPattern(String table, String label) {
    /** What a row takes in a search: its key in a set, and a clue. */
    static final int MATCH_BYTES = 200;

    static RowPattern parse(String text) {
        String[] parts = text.split("/", 2);
        if (parts.length == 2 ? parts[0].isEmpty() || parts[1].isEmpty() : UuidAtom.parse(text) == null) {
            throw new ArchiveException("'" + text + "' is not a row; write TABLE/NAME, TABLE/UUID or UUID");
        }
        return new RowPattern(parts.length == 2 ? parts[0] : null, parts[parts.length - 1]);
    }

    /** Null if the label is none. */
    UuidAtom uuid() {
        return UuidAtom.parse(label);
    }

    boolean isOfAnyTable() {
        return table == null || table.equals("*");
    }

    boolean covers(TableSchema schema) {
        return isOfAnyTable() || schema.name().equalsIgnoreCase(table);
    }

    /** Unless a table is named, this skips those without names, such as that of the logical flows. */
    private boolean isWorthReading(TableSchema schema) {
        return table == null ? schema.column("name") != null
                : isOfAnyTable() ? RowLabels.hasNameColumn(schema) || !schema.indexes().isEmpty() : covers(schema);
    }

    Set<RowKey> find(Contents contents, Reservation memory) {
        BiPredicate<RowKey, Datum[]> matcher = matcher();
        Set<RowKey> found = new HashSet<>();
        contents.forEachRow(this::isWorthReading, (schema, row) -> {
            RowKey key = new RowKey(schema, row.uuid());
            if (matcher.test(key, row.copyColumns())) {
                memory.grow(MATCH_BYTES);
                found.add(key);
            }
        });
        return found;
    }

    /** A test of single versions of rows, whose columns may be null. */
    BiPredicate<RowKey, Datum[]> matcher() {
        Map<TableSchema, RowLabels> labels = new HashMap<>();
        UuidAtom uuid = label == null ? null : uuid();
        return (row, columns) -> {
            if (columns == null || !covers(row.table())) {
                return covers(row.table()) && (label == null || row.uuid().equals(uuid));
            }
            List<String> all = new ArrayList<>();
            labels.computeIfAbsent(row.table(), RowLabels::new).forEachLabel(column -> columns[column], all::add);
            return label == null || row.uuid().equals(uuid) || all.contains(label);
        };
    }
}
