package dev.understudy.data.engine;

import dev.understudy.data.engine.Table.ReferenceColumn;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Decides what a commit of all converted rows would: which rows are garbage, which weak references go, and which constraint is broken. The steps and errors are
 * those of {@link Transaction#commit}. A transaction would hold every row, and this holds four bytes for each.
 */
final class ConversionCheck {
    /** An entry of a hash map. */
    private static final int MISSING_ROW_BYTES = 48;
    /** A hash, and a {@link SlotIndex} at its emptiest. */
    private static final int INDEXED_ROW_BYTES = 28;

    private final Database source;
    private final List<TableConversion> tables;
    private final LongConsumer charge;
    /** By new table index and old slot. */
    private final int[][] strongReferences;
    private final Deque<Place> suspects = new ArrayDeque<>();
    /** How often weak references have been dropped. Each time may leave more garbage, and that more weak references. */
    private int round;
    private long missingBytes;

    private record Place(TableConversion table, int slot) {}

    private interface Visitor {
        void visit(ColumnSchema column, TableConversion targetTable, UuidAtom target);
    }

    /** @param charge is told of memory before it is allocated, and may refuse it by throwing */
    ConversionCheck(Database source, List<TableConversion> tables, LongConsumer charge) {
        this.source = source;
        this.tables = tables;
        this.charge = charge;
        charge.accept(tables.stream().mapToLong(TableConversion::slotLimit).sum() * Integer.BYTES);
        this.strongReferences = tables.stream().map(table -> new int[table.slotLimit()]).toArray(int[][]::new);
    }

    /**
     * Tells the tables what they lose.
     *
     * @return how much more memory the conversion takes at its peak than the database does
     * @throws OvsdbException when a value does not fit its type, or a constraint is broken
     */
    long run() {
        long growthBytes = tables.stream().mapToLong(TableConversion::growthBytes).sum();
        for (TableConversion table : tables) {
            for (int slot = 0; slot < table.slotLimit() && table.table().strongColumns().length > 0; slot++) {
                if (table.row(slot) != null) {
                    count(table, table.row(slot), table.columns(slot, round), 1);
                }
            }
        }
        collectGarbage();
        tables.forEach(table -> Transaction.checkRowCount(table.table().schema(), table.rowCount()));
        do {
            round++;
            tables.forEach(this::dropWeak);
        } while (collectGarbage());
        return growthBytes + missingBytes + tables.stream().mapToLong(this::checkIndexes).sum();
    }

    /** The old slot of a row that is not collected, or -1. */
    private int slotOf(TableConversion table, UuidAtom uuid) {
        int slot = table.from() == null ? -1 : source.table(table.from()).slotOf(uuid);
        return slot >= 0 && table.row(slot) != null ? slot : -1;
    }

    private void count(TableConversion table, Row row, Datum[] columns, int delta) {
        for (ReferenceColumn strong : table.table().strongColumns()) {
            forEachReference(strong, columns, (column, targetTable, target) -> {
                int slot = slotOf(targetTable, target);
                if (slot < 0) {
                    throw ReferenceIntegrity.dangling(table.table().schema(), column, row.uuid(), targetTable.table().schema(), target);
                } else if (targetTable != table || !target.equals(row.uuid())) {
                    strongReferences[targetTable.table().index()][slot] += delta;
                    if (delta < 0 && isGarbage(targetTable, slot)) {
                        suspects.push(new Place(targetTable, slot));
                    }
                }
            });
        }
    }

    private void forEachReference(ReferenceColumn column, Datum[] columns, Visitor visitor) {
        Datum value = columns[column.column().index()];
        if (value instanceof AtomMap map) {
            for (int i = 0; i < map.size(); i++) {
                if (column.keyTable() >= 0) {
                    visitor.visit(column.column(), tables.get(column.keyTable()), (UuidAtom) map.key(i));
                }
                if (column.valueTable() >= 0) {
                    visitor.visit(column.column(), tables.get(column.valueTable()), (UuidAtom) map.value(i));
                }
            }
        } else {
            value.forEachAtom(atom -> visitor.visit(column.column(), tables.get(column.keyTable()), (UuidAtom) atom));
        }
    }

    private boolean isGarbage(TableConversion table, int slot) {
        return !table.table().schema().isRoot() && strongReferences[table.table().index()][slot] == 0 && table.row(slot) != null;
    }

    /** Returns whether there was any. Only the first call looks at all rows; each is followed to its end at once, which keeps the suspects few. */
    private boolean collectGarbage() {
        boolean hasGarbage = !suspects.isEmpty();
        collectSuspects();
        for (TableConversion table : round == 0 ? tables : List.<TableConversion>of()) {
            for (int slot = 0; slot < table.slotLimit(); slot++) {
                if (isGarbage(table, slot)) {
                    suspects.push(new Place(table, slot));
                    collectSuspects();
                }
            }
        }
        return hasGarbage;
    }

    private void collectSuspects() {
        for (Place place = suspects.poll(); place != null; place = suspects.poll()) {
            count(place.table, place.table.row(place.slot), place.table.columns(place.slot, round), -1);
            place.table.collect(place.slot);
        }
    }

    private void dropWeak(TableConversion table) {
        for (int slot = 0; slot < table.slotLimit() && table.table().weakColumns().length > 0; slot++) {
            if (table.row(slot) != null) {
                dropWeak(table, slot);
            }
        }
    }

    private void dropWeak(TableConversion table, int slot) {
        Datum[] before = table.columns(slot, round - 1);
        Datum[] after = before;
        for (ReferenceColumn weak : table.table().weakColumns()) {
            List<Atom> missing = new ArrayList<>(0);
            forEachReference(weak, before, (_, targetTable, target) -> {
                if (slotOf(targetTable, target) < 0) {
                    missing.add(target);
                    if (targetTable.setMissing(target, round)) {
                        charge.accept(MISSING_ROW_BYTES);
                        missingBytes += MISSING_ROW_BYTES;
                    }
                }
            });
            after = missing.isEmpty() ? after : table.columns(slot, round);
            if (!missing.isEmpty() && after[weak.column().index()].size() < weak.column().type().min()) {
                throw ReferenceIntegrity.emptied(table.table().schema(), weak.column(), table.row(slot).uuid(), true, missing);
            }
        }
        if (after != before) {
            // A pair of a map falls with its weak half, and takes its strong half along.
            count(table, table.row(slot), after, 1);
            count(table, table.row(slot), before, -1);
        }
    }

    /** Returns the memory that new indexes take. */
    private long checkIndexes(TableConversion table) {
        TableSchema schema = table.table().schema();
        long bytes = 0;
        for (int index = 0; index < schema.indexes().size(); index++) {
            if (!table.keepsIndex(schema.indexes().get(index))) {
                charge.accept((long) table.rowCount() * INDEXED_ROW_BYTES);
                bytes += (long) table.rowCount() * INDEXED_ROW_BYTES;
                checkIndex(table, index);
            }
        }
        return bytes;
    }

    private static void checkIndex(TableConversion table, int index) {
        List<ColumnSchema> columns = table.table().schema().indexes().get(index);
        SlotIndex slots = new SlotIndex();
        for (int slot = 0; slot < table.slotLimit(); slot++) {
            Row row = table.converted(slot);
            if (row != null) {
                List<Datum> key = columns.stream().map(row::get).toList();
                int other = slots.find(key.hashCode(), candidate -> key.equals(columns.stream().map(table.converted(candidate)::get).toList()));
                if (other >= 0) {
                    throw UniqueViolation.ofInserted(table.table().schema(), index, table.converted(other), row);
                }
                slots.add(key.hashCode(), slot);
            }
        }
    }
}
