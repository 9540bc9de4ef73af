package dev.understudy.data.engine;

import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes to rows that take effect together or not at all. Rows are changed in place, so later steps see earlier ones; what they were is
 * kept, so that {@link #abort} can put it back. Constraints on more than one row are checked by {@link #commit} (RFC 7047 section 4.1.3, 5.2).
 * A database has at most one transaction at a time.
 */
public final class Transaction {
    private final Database database;
    /** The tables that were touched, in the order in which they were. */
    private final List<TableEdits> touched = new ArrayList<>(4);
    private final ReferenceIntegrity references;
    private final Effort effort;
    private long allowedRows = Long.MAX_VALUE;
    /** Whether versions of rows come back that were there before, rather than new ones. */
    private boolean restoring;

    /** The touched rows of one table. */
    static final class TableEdits {
        final Table table;
        final List<RowEdit> rows = new ArrayList<>(4);
        private Map<UuidAtom, RowEdit> deleted;

        TableEdits(Table table) {
            this.table = table;
        }

        RowEdit find(int slot) {
            int number = table.editNumber(slot);
            return number == 0 ? null : rows.get(number - 1);
        }

        /** The row with a UUID that was there when the transaction began and that it deleted, or null. */
        RowEdit findDeleted(UuidAtom uuid) {
            return deleted == null ? null : deleted.get(uuid);
        }

        private void addDeleted(RowEdit edit) {
            if (edit.before != null) {
                if (deleted == null) {
                    deleted = new HashMap<>();
                }
                deleted.put(edit.before.uuid(), edit);
            }
        }

        void add(RowEdit edit) {
            rows.add(edit);
            table.setEditNumber(edit.slot, rows.size());
        }
    }

    public Transaction(Database database) {
        this(database, new Effort(Long.MAX_VALUE));
    }

    Transaction(Database database, Effort effort) {
        this.effort = effort;
        this.database = database;
        this.references = new ReferenceIntegrity(this);
    }

    Database database() {
        return database;
    }

    /** Limits how many more rows may change, also by the commit. Beyond that, {@link EffortExceeded} is thrown, and the transaction must be aborted. */
    void allowRows(long count) {
        allowedRows = count;
    }

    Effort effort() {
        return effort;
    }

    List<TableEdits> touched() {
        return touched;
    }

    /** What was touched in a table, or null. */
    TableEdits edits(int tableIndex) {
        int place = database.table(tableIndex).editsPlace();
        return place < touched.size() && touched.get(place).table.index() == tableIndex ? touched.get(place) : null;
    }

    private TableEdits edits(Table table) {
        TableEdits edits = edits(table.index());
        if (edits == null) {
            edits = new TableEdits(table);
            table.setEditsPlace(touched.size());
            touched.add(edits);
        }
        return edits;
    }

    private RowEdit edit(Table table, int slot) {
        TableEdits edits = edits(table);
        RowEdit edit = edits.find(slot);
        if (edit == null) {
            if (--allowedRows < 0) {
                throw new EffortExceeded();
            }
            edit = new RowEdit(table, slot, table.row(slot));
            edits.add(edit);
        }
        return edit;
    }

    /**
     * Inserts a row.
     *
     * @param columns the contents by column index
     * @throws OvsdbException "duplicate uuid" when the table has a row with this UUID or had one when the transaction began
     */
    public void insert(TableSchema tableSchema, UuidAtom uuid, Datum[] columns) {
        Table table = database.table(tableSchema);
        if (!isUnused(table, uuid)) {
            throw new OvsdbException(ErrorTag.DUPLICATE_UUID, "row " + uuid + " is already in table " + tableSchema.name() + "; each row needs its own UUID");
        }
        insert(table, uuid, columns);
    }

    boolean isUnused(Table table, UuidAtom uuid) {
        TableEdits edits = edits(table.index());
        return table.slotOf(uuid) < 0 && (edits == null || edits.findDeleted(uuid) == null);
    }

    void insert(Table table, UuidAtom uuid, Datum[] columns) {
        insert(table, new Row(uuid, database.uuids().nextLow(), columns));
    }

    /** Inserts a row of another database with the same schema, without copying it. Its UUID must be unused. */
    public void insert(TableSchema tableSchema, Row row) {
        insert(database.table(tableSchema), row);
    }

    private void insert(Table table, Row row) {
        int slot = table.allocate();
        edits(table).add(new RowEdit(table, slot, null));
        table.put(slot, row);
    }

    /**
     * Gives a row other contents. It gets another version only when the transaction is committed.
     *
     * @param columns the contents by column index, or null for a column that stays
     * @throws OvsdbException "consistency violation" when there is no such row
     */
    public void modify(TableSchema tableSchema, UuidAtom uuid, Datum[] columns) {
        Table table = database.table(tableSchema);
        modify(table, existing(table, uuid), columns);
    }

    void modify(Table table, int slot, Datum[] columns) {
        RowEdit edit = edit(table, slot);
        Row now = edit.after();
        put(edit, now.with(columns).sharedWith(edit.before != null ? edit.before : now), columns);
        // The arrays of the new version may be larger than the allowance for a row.
        allowedRows -= edit.after().arrayBytes() / TransactRequest.CHANGED_ROW_BYTES;
    }

    /** As {@link #modify}, for a row that may change many times: it is compared with its old version only once, by the commit. */
    void revise(Table table, int slot, Datum[] columns) {
        RowEdit edit = edit(table, slot);
        edit.isUnshared = edit.before != null;
        put(edit, edit.after().with(columns), columns);
    }

    private void put(RowEdit edit, Row next, Datum[] columns) {
        Row now = edit.after();
        long steps = Effort.ROW_STEPS;
        for (int i = 0; i < columns.length; i++) {
            steps += columns[i] == null ? 0 : Math.abs(columns[i].size() - now.size(i));
        }
        effort.spend(steps);
        edit.table.put(edit.slot, next);
    }

    /** Makes the revised rows share what they have in common with their old versions. The checks of a commit rely on that. */
    private void shareRevised() {
        for (int t = 0; t < touched.size(); t++) {
            TableEdits edits = touched.get(t);
            for (int r = 0; r < edits.rows.size(); r++) {
                RowEdit edit = edits.rows.get(r);
                Row after = edit.isUnshared ? edit.after() : null;
                Row shared = after == null ? null : after.sharedWith(edit.before);
                if (shared != after) {
                    edit.table.put(edit.slot, shared);
                }
            }
        }
    }

    /** @throws OvsdbException "consistency violation" when there is no such row */
    public void delete(TableSchema tableSchema, UuidAtom uuid) {
        Table table = database.table(tableSchema);
        delete(table, existing(table, uuid));
    }

    void delete(Table table, int slot) {
        effort.spend((long) Effort.ROW_STEPS + table.row(slot).atomCount());
        RowEdit edit = edit(table, slot);
        table.put(slot, null);
        edits(table).addDeleted(edit);
    }

    private static int existing(Table table, UuidAtom uuid) {
        int slot = table.slotOf(uuid);
        if (slot < 0) {
            throw new OvsdbException(ErrorTag.CONSISTENCY_VIOLATION, "no row " + uuid + " in table " + table.schema().name());
        }
        return slot;
    }

    /** Puts a version of a row, or none (null), where another version or none is now. */
    void restore(TableSchema tableSchema, Row now, Row then) {
        restoring = true;
        Table table = database.table(tableSchema);
        if (now == null) {
            insert(table, then);
            return;
        }
        int slot = table.slotOf(now.uuid());
        if (slot < 0 || table.row(slot) != now) {
            throw new IllegalStateException("row " + now.uuid() + " of table " + table.schema().name() + " has changed unexpectedly");
        }
        RowEdit edit = edit(table, slot);
        table.put(slot, then);
        if (then == null) {
            edits(table).addDeleted(edit);
        }
    }

    /** Puts back everything. */
    public void abort() {
        references.undo();
        for (TableEdits edits : touched) {
            for (int i = edits.rows.size() - 1; i >= 0; i--) {
                RowEdit edit = edits.rows.get(i);
                edit.table.setEditNumber(edit.slot, 0);
                if (edit.after() != edit.before) {
                    edit.table.put(edit.slot, edit.before);
                }
                if (edit.before == null) {
                    edit.table.release(edit.slot);
                }
            }
        }
        touched.clear();
    }

    /**
     * Checks the constraints that are left, deletes rows that nothing refers to any more, removes weak references to missing rows, and
     * makes everything final. The order of the checks decides which of several errors is reported; it is the peer's.
     *
     * @return what changed; empty when nothing did
     * @throws OvsdbException when a constraint is violated; everything has then been put back
     */
    public Changes commit() {
        try {
            shareRevised();
            references.update();
            checkRowCounts();
            references.dropWeakToMissing();
            checkIndexes();
        } catch (OvsdbException e) {
            abort();
            throw e;
        }
        references.settle();
        return finish();
    }

    private void checkRowCounts() {
        for (int t = 0; t < touched.size(); t++) {
            TableEdits edits = touched.get(t);
            checkRowCount(edits.table.schema(), edits.table.rowCount());
        }
    }

    static void checkRowCount(TableSchema schema, int rowCount) {
        if (rowCount > schema.maxRows()) {
            throw new OvsdbException(ErrorTag.CONSTRAINT_VIOLATION, "transaction causes \"" + schema.name() + "\" table to contain "
                    + rowCount + " rows, greater than the schema-defined limit of " + schema.maxRows() + " row(s)");
        }
    }

    private void checkIndexes() {
        for (int t = 0; t < touched.size(); t++) {
            TableEdits edits = touched.get(t);
            Table table = edits.table;
            if (table.indexCount() == 0) {
                continue;
            }
            for (int r = 0; r < edits.rows.size(); r++) {
                RowEdit edit = edits.rows.get(r);
                Row after = edit.after();
                for (int i = 0; after != null && i < table.indexCount(); i++) {
                    if (edit.before == null || keyChanged(table, i, edit.before, after)) {
                        int other = table.findDuplicate(i, edit.slot);
                        if (other >= 0) {
                            throw UniqueViolation.of(edits, i, edit, other);
                        }
                    }
                }
            }
        }
    }

    private static boolean keyChanged(Table table, int index, Row before, Row after) {
        for (int column : table.indexColumns(index)) {
            if (after.differsIn(column, before)) {
                return true;
            }
        }
        return false;
    }

    private Changes finish() {
        TableChanges[] changes = new TableChanges[touched.size()];
        int changedTables = 0;
        long atoms = 0;
        for (int t = 0; t < touched.size(); t++) {
            TableEdits edits = touched.get(t);
            RowChange[] rows = new RowChange[edits.rows.size()];
            int changedRows = 0;
            for (int r = 0; r < edits.rows.size(); r++) {
                RowEdit edit = edits.rows.get(r);
                Row after = edit.after();
                edit.table.setEditNumber(edit.slot, 0);
                if (edit.before != null && after != null && after.sameContents(edit.before)) {
                    edit.table.put(edit.slot, edit.before);
                } else if (edit.before != null || after != null) {
                    if (edit.before != null && after != null && !restoring) {
                        after = after.withVersion(database.uuids().nextLow());
                        edit.table.put(edit.slot, after);
                    }
                    rows[changedRows++] = new RowChange(edit.before, after);
                    atoms += (after == null ? 0 : after.atomCount()) - (edit.before == null ? 0 : edit.before.atomCount());
                }
                if (after == null) {
                    edit.table.release(edit.slot);
                }
            }
            if (changedRows > 0) {
                database.noteChanged(edits.table.schema());
                changes[changedTables++] = new TableChanges(edits.table.schema(), listOf(rows, changedRows));
            }
        }
        database.addAtoms(atoms);
        return changedTables == 0 ? Changes.NONE : new Changes(listOf(changes, changedTables));
    }

    private static <T> List<T> listOf(T[] array, int count) {
        return List.of(count == array.length ? array : Arrays.copyOf(array, count));
    }
}
