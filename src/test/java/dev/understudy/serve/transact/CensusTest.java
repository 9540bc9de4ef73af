package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CensusTest {
    private static final int VALUE_CHARS = 1_000;

    private final MemoryBudget budget = new MemoryBudget(32L << 20);
    private final Database database = new Database(SchemaReader.read(Theatre.SCHEMA.getBytes(StandardCharsets.UTF_8)), () -> 1);
    private final ServedDatabase served = new ServedDatabase(database.schema(), new History(UuidAtom.ZERO), budget);
    private final Theatre theatre = new Theatre(false);
    private int rows;
    /** Runs once, between the next snapshot and its scan. */
    private Runnable afterSnapshot = () -> { };

    @AfterEach
    void close() {
        theatre.close();
    }

    /** Only gives out snapshots. */
    private final class Model implements ServiceModel {
        @Override
        public Execution execution() {
            return theatre.model.execution();
        }

        @Override
        public String word() {
            return "standalone";
        }

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public DatabaseSchema schema() {
            return database.schema();
        }

        @Override
        public void withSnapshot(Consumer<DatabaseSnapshot> reader, Executor loop) {
            reader.accept(database.snapshot());
            Runnable action = afterSnapshot;
            afterSnapshot = () -> { };
            action.run();
        }
    }

    private void insert(long count, Supplier<Datum> value) {
        Transaction transaction = new Transaction(database);
        for (long i = 0; i < count; i++) {
            rows++;
            transaction.insert(database.schema().table("a"), UuidAtom.of(1, rows), new Datum[] {IntegerAtom.of(rows), value.get()});
        }
        served.committed(new Journal.Entry(rows, UuidAtom.of(rows, rows), true, Provenance.NONE), transaction.commit());
    }

    /** The estimate counts a shared value in every row. Nothing calls {@link Census#review} here, as between two reviews of a server. */
    @Test
    void growthNearTheLimitIsMeasuredAtOnce() {
        served.serve(new Model());
        long rowsPerPercent = budget.dataLimitBytes() / 100 / VALUE_CHARS;
        insert(72 * rowsPerPercent, () -> StringAtom.of("x".repeat(VALUE_CHARS)));
        try (Census _ = new Census(served, budget, Runnable::run)) {
            StringAtom shared = StringAtom.of("y".repeat(VALUE_CHARS));
            insert(15 * rowsPerPercent, () -> shared);
            assertEquals(Footprint.of(database.snapshot()), served.dataBytes());
        }
    }

    @Test
    void growthDuringAScanIsMeasuredWithoutAnotherCommit() {
        served.serve(new Model());
        long rowsPerPercent = budget.dataLimitBytes() / 100 / VALUE_CHARS;
        try (Census _ = new Census(served, budget, Runnable::run)) {
            StringAtom shared = StringAtom.of("y".repeat(VALUE_CHARS));
            afterSnapshot = () -> insert(15 * rowsPerPercent, () -> shared);
            insert(72 * rowsPerPercent, () -> StringAtom.of("x".repeat(VALUE_CHARS)));
            assertEquals(87 * rowsPerPercent, rows);
            assertEquals(Footprint.of(database.snapshot()), served.dataBytes());
        }
    }

    /** After a conversion, the scan would keep the old rows in memory. */
    @Test
    void aDatabaseThatIsNoLongerServedIsNotScanned() {
        served.serve(new Model());
        StringAtom shared = StringAtom.of("x".repeat(VALUE_CHARS));
        insert(100, () -> shared);
        afterSnapshot = served::release;
        try (Census _ = new Census(served, budget, Runnable::run)) {
            assertTrue(served.dataBytes() > 100 * VALUE_CHARS, "a scan would have counted the shared value once");
        }
        assertTrue(Footprint.of(database.snapshot(), () -> true) < Footprint.of(database.snapshot()));
    }
}
