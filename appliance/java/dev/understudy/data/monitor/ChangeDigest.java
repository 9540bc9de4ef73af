package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.monitor.Commit.Touched;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * What a history must know of a transaction's changes, found out by going through them once. Any thread may do that, so that the writer need not when they are
 * many. Immutable.
 */
public final class ChangeDigest {
    /** What a row change takes beside its columns: two rows, their arrays and the change itself, in bytes. */
    private static final int ROW_CHANGE_BYTES = 160;
    /** What the parts of a set or map take that two versions of it do not share although nothing in them changed, in bytes. */
    private static final int CHUNK_OVERHEAD_BYTES = 768;

    /** Clients of Open vSwitch's Python library need a row before those that refer to it. */
    private static final Comparator<Touched> BY_REFERENCES = Comparator.comparingInt(one -> one.changes().table().referenceRank());

    private final Touched[] touched;
    private long sizeBytes;
    private long atomCount;
    private EphemeralTag tag;

    private ChangeDigest(Changes changes) {
        List<TableChanges> tables = changes.tables();
        touched = new Touched[tables.size()];
        for (int i = 0; i < touched.length; i++) {
            touched[i] = touched(tables.get(i));
        }
        if (touched.length > 1) {
            Arrays.sort(touched, BY_REFERENCES);
        }
    }

    public static ChangeDigest of(Changes changes) {
        return new ChangeDigest(changes);
    }

    private Touched touched(TableChanges table) {
        boolean membership = false;
        long columns = 0;
        List<RowChange> rows = table.rows();
        for (int r = 0; r < rows.size(); r++) {
            RowChange row = rows.get(r);
            sizeBytes += ROW_CHANGE_BYTES;
            if (!table.table().ephemeralColumns().isEmpty()) {
                tag = EphemeralTag.after(tag, table.table(), row);
            }
            if (row.isModify()) {
                for (int c = 0; c < row.after().columnCount(); c++) {
                    if (row.after().differsIn(c, row.before())) {
                        columns |= Commit.bit(c);
                        addChange(row.before().get(c), row.after().get(c));
                    }
                }
                columns |= Commit.bit(ColumnSchema.VERSION_INDEX);
            } else {
                membership = true;
                Row whole = row.isInsert() ? row.after() : row.before();
                sizeBytes += whole.footprintBytes();
                atomCount += whole.atomCount();
            }
        }
        return new Touched(table, membership, columns);
    }

    /** Counts two versions of a column; takes a time that follows their difference. */
    private void addChange(Datum before, Datum after) {
        if (before instanceof AtomSet && after instanceof AtomSet) {
            sizeBytes += CHUNK_OVERHEAD_BYTES;
            AtomSet.forEachDifference(before, after, new Differences());
        } else if (before instanceof AtomMap one && after instanceof AtomMap other) {
            AtomMap difference = one.differenceTo(other);
            sizeBytes += CHUNK_OVERHEAD_BYTES + difference.footprintBytes();
            atomCount += difference.atomCount();
        } else {
            sizeBytes += before.footprintBytes() + after.footprintBytes();
            atomCount += before.atomCount() + after.atomCount();
        }
    }

    private final class Differences implements AtomSet.DifferenceVisitor {
        @Override
        public void onlyInFirst(Atom atom) {
            add(atom);
        }

        @Override
        public void onlyInSecond(Atom atom) {
            add(atom);
        }

        private void add(Atom atom) {
            sizeBytes += 4 + atom.footprintBytes();
            atomCount++;
        }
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
        return atomCount;
    }

    /** An estimate of the heap that the changes keep in use, in bytes. */
    long sizeBytes() {
        return sizeBytes;
    }
}
