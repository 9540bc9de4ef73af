package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;

/**
 * Makes the transaction ids of a server depend on its ephemeral columns, which no other server and no later start knows. A client that monitors such columns
 * gets tagged ids. Another server can then tell that the client's values are not its own.
 *
 * @param salt random, and different after each change of an ephemeral column
 * @param isOpaque whether a set or map has held something that {@link EphemeralRefresh} cannot overwrite. Then no other server may recognize the id
 */
record EphemeralTag(int salt, boolean isOpaque) {
    /** The tag after a transaction. Null stands for ephemeral columns that have never been written. */
    static EphemeralTag after(EphemeralTag before, EphemeralTag ofTransaction) {
        return ofTransaction == null ? before : before != null && before.isOpaque ? new EphemeralTag(ofTransaction.salt, true) : ofTransaction;
    }

    /** Adds the change of a row to the tag of its transaction so far. */
    static EphemeralTag after(EphemeralTag before, TableSchema table, RowChange change) {
        EphemeralTag tag = before;
        Row row = change.after();
        for (ColumnSchema column : table.ephemeralColumns()) {
            if (change.isInsert() ? !row.isDefault(column) : change.isModify() && row.differsIn(column.index(), change.before())) {
                tag = after(tag, new EphemeralTag((int) row.versionLow() | 1, !EphemeralRefresh.canOverwrite(column, row.get(column))));
            }
        }
        return tag;
    }

    UuidAtom apply(UuidAtom id) {
        long mask = Integer.toUnsignedLong(salt);
        return isOpaque ? UuidAtom.of(id.high() ^ mask, id.low()) : UuidAtom.of(id.high(), id.low() ^ (mask << Integer.SIZE | mask));
    }

    /** The 96 bits of an id that a tag leaves as they are, unless it is opaque. */
    static UuidAtom invariant(UuidAtom id) {
        return UuidAtom.of(id.high(), Long.hashCode(id.low()));
    }
}
