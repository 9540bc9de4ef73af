package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.monitor.Commit.Touched;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.DatumVersions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * What a history must know of a transaction's changes, found out by going through them once. Any thread may do that, so that the writer need not when they are
 * many. Immutable.
 */
public final class ChangeDigest {
    /** What a row change takes beside its rows. */
    static final int ROW_CHANGE_BYTES = 24;

    /** Clients of Open vSwitch's Python library need a row before those that refer to it. */
    private static final Comparator<Touched> BY_REFERENCES = Comparator.comparingInt(one -> one.changes().table().referenceRank());

    private final Touched[] touched;
    private final TableVolume[] volumes;
    private final DatumVersions.Difference difference = new DatumVersions.Difference();
    private EphemeralTag tag;

    private ChangeDigest(Changes changes) {
        List<TableChanges> tables = changes.tables();
        touched = new Touched[tables.size()];
        volumes = new TableVolume[tables.size()];
        for (int i = 0; i < touched.length; i++) {
            digest(i, tables.get(i));
        }
        if (touched.length > 1) {
            Arrays.sort(touched, BY_REFERENCES);
        }
    }

    public static ChangeDigest of(Changes changes) {
        return new ChangeDigest(changes);
    }

    private void digest(int place, TableChanges table) {
        List<RowChange> rows = table.rows();
        difference.add((long) rows.size() * ROW_CHANGE_BYTES, (long) rows.size() * ROW_CHANGE_BYTES, 0);
        long addedBefore = difference.addedBytes();
        long removedBefore = difference.removedBytes();
        int inserted = 0;
        int deleted = 0;
        long columns = 0;
        for (int r = 0; r < rows.size(); r++) {
            RowChange row = rows.get(r);
            Footprint.add(difference, row.before(), row.after());
            if (!table.table().ephemeralColumns().isEmpty()) {
                tag = EphemeralTag.after(tag, table.table(), row);
            }
            if (row.isModify()) {
                for (int c = 0; c < row.after().columnCount(); c++) {
                    if (row.changes(c)) {
                        columns |= Commit.bit(c);
                    }
                }
                columns |= Commit.bit(ColumnSchema.VERSION_INDEX);
            } else if (row.isInsert()) {
                inserted++;
            } else {
                deleted++;
            }
        }
        touched[place] = new Touched(table, inserted + deleted > 0, columns);
        volumes[place] = new TableVolume(table.table(), 1, inserted, rows.size() - inserted - deleted, deleted, difference.addedBytes() - addedBefore,
                difference.removedBytes() - removedBefore);
    }

    /** One for each table that changed. The caller must not modify the array. */
    public TableVolume[] volumes() {
        return volumes;
    }

    Touched[] touched() {
        return touched;
    }

    /** Null if no ephemeral column was written. */
    EphemeralTag tag() {
        return tag;
    }

    /** How many atoms came or went. */
    long atomCount() {
        return difference.atomCount();
    }

    /** The heap that the changes keep in use beside the database. */
    long retainedBytes() {
        return difference.removedBytes();
    }

    /** By how much the changes make the database grow, if its rows share nothing. Negative if it shrinks. */
    public long growthBytes() {
        return difference.addedBytes() - difference.removedBytes();
    }
}
