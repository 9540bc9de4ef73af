package dev.understudy.data.engine;

import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import java.util.ArrayList;
import java.util.List;

/**
 * Readies one database to take the place of another of the same schema, as if one transaction had changed the other. Rows that are alike in both become the
 * very rows of the other, with their versions, and of a row that differs the columns that do not: as after any transaction.
 */
public final class DatabaseReplacement {
    private final Table table;
    private final TableSnapshot before;
    private final List<RowChange> changes = new ArrayList<>();

    private DatabaseReplacement(TableSnapshot before, Table table) {
        this.table = table;
        this.before = before;
    }

    /**
     * Readies a database. Takes a time in proportion to both; any thread may call, as long as nobody else uses the new one.
     *
     * @param before what it will replace
     * @param after the new database, of the same {@link dev.understudy.data.schema.DatabaseSchema} object
     * @return what the replacement changes
     */
    public static Changes ready(DatabaseSnapshot before, Database after) {
        if (before.schema() != after.schema()) {
            throw new IllegalArgumentException("a database cannot be compared with one of another schema");
        }
        List<TableChanges> tables = new ArrayList<>();
        for (TableSnapshot rows : before.tables()) {
            TableSchema schema = rows.schema();
            List<RowChange> changes = new DatabaseReplacement(rows, after.table(schema)).run();
            if (!changes.isEmpty()) {
                tables.add(new TableChanges(schema, changes));
            }
        }
        return tables.isEmpty() ? Changes.NONE : new Changes(tables);
    }

    private List<RowChange> run() {
        Row[] oldBySlot = new Row[table.slotLimit()];
        List<RowChange> deleted = new ArrayList<>();
        before.forEach(old -> {
            int slot = table.slotOf(old.uuid());
            if (slot < 0) {
                deleted.add(new RowChange(old, null));
            } else {
                oldBySlot[slot] = old;
            }
        });
        for (int slot = 0; slot < oldBySlot.length; slot++) {
            if (table.row(slot) != oldBySlot[slot]) {
                replace(slot, oldBySlot[slot]);
            }
        }
        changes.addAll(deleted);
        return changes;
    }

    private void replace(int slot, Row old) {
        Row now = table.row(slot);
        if (old != null) {
            now = share(old, now);
            table.put(slot, now);
        }
        if (now != old) {
            changes.add(new RowChange(old, now));
        }
    }

    /** A row like {@code row} that shares what is unchanged with its old version. It is that version if nothing has changed. */
    static Row share(Row old, Row row) {
        Datum[] changed = null;
        for (int i = row.nextDifference(old, 0); i >= 0; i = row.nextDifference(old, i + 1)) {
            Datum before = old.get(i);
            Datum value = DatumVersions.share(before, row.get(i));
            if (value != before) {
                changed = changed == null ? new Datum[row.columnCount()] : changed;
                changed[i] = value;
            }
        }
        return changed == null ? old : old.rearranged(row.versionLow(), changed, null);
    }
}
