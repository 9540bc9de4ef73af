package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What a compaction or a full copy may keep in memory while clients overwrite its rows. Each row takes a hundredth of the budget. */
class HeldSnapshotsTest {
    private static final int ROWS = 100;
    private static final int ROW_BYTES = 10_000;
    private static final DatabaseSchema SCHEMA = SchemaReader.read("""
            {"name":"D","version":"1.0.0","tables":{"T":{"columns":{"s":{"type":"string"}}}}}""".getBytes(StandardCharsets.UTF_8));

    private final MemoryBudget budget = new MemoryBudget(ROWS * ROW_BYTES);
    private final ServedDatabase served = new ServedDatabase(SCHEMA, new History(UuidAtom.ZERO), budget);
    private final Database database = new Database(SCHEMA, new RandomUuids());
    private int releases;
    private boolean isHurried;

    @Test
    void theReaderIsHurriedBeforeWritesWaitForIt() {
        write(ROWS, "a");
        HeldSnapshots snapshots = new HeldSnapshots(budget, () -> releases++);
        Runnable release = snapshots.hold(served, database.snapshot(), () -> isHurried = true);

        write(10, "b");
        assertFalse(snapshots.delaysWrites());
        assertFalse(isHurried);
        write(35, "c");
        assertFalse(snapshots.delaysWrites());
        assertTrue(isHurried);
        write(70, "d");
        assertTrue(snapshots.delaysWrites());

        release.run();
        release.run();
        assertEquals(1, releases);
        assertFalse(snapshots.delaysWrites());
        assertEquals(0, budget.usedBytes());
    }

    private void write(int rows, String letter) {
        Transaction transaction = new Transaction(database);
        for (int row = 0; row < rows; row++) {
            UuidAtom uuid = UuidAtom.of(1, row);
            Datum[] columns = {StringAtom.of(letter.repeat(ROW_BYTES))};
            if (database.row(SCHEMA.table("T"), uuid) == null) {
                transaction.insert(SCHEMA.table("T"), uuid, columns);
            } else {
                transaction.modify(SCHEMA.table("T"), uuid, columns);
            }
        }
        transaction.commit();
        served.monitors().snapshots().measure(database.snapshot());
    }
}
