package dev.understudy.data.engine;

import dev.understudy.data.schema.ColumnSchema;
import java.util.Arrays;
import java.util.List;

/** A set of rows that differ in some columns: a table of their places in a list, so that a million of them take 8 MB. */
final class DistinctRows {
    private static final int EMPTY = -1;

    private final List<Row> rows;
    private final List<ColumnSchema> columns;
    private final int[] places;

    /** @param rows those that may be added */
    DistinctRows(List<Row> rows, List<ColumnSchema> columns) {
        this.rows = rows;
        this.columns = columns;
        this.places = new int[Integer.highestOneBit(Math.min(rows.size(), 1 << 29)) << 2];
        Arrays.fill(places, EMPTY);
    }

    /** Adds the row at a place in the list; returns false when one with the same contents is there. */
    boolean add(int place) {
        Row row = rows.get(place);
        int mask = places.length - 1;
        int at = hash(row) & mask;
        while (places[at] != EMPTY) {
            if (isSame(rows.get(places[at]), row)) {
                return false;
            }
            at = at + 1 & mask;
        }
        places[at] = place;
        return true;
    }

    private int hash(Row row) {
        int hash = 1;
        for (ColumnSchema column : columns) {
            hash = 31 * hash + (column.index() < 0 ? row.get(column).hashCode() : row.hash(column.index()));
        }
        hash *= 0x9e3779b9;
        return hash ^ hash >>> 16;
    }

    private boolean isSame(Row a, Row b) {
        for (ColumnSchema column : columns) {
            if (!a.isEqualIn(column, b)) {
                return false;
            }
        }
        return true;
    }
}
