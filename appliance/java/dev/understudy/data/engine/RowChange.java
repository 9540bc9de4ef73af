package dev.understudy.data.engine;

import dev.understudy.data.value.UuidAtom;

/** What happened to one row: inserted when {@code before} is null, deleted when {@code after} is null, else modified. Never are both null. Thread-safe. */
public final class RowChange {
    /** The last bit shows that the others are computed. */
    private static final int CACHED_COLUMNS = Integer.SIZE - 1;

    private final Row before;
    private final Row after;
    /** A bit for each of the first columns, because several readers of a commit ask for them. Zero until computed; threads may race for it. */
    private int changedColumns;

    public RowChange(Row before, Row after) {
        if (before == null && after == null) {
            throw new IllegalArgumentException("a row change needs an old or a new row");
        }
        this.before = before;
        this.after = after;
    }

    public Row before() {
        return before;
    }

    public Row after() {
        return after;
    }

    /** Whether a modified row {@link Row#differsIn differs} in a column. */
    public boolean changes(int columnIndex) {
        if (columnIndex >= CACHED_COLUMNS) {
            return after.differsIn(columnIndex, before);
        }
        int bits = changedColumns;
        return ((bits != 0 ? bits : compare()) >>> columnIndex & 1) != 0;
    }

    private int compare() {
        int bits = 1 << CACHED_COLUMNS;
        for (int i = after.nextDifference(before, 0); i >= 0 && i < CACHED_COLUMNS; i = after.nextDifference(before, i + 1)) {
            bits |= 1 << i;
        }
        changedColumns = bits;
        return bits;
    }

    public RowChange inverse() {
        return new RowChange(/* before= */ after, /* after= */ before);
    }

    public UuidAtom uuid() {
        return after != null ? after.uuid() : before.uuid();
    }

    public boolean isInsert() {
        return before == null;
    }

    public boolean isDelete() {
        return after == null;
    }

    public boolean isModify() {
        return before != null && after != null;
    }
}
