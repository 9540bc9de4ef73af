package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Loading contents beside those that they replace. The rows take about 2 MB, and the budget has room for a third of that. */
class PredecessorTest {
    private static final int ROWS = 2_000;
    private static final String TABLE = "'T':{'columns':{'text':{'type':'string'}}}";

    private final Database old = load(Stage.of(TABLE).database, Predecessor.NONE, PredecessorTest::text);
    private final Reservation reservation = new MemoryBudget(700_000).reserve("the copy");
    private int drops;
    private final Predecessor predecessor = new Predecessor(old.snapshot(), reservation, () -> drops++);

    private static String text(int row) {
        return row + "x".repeat(1_000);
    }

    private static Database load(Database empty, Predecessor predecessor, IntFunction<String> texts) {
        TableSchema table = empty.schema().table("T");
        BulkLoad load = new BulkLoad(empty, predecessor);
        for (int row = 0; row < ROWS; row++) {
            Datum[] columns = empty.table(table).defaults();
            columns[table.column("text").index()] = StringAtom.of(texts.apply(row));
            assertTrue(load.add(table, Stage.uuid(row), columns));
        }
        assertTrue(load.finish());
        Invariants.check(empty);
        return empty;
    }

    private static Row row(Database database, int number) {
        return database.row(database.schema().table("T"), Stage.uuid(number));
    }

    private static Datum textOf(Database database, int number) {
        return row(database, number).get(database.schema().table("T").column("text"));
    }

    @Test
    void unchangedRowsAreSharedAndOnlyTheOthersAreChanges() {
        Database next = load(Stage.on(old.schema()).database, predecessor, row -> row % 100 == 0 ? "new" : text(row));
        assertFalse(predecessor.isDropped());
        assertSame(row(old, 1), row(next, 1));
        assertEquals(StringAtom.of("new"), textOf(next, 100));
        assertEquals(ROWS / 100, DatabaseReplacement.ready(old.snapshot(), next).rowCount());
        assertTrue(reservation.bytes() > 0);
    }

    @Test
    void valuesAreSharedUnderAnotherSchema() {
        Database empty = Stage.of("'A':{'columns':{'a':{'type':'real'}}},"
                + "'T':{'columns':{'added':{'type':'integer'},'text':{'type':{'key':'string','min':0}}}}").database;
        Database next = load(empty, predecessor, PredecessorTest::text);
        assertFalse(predecessor.isDropped());
        assertSame(textOf(old, 7), textOf(next, 7));
    }

    @Test
    void theOldContentsAreDroppedOnceWhenTheDifferenceDoesNotFit() {
        Database next = load(Stage.on(old.schema()).database, predecessor, row -> "other " + text(row));
        assertTrue(predecessor.isDropped());
        assertEquals(1, drops);
        assertEquals(StringAtom.of("other " + text(ROWS - 1)), textOf(next, ROWS - 1));
    }

    @Test
    void emptyContentsAreNeverDropped() {
        load(Stage.on(old.schema()).database, new Predecessor(Stage.of(TABLE).database.snapshot(), reservation, () -> drops++), PredecessorTest::text);
        assertEquals(0, drops);
    }
}
