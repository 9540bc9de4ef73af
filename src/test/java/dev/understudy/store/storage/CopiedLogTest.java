package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.Fork;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordIndex;
import dev.understudy.store.storage.DatabaseFile.History;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log is copied record by record, byte for byte, and memory follows later. */
class CopiedLogTest {
    private static final long SEED = Seed.of(CopiedLogTest.class);
    private static final int MESSAGE_BYTES = 10_000;

    @TempDir
    Path directory;

    private Path created(String name) {
        Path path = directory.resolve(name);
        Stage.create(path);
        return path;
    }

    /** What a message would carry: the texts in an array of their own. */
    private static List<LogRecord> carried(List<LogRecord> records, Position before) {
        HashChain chain = new HashChain(before);
        List<LogRecord> arrived = new ArrayList<>();
        for (LogRecord record : records) {
            JsonWriter message = new JsonWriter();
            message.beginArray();
            int from = message.length();
            record.writeTo(message);
            byte[] bytes = message.toByteArray();
            arrived.add(chain.next(bytes, from, bytes.length));
        }
        return arrived;
    }

    private static void follow(DatabaseFile source, DatabaseFile copy) {
        LogView log = source.records().view();
        while (copy.position().index() < log.last().index()) {
            Position before = copy.position();
            copy.appendVerbatim(carried(log.read(before.index(), log.last().index(), MESSAGE_BYTES), before));
            copy.flush();
        }
    }

    private static void applyUpTo(DatabaseFile file, long index) {
        for (LogRecord record : file.records().view().read(file.applied().index(), index, Integer.MAX_VALUE)) {
            file.apply(record);
        }
    }

    @Test
    void aCopyIsTheSameToTheByteAndItsMemoryFollowsLater() throws IOException {
        Path first = created("first");
        Path second = created("second");
        try (Stage active = Stage.open(first, SEED); Stage backup = Stage.open(second, SEED + 1)) {
            String empty = backup.contents();
            List<String> contents = new ArrayList<>(List.of(empty));
            for (int i = 0; i < 300; i++) {
                active.play(1);
                contents.add(active.contents());
            }
            follow(active.file(), backup.file());
            assertArrayEquals(Files.readAllBytes(first), Files.readAllBytes(second));
            assertEquals(active.file().position(), backup.file().position());
            assertEquals(301, backup.file().recordCount());
            assertEquals(0, backup.file().applied().index());
            assertEquals(empty, backup.contents());
            for (int index = 1; index <= 300; index++) {
                applyUpTo(backup.file(), index);
                assertEquals(contents.get(index), backup.contents(), "index " + index);
            }
            assertEquals(active.file().history().stream().map(HistoryEntry::position).toList(),
                    backup.file().history().stream().map(HistoryEntry::position).toList());
            backup.play(3);
            assertEquals(303, backup.file().position().index());
        }
    }

    @Test
    void aRecordThatWasZeroedOnDiskIsReportedAsDamaged() throws IOException {
        Path path = created("first");
        try (Stage active = Stage.open(path, SEED); FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            active.play(3);
            LogView log = active.file().records().view();
            file.write(ByteBuffer.allocate((int) (log.end(3) - log.end(2))), log.end(2));
            OvsdbException damage = assertThrows(OvsdbException.class, () -> log.read(0, 3, Integer.MAX_VALUE));
            assertTrue(damage.getMessage().contains("record 3 is damaged"), damage.getMessage());
        }
    }

    @Test
    void aRecordThatDoesNotFollowIsRefusedWithBothPositions() {
        try (Stage active = Stage.open(created("first"), SEED); Stage backup = Stage.open(created("second"), SEED + 1)) {
            active.play(5);
            LogView log = active.file().records().view();
            List<LogRecord> records = log.read(0, 5, MESSAGE_BYTES);
            OvsdbException gap = assertThrows(OvsdbException.class, () -> backup.file().appendVerbatim(List.of(records.get(0), records.get(2))));
            assertTrue(gap.getMessage().contains(records.get(2).position().text()), gap.getMessage());
            assertTrue(gap.getMessage().contains("after " + records.get(0).position().text() + ": it yields position 2/"), gap.getMessage());
            byte[] text = records.get(0).text();
            LogRecord changed = new HashChain(log.first()).next(text, 0, text.length);
            text[text.length / 2] ^= 1;
            assertThrows(OvsdbException.class, () -> backup.file().appendVerbatim(List.of(changed)));
            assertEquals(log.first(), backup.file().position());
            backup.file().appendVerbatim(records);
            backup.file().flush();
            assertEquals(log.last(), backup.file().position());
            assertEquals(6, backup.file().recordCount());
        }
    }

