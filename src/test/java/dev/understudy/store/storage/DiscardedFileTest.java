package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.support.Seed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was put aside can be done again, on a database that has gone on meanwhile. */
class DiscardedFileTest {
    private static final long SEED = Seed.of(DiscardedFileTest.class);
    private static final TransactionContext CONTEXT =
            new TransactionContext(false, false, lock -> false, AccessControl.NONE, 0, EffortLimit.UNLIMITED);

    @TempDir
    Path directory;

    private Path created(String name) {
        Path path = directory.resolve(name);
        Stage.create(path);
        return path;
    }

    private static TransactOutcome execute(Database database, JsonWriter parameters) {
        JsonWriter results = new JsonWriter();
        TransactOutcome outcome = TransactRequest.execute(database, CONTEXT, new JsonReader(parameters.toByteArray()), results);
        assertFalse(results.toString().contains("\"error\""), () -> parameters + " -> " + results);
        return outcome;
    }

    /** Repeats what was put aside; returns how many transactions. */
    private static int repeat(Path aside, Database database) {
        int transactions = 0;
        try (DiscardedFile file = DiscardedFile.open(aside)) {
            for (DiscardedTransaction next = file.next(); next != null; next = file.next()) {
                JsonWriter parameters = new JsonWriter();
                next.writeOperations(parameters);
                assertInstanceOf(TransactOutcome.Committed.class, execute(database, parameters));
                transactions++;
            }
        }
        return transactions;
    }

    @Test
    void whatWasDiscardedLeadsToTheSameAgain() {
        for (int seed = 0; seed < 20; seed++) {
            Path path = created("db" + seed);
            Path aside;
            String before;
            String after;
            try (Stage stage = Stage.open(path, SEED + seed)) {
                stage.play(40);
                before = stage.contents();
                Position end = stage.file().position();
                stage.play(40);
                after = stage.contents();
                stage.file().recede(end);
                aside = stage.file().beginCut(end, "reason", 1).run().file();
                assertEquals(before, stage.contents());
                assertEquals(40, repeat(aside, stage.database()));
                assertEquals(after, stage.contents(), "seed " + (SEED + seed));
            }
        }
    }

    @Test
    void memoryMayBeBehindTheCut() {
        Path path = created("db");
        Position end;
        String after;
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(40);
            end = stage.file().position();
            stage.play(30);
            after = stage.contents();
        }
        try (Stage stage = Stage.openUpTo(path, SEED + 1, 15)) {
            Path aside = stage.file().beginCut(end, "", 1).run().file();
            for (LogRecord record : stage.file().records().view().read(15, 40, 1 << 20)) {
                stage.file().apply(record);
            }
            repeat(aside, stage.database());
            assertEquals(after, stage.contents());
        }
    }

    @Test
    void whatOthersChangedMeanwhileStays() {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            add(stage, "{\"op\":\"insert\",\"table\":\"Root\",\"row\":{\"name\":\"n\",\"number\":1,\"words\":[\"set\",[\"a\",\"b\"]],"
                    + "\"map\":[\"map\",[[\"k\",\"1\"],[\"l\",\"1\"]]],\"pair\":[\"set\",[1,2]]}}");
            Position end = stage.file().position();
            add(stage, "{\"op\":\"update\",\"table\":\"Root\",\"where\":[],\"row\":{\"words\":[\"set\",[\"b\",\"c\"]],"
                    + "\"map\":[\"map\",[[\"k\",\"2\"],[\"m\",\"2\"]]],\"pair\":[\"set\",[2,3]]}},{\"op\":\"comment\",\"comment\":\"said\"}");
            stage.file().appendFork(1, "north", "", 5);
            stage.file().flush();
            stage.file().recede(end);
            Path aside = stage.file().beginCut(end, "for a reason", 1).run().file();
            add(stage, "{\"op\":\"mutate\",\"table\":\"Root\",\"where\":[],\"mutations\":[[\"words\",\"insert\",\"z\"],"
                    + "[\"map\",\"insert\",[\"map\",[[\"z\",\"9\"]]]]]},"
                    + "{\"op\":\"update\",\"table\":\"Root\",\"where\":[],\"row\":{\"number\":7}}");
            assertEquals(2, repeat(aside, stage.database()));
            String contents = stage.contents();
            assertTrue(contents.contains("words=[\"set\",[\"b\",\"c\",\"z\"]]"), contents);
            assertTrue(contents.contains("map=[\"map\",[[\"k\",\"2\"],[\"m\",\"2\"],[\"z\",\"9\"]]]"), contents);
            assertTrue(contents.contains("pair=[\"set\",[2,3]]"), contents);
            assertTrue(contents.contains("number=7"), contents);
            try (DiscardedFile file = DiscardedFile.open(aside)) {
                assertEquals(end, file.start());
                assertEquals("2 records discarded from db after " + end.text() + ": for a reason", file.comment());
                DiscardedTransaction first = file.next();
                assertEquals("said", first.comment());
                assertEquals(1_700_000_000_000L, first.dateMs());
                assertEquals(1, first.rowCount());
                assertEquals(0, file.next().rowCount());
            }
        }
    }

    private static void add(Stage stage, String operations) {
        JsonWriter parameters = new JsonWriter().raw(("[\"Story\"," + operations + "]").getBytes(StandardCharsets.UTF_8));
        TransactOutcome.Committed committed = assertInstanceOf(TransactOutcome.Committed.class, execute(stage.database(), parameters));
        stage.file().append(committed.changes(), new Provenance(1_700_000_000_000L, "", committed.comment()));
        stage.file().flush();
    }

    /** What it begins with may be news to others. */
    @Test
    void aWholeDatabaseIsNotRepeated() {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(3);
            stage.compact(DatabaseFile.History.DROPPED);
            stage.play(3);
            stage.file().flush();
            String refusal = assertThrows(OvsdbException.class, () -> DiscardedFile.open(path)).getMessage();
            assertTrue(refusal.contains(path + ": is a whole database"), refusal);
        }
    }

    @Test
    void recordsThatDoNotFitAreKeptButNotRepeated() {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(3);
            Position end = stage.file().position();
            byte[] text = "{\"Nowhere\":{}}".getBytes(StandardCharsets.UTF_8);
            stage.file().appendVerbatim(List.of(new HashChain(end).next(text, 0, text.length)));
            stage.file().flush();
            Path aside = stage.file().beginCut(end, "", 1).run().file();
            List<Exception> refusals = new ArrayList<>();
            for (Path file : List.of(aside, path)) {
                refusals.add(assertThrows(OvsdbException.class, () -> DiscardedFile.open(file)));
                assertTrue(refusals.getLast().getMessage().contains(file + ": holds no discarded records that can be replayed"),
                        refusals.getLast().getMessage());
            }
        }
    }
}
