package dev.understudy.data.engine;

import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.data.value.Interner;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Measures the heap that rows take. The results are upper bounds, because values may be shared in ways that are not seen here. */
public final class Footprint {
    /** What a table needs for each row, and again for each of its indexes. */
    private static final int SLOT_BYTES = 24;
    /** The row's place in a page, and in two arrays that grow by half. */
    private static final int PLACE_BYTES = 16;
    /** A row's UUID and the header of the array of its values. */
    private static final int UNPACKED_ROW_BYTES = 48;
    private static final int RECENT_VALUES = 1 << 14;

    private final Datum[] recent = new Datum[RECENT_VALUES];
    private final Object[] recentArrays = new Object[RECENT_VALUES];
    private final Consumer<Atom> atomCounter = this::discountIfRecent;
    private final Consumer<Datum> objectCounter = this::countObject;
    private long bytes;

    public Footprint() {}

    /** The size of a database, in which a value that many rows share counts once. Reads every row. */
    public static long of(DatabaseSnapshot snapshot) {
        return of(snapshot, () -> false);
    }

    /** The same, but it returns early with too small a result once that is no longer needed. */
    public static long of(DatabaseSnapshot snapshot, BooleanSupplier isCanceled) {
        Footprint footprint = new Footprint();
        for (TableSnapshot table : snapshot.tables()) {
            footprint.bytes += table.rowCount() * slotBytes(table.schema());
            for (int page = 0; page < table.pageCount() && !isCanceled.getAsBoolean(); page++) {
                for (Row row : table.page(page)) {
                    if (row != null) {
                        footprint.count(row);
                    }
                }
            }
        }
        return footprint.bytes;
    }

    /** What a table needs for each row, beside the row. */
    static long slotBytes(TableSchema table) {
        return PLACE_BYTES + (1L + table.indexes().size()) * SLOT_BYTES;
    }

    /** The size of one more row, without the values that it shares with those measured before. */
    long measure(Row row) {
        long before = bytes;
        count(row);
        return bytes - before;
    }

    /** The same, with what its table needs for it. */
    public long measure(TableSchema table, Row row) {
        return slotBytes(table) + measure(row);
    }

    private void count(Row row) {
        bytes += row.ownBytes();
        row.forEachObject(objectCounter);
        if (row.otherReferences() instanceof Datum[] array) {
            int place = System.identityHashCode(array) & RECENT_VALUES - 1;
            bytes -= recentArrays[place] == array ? PackedValues.heapBytes(array) : 0;
            recentArrays[place] = array;
        }
    }

    private void countObject(Datum datum) {
        if (datum instanceof Atom atom) {
            bytes += isRecent(atom) ? 0 : atom.footprintBytes();
        } else if (datum instanceof AtomSet || !isRecent(datum)) {
            bytes += datum.footprintBytes();
            datum.forEachAtom(atomCounter);
        }
    }

    private void discountIfRecent(Atom atom) {
        bytes -= isRecent(atom) ? atom.footprintBytes() : 0;
    }

    /** Rows may share a large value too, but not after a restart, or on another server. */
    private boolean isRecent(Datum datum) {
        if (datum.footprintBytes() > Interner.DATUM_LIMIT_BYTES) {
            return false;
        }
        int hash = datum.hashCode();
        int place = (hash ^ hash >>> 16) & RECENT_VALUES - 1;
        boolean isRecent = recent[place] == datum;
        recent[place] = datum;
        return isRecent;
    }

    /** Adds the difference between two versions of a row, either of which may be null. */
    public static void add(DatumVersions.Difference difference, Row before, Row after) {
        if (before == null) {
            difference.add(0, after.footprintBytes(), after.atomCount());
        } else if (after == null) {
            difference.add(before.footprintBytes(), 0, before.atomCount());
        } else {
            addModification(difference, before, after);
        }
    }

    private static void addModification(DatumVersions.Difference difference, Row before, Row after) {
        long commonBytes = after.commonBytes(before);
        long addedBytes = after.ownBytes() - commonBytes;
        // The first version with a base adds an array without adding data, which the next scan counts.
        long removedBytes = commonBytes > 0 && before.base() == null ? addedBytes : before.ownBytes() - commonBytes;
        DatumVersions.Difference unpacked = new DatumVersions.Difference();
        for (int i = after.nextDifference(before, 0); i >= 0; i = after.nextDifference(before, i + 1)) {
            if (before.object(i) != null && after.object(i) != null) {
                difference.add(before.get(i), after.get(i));
            } else {
                unpacked.add(before.get(i), after.get(i));
                removedBytes += before.objectBytes(i);
                addedBytes += after.objectBytes(i);
            }
        }
        // A value that only takes another form adds no data, so a full database accepts the write. Counted on both sides, it hastens the next scan.
        difference.add(unpacked.addedBytes() > unpacked.removedBytes() ? removedBytes : Math.max(addedBytes, removedBytes), addedBytes, unpacked.atomCount());
    }