    @Test
    void whatIsNotWrittenIsForgottenAndNotShown() {
        try (Stage active = Stage.open(created("first"), SEED); Stage backup = Stage.open(created("second"), SEED + 1)) {
            active.play(5);
            List<LogRecord> records = active.file().records().view().read(0, 5, MESSAGE_BYTES);
            backup.file().appendVerbatim(records.subList(0, 2));
            assertEquals(0, backup.file().records().view().last().index());
            backup.file().rewind();
            backup.file().appendVerbatim(records.subList(0, 1));
            backup.file().flush();
            assertEquals(records.get(0).position(), backup.file().records().view().last());
            assertEquals(2, backup.file().recordCount());
        }
    }

    @Test
    void aReignIsARecordThatChangesNothing() {
        Path first = created("first");
        Path second = created("second");
        Position end;
        List<Fork> forks;
        try (Stage active = Stage.open(first, SEED); Stage backup = Stage.open(second, SEED + 1)) {
            active.play(3);
            Position parent = active.file().position();
            String contents = active.contents();
            active.file().appendFork(7, "north \"1\"", "promoted by a person", 1_700_000_000_000L);
            active.file().flush();
            assertEquals(active.file().position(), active.file().applied());
            assertEquals(contents, active.contents());
            active.play(2);
            forks = List.of(new Fork(parent, 7, "north \"1\"", "promoted by a person", 1_700_000_000_000L));
            assertEquals(forks, active.file().forks());
            follow(active.file(), backup.file());
            assertEquals(List.of(), backup.file().forks());
            applyUpTo(backup.file(), 6);
            assertEquals(forks, backup.file().forks());
            assertEquals(active.contents(), backup.contents());
            end = active.file().position();
            // A server that has not applied everything may be promoted all the same; it applies the rest later.
            active.play(1);
            follow(active.file(), backup.file());
            backup.file().appendFork(8, "south", "", 1_700_000_000_001L);
            backup.file().flush();
            assertEquals(end, backup.file().applied());
            applyUpTo(backup.file(), 8);
            assertEquals(2, backup.file().forks().size());
            backup.file().appendFork(9, "south", "", 1_700_000_000_001L);
            backup.file().rewind();
            assertEquals(2, backup.file().forks().size());
        }
        try (Stage again = Stage.open(first, SEED)) {
            assertEquals(forks, again.file().forks());
        }
    }

    @Test
    void aFileIsOpenedAsFarAsAnIndex() {
        Path path = created("db");
        List<String> contents = new ArrayList<>();
        try (Stage stage = Stage.open(path, SEED)) {
            contents.add(stage.contents());
            for (int i = 0; i < 40; i++) {
                stage.play(1);
                contents.add(stage.contents());
            }
        }
        for (int index : new int[] {0, 1, 17, 39, 40, 1000}) {
            try (Stage stage = Stage.openUpTo(path, SEED + 1, index)) {
                int applied = Math.min(index, 40);
                assertEquals(applied, stage.file().applied().index());
                assertEquals(contents.get(applied), stage.contents());
                assertEquals(40, stage.file().position().index());
                assertEquals(applied, stage.file().history().size());
                if (applied < 40) {
                    assertThrows(IllegalStateException.class, stage::append);
                    stage.revert();
                }
                applyUpTo(stage.file(), 40);
                assertEquals(contents.get(40), stage.contents());
            }
        }
    }

