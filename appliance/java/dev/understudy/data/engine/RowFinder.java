package dev.understudy.data.engine;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Finds the rows of a table that satisfy a condition: by UUID or by an index when the condition allows it, else one by one. */
final class RowFinder {
    private final int scanLimitRows;
    private final Effort effort;
    private int[] slots = new int[1];
    private int count;

    RowFinder(int scanLimitRows, Effort effort) {
        this.effort = effort;
        this.scanLimitRows = scanLimitRows;
    }

    /** Looks for the rows of a table for which all clauses of a condition hold. */
    void find(Table table, Condition condition) {
        if (lookUp(table, condition)) {
            return;
        }
        if (table.slotLimit() > scanLimitRows) {
            throw new EffortExceeded();
        }
        effort.spend((long) table.slotLimit() * Math.max(1, condition.clauses().size()));
        boolean comparesSets = condition.comparesSets();
        for (int slot = 0; slot < table.slotLimit(); slot++) {
            Row row = table.row(slot);
            if (comparesSets && row != null) {
                effort.spend(condition.elementSteps(row));
            }
            if (row != null && condition.matchesAll(row)) {
                add(slot);
            }
        }
    }

    /** The same without a scan. Returns false if the condition needs one. */
    boolean lookUp(Table table, Condition condition) {
        count = 0;
        return table.hasIndexes() && !condition.clauses().isEmpty() && (findByUuid(table, condition) || findByIndex(table, condition));
    }

    /** The same among some slots. Returns whether it found a row. */
    boolean findAmong(Table table, Condition condition, int... candidates) {
        count = 0;
        effort.spend(candidates.length);
        for (int slot : candidates) {
            Row row = table.row(slot);
            if (row != null && condition.matchesAll(row)) {
                add(slot);
            }
        }
        return count > 0;
    }

    /** How many rows were found. */
    int count() {
        return count;
    }

    /** The slot of a row that was found. */
    int slot(int index) {
        return slots[index];
    }

    /** The rows that were found, in a list of their own. */
    List<Row> rows(Table table) {
        List<Row> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            rows.add(table.row(slots[i]));
        }
        return rows;
    }

    private boolean findByUuid(Table table, Condition condition) {
        Datum uuid = condition.requiredValue(ColumnSchema.UUID_INDEX);
        if (uuid == null) {
            return false;
        }
        int slot = table.slotOf((UuidAtom) uuid);
        if (slot >= 0 && condition.matchesAll(table.row(slot))) {
            add(slot);
        }
        return true;
    }

    private boolean findByIndex(Table table, Condition condition) {
        for (int i = 0; i < table.indexCount(); i++) {
            int[] columns = table.indexColumns(i);
            Datum[] key = new Datum[columns.length];
            boolean covered = true;
            for (int j = 0; j < columns.length && covered; j++) {
                key[j] = condition.requiredValue(columns[j]);
                covered = key[j] != null;
            }
            if (covered) {
                table.forEachCandidate(i, key, slot -> {
                    effort.spend(1);
                    if (condition.matchesAll(table.row(slot))) {
                        add(slot);
                    }
                });
                return true;
            }
        }
        return false;
    }

    private void add(int slot) {
        if (count == slots.length) {
            slots = Arrays.copyOf(slots, count * 2);
        }
        slots[count++] = slot;
    }
}
