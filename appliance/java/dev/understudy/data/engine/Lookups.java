package dev.understudy.data.engine;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;

/**
 * The rows that the selects of one request name by UUID or by an index. A snapshot has no indexes, so the writer looks these rows up before the request moves
 * to another thread. That costs as much as reading the request. Immutable.
 */
public final class Lookups {
    private static final int SCAN = -2;
    private static final int NOT_FOUND = -1;

    /** For each operation the slot of its row in the database, or one of the constants. */
    private int[] slots = new int[2];
    private int count;
    /** For each table with a lookup, the slots whose rows the indexes do not know, because they have changed since the snapshot. */
    private final int[][] changedSlots;

    /**
     * Call on the writer, between transactions.
     *
     * @param snapshot of the database, now or earlier
     * @param reader stands at the parameters of a request that only reads
     */
    public Lookups(Database database, DatabaseSnapshot snapshot, JsonReader reader) {
        changedSlots = new int[database.tableCount()][];
        Operation operation = new Operation(reader);
        DatumReader datums = new DatumReader(reader, _ -> UuidAtom.ZERO, database.interner());
        RowFinder finder = new RowFinder(Integer.MAX_VALUE, new Effort(Long.MAX_VALUE));
        reader.beginArray();
        reader.nextElement();
        reader.skipValue();
        while (reader.nextElement()) {
            int slot = SCAN;
            try {
                operation.read(count + 1);
                if (operation.kind() == Operation.Kind.SELECT) {
                    Table table = operation.table(database);
                    operation.require(Operation.Member.WHERE, JsonToken.ARRAY);
                    slot = lookUp(finder, table, Condition.read(reader, table.schema(), datums), snapshot);
                }
            } catch (OvsdbException malformed) {
                // The execution ends at this operation too, and reports the error.
                return;
            }
            operation.leave();
            slots = count < slots.length ? slots : Arrays.copyOf(slots, 2 * count);
            slots[count++] = slot;
        }
    }

    private int lookUp(RowFinder finder, Table table, Condition condition, DatabaseSnapshot snapshot) {
        if (!finder.lookUp(table, condition)) {
            return SCAN;
        } else if (changedSlots[table.index()] == null) {
            changedSlots[table.index()] = table.slotsChangedSince(snapshot.tables().get(table.index()));
        }
        return finder.count() == 0 ? NOT_FOUND : finder.slot(0);
    }

    /**
     * Finds the rows of an operation in the snapshot.
     *
     * @param number the place of the operation in its request, from 1
     */
    void find(int number, RowFinder finder, Table table, Condition condition) {
        if (number > count || slots[number - 1] == SCAN) {
            finder.find(table, condition);
            return;
        }
        int slot = slots[number - 1];
        // Keys are unique in the snapshot too, so a row that matches is the only one.
        if (slot == NOT_FOUND || slot >= table.slotLimit() || !finder.findAmong(table, condition, slot)) {
            finder.findAmong(table, condition, changedSlots[table.index()]);
        }
    }

    public long heldBytes() {
        long ints = slots.length;
        for (int[] changed : changedSlots) {
            ints += changed == null ? 1 : changed.length;
        }
        return ints * Integer.BYTES;
    }
}