    @Test
    void aBoundBeforeTheSnapshotIsTheSnapshot() {
        Path path = created("db");
        String contents;
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(30);
            contents = stage.contents();
            stage.file().compact("", 1);
            stage.play(2);
        }
        try (Stage stage = Stage.openUpTo(path, SEED, 3)) {
            assertEquals(30, stage.file().applied().index());
            assertEquals(30, stage.file().records().view().first().index());
            assertEquals(32, stage.file().records().view().last().index());
            assertEquals(contents, stage.contents());
        }
    }

    @Test
    void aRecordThatNobodyCouldWriteVerbatimIsWhereTheLogBegins() throws IOException {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(3);
        }
        AppendBuffer buffer = new AppendBuffer();
        buffer.add(" {} ".getBytes(StandardCharsets.UTF_8));
        Files.write(path, java.util.Arrays.copyOf(buffer.bytes(), buffer.length()), StandardOpenOption.APPEND);
        try (Stage stage = Stage.openUpTo(path, SEED + 1, 2)) {
            assertEquals(4, stage.file().applied().index());
            stage.play(2);
            assertEquals(4, stage.file().records().view().first().index());
            assertEquals(6, stage.file().records().view().last().index());
        }
    }

    @Test
    void aCompactionKeepsWhatIsNotReleasedAndWhatIsNotApplied() {
        for (History history : History.values()) {
            Path first = created("first" + history);
            Path second = created("second" + history);
            try (Stage active = Stage.open(first, SEED); Stage backup = Stage.open(second, SEED + 1)) {
                active.file().release(90);
                backup.file().release(80);
                active.play(100);
                follow(active.file(), backup.file());
                applyUpTo(backup.file(), 80);
                for (Stage stage : List.of(active, backup)) {
                    stage.compact(history);
                    LogView log = stage.file().records().view();
                    assertTrue(log.first().index() <= (stage == active ? 90 : 80), "first " + log.first());
                    assertTrue(history == History.KEPT || log.first().index() >= 80, "first " + log.first());
                    assertEquals(100, log.last().index());
                    assertEquals(100 - log.first().index() + 2, stage.file().recordCount());
                }
                active.play(5);
                follow(active.file(), backup.file());
                applyUpTo(backup.file(), 105);
                assertEquals(active.contents(), backup.contents());
            }
            try (Stage active = Stage.openUpTo(first, SEED, 90); Stage backup = Stage.openUpTo(second, SEED + 1, 80)) {
                applyUpTo(active.file(), 105);
                applyUpTo(backup.file(), 105);
                assertEquals(active.contents(), backup.contents());
                assertEquals(active.file().position(), backup.file().position());
            }
        }
    }

    @Test
    void manyRecordsAreFoundAgain() {
        Path path = created("db");
        List<Position> positions = new ArrayList<>();
        try (Stage stage = Stage.open(path, SEED)) {
            positions.add(stage.file().position());
            for (int i = 0; i < 5000; i++) {
                Changes changes = stage.append();
                positions.add(stage.file().position());
                if (i % 7 == 0) {
                    stage.file().flush();
                }
                assertFalse(changes.isEmpty());
            }
            stage.file().flush();
            check(stage.file().records().view(), positions);
            stage.compact(History.KEPT);
            assertTrue(stage.file().records().view().first().index() > 2048);
            check(stage.file().records().view(), positions);
            stage.play(2000);
            assertEquals(7000, stage.file().records().view().last().index());
            check(stage.file().records().view(), positions);
        }
        try (Stage stage = Stage.open(path, SEED)) {
            check(stage.file().records().view(), positions);
        }
    }

    private static void check(LogView log, List<Position> positions) {
        HashChain chain = new HashChain(log.first());
        for (long after = log.first().index(); after < log.last().index(); ) {
            for (LogRecord record : log.read(after, log.last().index(), MESSAGE_BYTES)) {
                byte[] text = record.text();
                after++;
                assertEquals(chain.next(text, 0, text.length).position(), record.position());
                if (after < positions.size()) {
                    assertEquals(positions.get((int) after), log.at(after));
                    assertTrue(log.holds(positions.get((int) after)));
                }
            }
        }
        assertThrows(IndexOutOfBoundsException.class, () -> log.at(log.first().index() - 1));
        assertThrows(IndexOutOfBoundsException.class, () -> log.at(log.last().index() + 1));
    }

    @Test
    void othersReadWhileTheFileIsWrittenAndCompacted() throws Exception {
        try (Stage stage = Stage.open(created("db"), SEED)) {
            stage.play(100);
            AtomicBoolean over = new AtomicBoolean();
            CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> readUntil(over, stage.file().records()));
            for (int round = 0; round < 20; round++) {
                stage.play(100);
                stage.compact(round % 2 == 0 ? History.KEPT : History.DROPPED);
            }
            over.set(true);
            assertTrue(reader.get() > 0);
        }
    }

    private static long readUntil(AtomicBoolean over, RecordIndex records) {
        long read = 0;
        while (!over.get()) {
            LogView log = records.view();
            HashChain chain = new HashChain(log.first());
            for (LogRecord record : log.read(log.first().index(), log.last().index(), MESSAGE_BYTES)) {
                byte[] text = record.text();
                assertEquals(chain.next(text, 0, text.length).position(), record.position());
                read++;
            }
        }
        return read;
    }

    @Test
    void aRecordThatDoesNotFitLeavesTheDatabaseAsItIs() {
        try (Stage stage = Stage.open(created("db"), SEED)) {
            stage.play(3);
            String contents = stage.contents();
            Database database = stage.database();
            byte[] text = "{\"Nowhere\":{}}".getBytes(StandardCharsets.UTF_8);
            LogRecord record = new HashChain(stage.file().position()).next(text, 0, text.length);
            stage.file().appendVerbatim(List.of(record));
            stage.file().flush();
            assertThrows(OvsdbException.class, () -> stage.file().apply(record));
            assertEquals(contents, stage.contents());
            assertEquals(database, stage.database());
            assertEquals(3, stage.file().applied().index());
            assertThrows(IllegalStateException.class, () -> stage.file().apply(stage.file().records().view().read(0, 1, 1).getFirst()));
        }
    }
}