    /** The memory that {@link Row#copyColumns} allocates. */
    public static long ofCopy(Row row) {
        long bytes = (long) Integer.BYTES * row.columnCount();
        for (int i = row.columnCount() - 1; i >= 0; i--) {
            bytes += row.get(i).footprintBytes() - row.objectBytes(i);
        }
        return bytes;
    }

    /**
     * The objects that a new version has for elements which were packed before, as when a set outgrows the packed form. The text of the change does not
     * show them.
     *
     * @param columns null for a column that stays
     */
    public static long ofUnpackedElements(Row before, Row after, Datum[] columns) {
        long bytes = 0;
        for (int i = 0; i < columns.length; i++) {
            long grownBytes = columns[i] == null || before.size(i) < 2 ? 0 : after.objectBytes(i) - before.objectBytes(i);
            bytes += grownBytes <= 0 ? 0 : Math.min(grownBytes, before.get(i).footprintBytes() - before.objectBytes(i));
        }
        return bytes;
    }

    /** What rows with a base gain in objects. A long string that replaces one in the base adds no data, but it does take more memory. */
    public static long ofObjectsBesideBases(Changes changes) {
        long bytes = 0;
        for (TableChanges table : changes.tables()) {
            for (RowChange row : table.rows()) {
                for (int i = 0; row.isModify() && row.after().base() != null && i < row.after().columnCount(); i++) {
                    bytes += row.changes(i) ? row.after().objectBytes(i) - row.before().objectBytes(i) : 0;
                }
            }
        }
        return bytes;
    }

    /** What the values that a transaction removes would take as objects. Unlike their packed size, that limits the length of their text. */
    public static long ofRemovedValues(Changes changes) {
        DatumVersions.Difference difference = new DatumVersions.Difference();
        for (int t = 0; t < changes.tables().size(); t++) {
            List<RowChange> rows = changes.tables().get(t).rows();
            for (int r = 0; r < rows.size(); r++) {
                if (!rows.get(r).isInsert()) {
                    addUnpacked(difference, rows.get(r));
                }
            }
        }
        return difference.removedBytes();
    }

    private static void addUnpacked(DatumVersions.Difference difference, RowChange row) {
        int count = row.before().columnCount();
        difference.add(UNPACKED_ROW_BYTES + (long) Integer.BYTES * count, 0, 0);
        for (int i = 0; i < count; i++) {
            if (row.isDelete()) {
                difference.add(row.before().get(i).footprintBytes(), 0, 0);
            } else if (row.changes(i)) {
                difference.add(row.before().get(i), row.after().get(i));
            }
        }
    }

    /** The memory that the earlier versions of changed rows take. */
    public static long retainedBy(Collection<RowChange> rows) {
        DatumVersions.Difference difference = new DatumVersions.Difference();
        for (RowChange row : rows) {
            if (row.before() != null) {
                add(difference, row.before(), row.after());
            }
        }
        return difference.removedBytes();
    }

    public static long retainedBy(Changes changes) {
        long bytes = 0;
        for (int t = 0; t < changes.tables().size(); t++) {
            bytes += retainedBy(changes.tables().get(t).rows());
        }
        return bytes;
    }

    /** The memory that one snapshot of a table uses and another does not. Reads only the pages that differ. */
    public static long onlyIn(TableSnapshot one, TableSnapshot other) {
        DatumVersions.Difference difference = new DatumVersions.Difference();
        for (int page = 0; page < one.pageCount() && one.pages() != other.pages(); page++) {
            Row[] rows = one.page(page);
            Row[] others = page < other.pageCount() ? other.page(page) : null;
            for (int i = 0; rows != others && i < rows.length; i++) {
                Row counterpart = others == null ? null : others[i];
                difference.add(Integer.BYTES, 0, 0);
                if (rows[i] != null && rows[i] != counterpart) {
                    add(difference, rows[i], counterpart != null && counterpart.isVersionOf(rows[i]) ? counterpart : null);
                }
            }
        }
        return difference.removedBytes();
    }
}
