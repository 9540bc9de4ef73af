package dev.understudy.store.archive;

import java.util.Set;

/**
 * A slice of a database, in an order that goes table by table, and by a hash of the UUID within each.
 *
 * @param to the first position after it
 */
record RowRange(long from, long to) {
    static final RowRange ALL = new RowRange(0, Long.MAX_VALUE);
    private static final int HASH_BITS = 40;

    private static long position(RowKey row) {
        return (long) row.table().index() << HASH_BITS | RowHash.mix(RowHash.mix(row.uuid().high()) ^ row.uuid().low()) >>> Long.SIZE - HASH_BITS;
    }

    boolean isEmpty() {
        return from == to;
    }

    boolean contains(RowKey row) {
        long position = position(row);
        return position >= from && position < to;
    }

    /** All rows after this range. */
    RowRange following() {
        return new RowRange(to, ALL.to);
    }

    /** The start of this range that has three quarters of some of its rows, and at least one. */
    RowRange withoutLastQuarter(Set<RowKey> rows) {
        long[] positions = rows.stream().mapToLong(RowRange::position).sorted().toArray();
        return new RowRange(from, Math.max(positions[positions.length * 3 / 4], positions[0] + 1));
    }
}
