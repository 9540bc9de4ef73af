package dev.understudy.data.engine;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.data.value.UuidAtom;
import java.util.IdentityHashMap;

/**
 * The contents that a server keeps serving while it loads others in their place. Each new row shares what is unchanged with the old row, also under another
 * schema, and the rest is charged to a reservation. When that is refused, the owner drops the old contents, and the load continues alone.
 *
 * <p>Used by the loading thread. Only the owner and this object may refer to the old contents, or dropping them frees nothing.
 */
public final class Predecessor {
    /** For a load that replaces nothing, and is not charged. */
    public static final Predecessor NONE = new Predecessor();

    private static final int CHARGE_STEP_BYTES = 32 << 10;
    /** What an old row takes in the index that finds it. */
    private static final int INDEX_BYTES = 20;
    /** What the {@link RowChange} of a row takes in its list. */
    private static final int CHANGE_BYTES = 28;

    private final Reservation reservation;
    private final Runnable drop;
    private final Footprint footprint;
    /** By the schema of the new table. */
    private final IdentityHashMap<TableSchema, OldTable> tables = new IdentityHashMap<>();
    private DatabaseSnapshot old;
    private long unchargedBytes;
    private volatile boolean isDropped;

    private Predecessor() {
        this.reservation = null;
        this.drop = null;
        this.footprint = null;
    }

    /**
     * @param reservation the caller closes it when the new contents are served or abandoned
     * @param drop stops serving the old contents, and returns when the owner has let go of them. It runs at most once, on the loading thread, and never for
     *     contents without rows. An exception from it ends the load
     */
    public Predecessor(DatabaseSnapshot old, Reservation reservation, Runnable drop) {
        this.old = old.rowCount() == 0 ? null : old;
        this.reservation = reservation;
        this.drop = drop;
        this.footprint = new Footprint();
    }

    /** Whether the owner was told to drop the old contents. Thread-safe. */
    public boolean isDropped() {
        return isDropped;
    }

    /** Returns a row with the same contents, to be stored in place of one that was just read. */
    Row share(TableSchema table, Row row) {
        if (this == NONE) {
            return row;
        }
        Row shared = shareUncharged(table, row);
        // No frame of this thread refers to the old contents here, where they may be dropped.
        charge(Footprint.slotBytes(table));
        return shared;
    }

    private Row shareUncharged(TableSchema table, Row row) {
        OldTable candidates = old == null ? null : oldTable(table);
        Row before = candidates == null ? null : candidates.find(row);
        Row shared = before == null ? row : DatabaseReplacement.share(before, row);
        if (before == null) {
            unchargedBytes += CHANGE_BYTES + footprint.measure(row);
        } else if (shared != before) {
            unchargedBytes += CHANGE_BYTES + difference(before, shared).addedBytes() + (candidates.hasSameColumns ? 0 : shared.commonBytes(before));
        } else if (!candidates.hasSameColumns) {
            unchargedBytes += row.ownBytes();
        }
        return shared;
    }

    /**
     * Charges a row that a transaction has just written to the new contents.
     *
     * @param before its earlier version there, or null. That may be shared, and then stays in memory
     */
    public void charge(Database database, TableSchema table, UuidAtom uuid, Row before) {
        if (this != NONE) {
            Row after = database.row(table, uuid);
            charge(before == null ? footprint.measure(table, after) : difference(before, after).addedBytes());
        }
    }

    private static DatumVersions.Difference difference(Row before, Row after) {
        DatumVersions.Difference difference = new DatumVersions.Difference();
        Footprint.add(difference, before, after);
        return difference;
    }

    /** Once the old contents are gone, a refusal changes nothing: the server needs the new ones, as it does at its start. */
    private void charge(long bytes) {
        unchargedBytes += bytes;
        if (unchargedBytes < CHARGE_STEP_BYTES) {
            return;
        }
        if (!reservation.tryGrow(unchargedBytes) && old != null) {
            old = null;
            tables.clear();
            isDropped = true;
            drop.run();
        }
        unchargedBytes = 0;
    }

    /** Null if there is no old table of that name. */
    private OldTable oldTable(TableSchema table) {
        OldTable known = tables.get(table);
        TableSchema namesake = known != null ? null : old.schema().table(table.name());
        if (namesake == null) {
            return known;
        }
        OldTable indexed = new OldTable(old.tables().get(namesake.index()), table);
        unchargedBytes += (long) indexed.rows.rowCount() * INDEX_BYTES;
        tables.put(table, indexed);
        return indexed;
    }

    /** The old rows of one table, seen through the columns of the new table. */
    private static final class OldTable {
        private final TableSnapshot rows;
        private final TableSchema next;
        private final SlotIndex byUuid = new SlotIndex();
        /** For each new column the index of the old one of the same name, or -1. */
        private final int[] namesakes;
        private final boolean[] hasSameType;
        private final boolean hasSameColumns;

        OldTable(TableSnapshot rows, TableSchema next) {
            this.rows = rows;
            this.next = next;
            this.namesakes = new int[next.columns().size()];
            this.hasSameType = new boolean[namesakes.length];
            boolean isSame = namesakes.length == rows.schema().columns().size();
            for (ColumnSchema column : next.columns()) {
                ColumnSchema namesake = rows.schema().column(column.name());
                namesakes[column.index()] = namesake == null ? -1 : namesake.index();
                hasSameType[column.index()] = namesake != null && namesake.type().equals(column.type());
                isSame &= hasSameType[column.index()] && namesake.index() == column.index();
            }
            this.hasSameColumns = isSame;
            for (int slot = 0; slot < rows.pageCount() << Table.PAGE_BITS; slot++) {
                if (row(slot) != null) {
                    byUuid.add(row(slot).uuidHash(), slot);
                }
            }
        }

        private Row row(int slot) {
            return rows.page(slot >>> Table.PAGE_BITS)[slot & Table.PAGE_SIZE_ROWS - 1];
        }

        /** The old version of a new row, with the columns of the new table; or null. */
        Row find(Row row) {
            int slot = byUuid.find(row.uuidHash(), candidate -> row(candidate).isVersionOf(row));
            return slot < 0 ? null : hasSameColumns ? row(slot) : rearranged(row(slot), row);
        }

        private Row rearranged(Row found, Row row) {
            Datum[] columns = new Datum[namesakes.length];
            for (int i = 0; i < columns.length; i++) {
                boolean isKept = hasSameType[i] || namesakes[i] >= 0 && row.holds(i, found.get(namesakes[i]));
                columns[i] = isKept ? null : next.columns().get(i).defaultDatum();
            }
            return found.rearranged(row.versionLow(), columns, namesakes);
        }
    }
}
