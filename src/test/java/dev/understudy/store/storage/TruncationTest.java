package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.record.Contents;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records that another server does not have are put aside, whole, before they are removed. */
class TruncationTest {
    private static final long SEED = Seed.of(TruncationTest.class);

    @TempDir
    Path directory;

    private Path created(String name) {
        Path path = directory.resolve(name);
        Stage.create(path);
        return path;
    }

    /** The files of records that were put aside. */
    private static List<Path> discarded(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path.getParent())) {
            return files.filter(file -> file.getFileName().toString().startsWith(path.getFileName() + ".discarded-")).sorted().toList();
        }
    }

    /** The texts of the records of a file. */
    private static List<String> records(Path path) {
        List<String> texts = new ArrayList<>();
        try (RecordFile file = RecordFile.open(path, java.util.EnumSet.of(FileKind.STANDALONE))) {
            while (file.next()) {
                var text = file.text();
                int start = text.position();
                text.skipValue();
                texts.add(new String(text.text(), start, text.position() - start, java.nio.charset.StandardCharsets.UTF_8));
            }
        }
        return texts;
    }

    @Test
    void theSurplusIsPutAsideAndTheFileGoesOnFromTheCut() throws IOException {
        Path path = created("db");
        String contents;
        Position end;
        List<String> before;
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(20);
            end = stage.file().position();
            contents = stage.contents();
            byte[] kept = Files.readAllBytes(path);
            stage.play(15);
            before = records(path);
            assertThrows(IllegalStateException.class, () -> stage.file().beginCut(end, "", 1));
            assertNotNull(stage.file().recede(end));
            assertEquals(contents, stage.contents());
            LogView old = stage.file().records().view();
            Truncation.Discarded discarded = stage.file().beginCut(end, "not known to \"north\"", 1_700_000_000_000L).run();
            assertEquals(15, discarded.count());
            assertEquals(List.of(discarded.file()), discarded(path));
            assertEquals("db.discarded-" + end.lineage().toString().substring(0, 8) + "-21-35.json", discarded.file().getFileName().toString());
            assertArrayEquals(kept, Files.readAllBytes(path));
            assertEquals(end, stage.file().position());
            assertEquals(end, stage.file().records().view().last());
            assertEquals(21, stage.file().recordCount());
            assertEquals(35, old.last().index(), "a view does not change");
            assertEquals(List.of(), old.read(19, 35, 1 << 20));
            assertEquals(20, old.read(19, 20, 1 << 20).getFirst().position().index());
            List<String> aside = records(discarded.file());
            assertEquals(before.getFirst(), aside.getFirst());
            assertTrue(aside.get(1).contains("15 records discarded from db after " + end.text() + ": not known to \\\"north\\\""), aside.get(1));
            assertEquals(before.subList(21, 36), aside.subList(2, 17));
            stage.play(7);
            contents = stage.contents();
            assertEquals(List.of(), old.read(20, 35, 1 << 20));
        }
        try (Stage stage = Stage.open(path, SEED + 1)) {
            assertEquals(27, stage.file().position().index());
            assertEquals(contents, stage.contents());
        }
    }

    @Test
    void memoryGoesBackOverAnythingThatLeftNoRecord() {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            List<String> contents = new ArrayList<>();
            List<Position> positions = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                contents.add(stage.contents());
                positions.add(stage.file().position());
                stage.play(1);
                stage.passingChange();
            }
            for (int i = 59; i >= 0; i -= 7) {
                Changes back = stage.file().recede(positions.get(i));
                if (back == null) {
                    Database past = stage.file().stateAt(positions.get(i), Predecessor.NONE);
                    DatabaseReplacement.ready(stage.database().snapshot(), past);
                    stage.file().adopt(past, positions.get(i));
                }
                assertEquals(contents.get(i), stage.contents(), "index " + i);
                assertEquals(positions.get(i), stage.file().applied());
                assertEquals(60, stage.file().position().index());
            }
            for (LogRecord record : stage.file().records().view().read(stage.file().applied().index(), 60, 1 << 20)) {
                stage.file().apply(record);
            }
            assertEquals(60, stage.file().applied().index());
        }
    }

    @Test
    void whatIsNotRememberedIsReadFromTheFile() {
        Path path = created("db");
        Position middle;
        String contents;
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(10);
            middle = stage.file().position();
            contents = stage.contents();
            stage.play(10);
        }
        DatabaseFile file = DatabaseFile.open(path, FileOptions.readWrite(new FileLocks(), HistoryLimits.NONE, () -> 1));
        try (file) {
            assertNull(file.recede(middle));
            Database past = file.stateAt(middle, Predecessor.NONE);
            assertEquals(contents, Contents.of(past));
            Changes back = DatabaseReplacement.ready(file.database().snapshot(), past);
            assertTrue(back.isPersistent());
            file.adopt(past, middle);
            assertEquals(middle, file.applied());
            assertThrows(OvsdbException.class, () -> file.stateAt(new Position(middle.lineage(), 5, middle.id()), Predecessor.NONE));
            file.beginCut(middle, "", 1).run();
            assertEquals(middle, file.position());
        }
    }

    @Test
    void nothingElseIsDoneToTheFileMeanwhile() throws IOException {
        try (Stage stage = Stage.open(created("db"), SEED)) {
            stage.play(5);
            Position end = stage.file().position();
            stage.play(5);
            stage.file().recede(end);
            Position unknown = new Position(end.lineage(), 7, end.id());
            assertThrows(OvsdbException.class, () -> stage.file().beginCut(unknown, "", 1));
            try (Truncation cutting = stage.file().beginCut(end, "", 1)) {
                assertThrows(IllegalStateException.class, cutting::finish);
                assertThrows(IllegalStateException.class, () -> stage.file().compact(stage.database().snapshot(), DatabaseFile.History.KEPT, "", 1));
                assertThrows(IllegalStateException.class, () -> stage.file().beginCut(end, "", 1));
                assertThrows(IllegalStateException.class, () -> stage.file().beginInstall(stage.database(), end, "", 1));
            }
            stage.compact(DatabaseFile.History.KEPT);
            stage.file().beginCut(end, "", 1).run();
            stage.compact(DatabaseFile.History.DROPPED);
        }
    }

    @Test
    void aRepeatedCutKeepsOneFileThatIsLostIfAnyAttemptSaidSo() throws IOException {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            Position end = stage.file().position();
            stage.play(5);
            stage.file().recede(end);
            List<Boolean> marks = new ArrayList<>();
            for (boolean losesWrites : new boolean[] {false, true, false}) {
                try (Truncation cutting = stage.file().beginCut(end, "", 1)) {
                    Path saved = cutting.save(losesWrites).file();
                    assertEquals(List.of(saved), discarded(path));
                    marks.add(KeptFiles.isLost(saved));
                }
            }
            assertEquals(List.of(false, true, true), marks);
        }
    }

    @Test
    void aCrashAtAnyStepLosesNothing() throws IOException {
        for (boolean crash : new boolean[] {true, false}) {
            int step = 0;
            boolean reached = true;
            while (reached) {
                reached = cutWithFault(created("db" + step + crash), step, crash);
                step++;
            }
            assertTrue(step > 7, "steps of a cut: " + step);
        }
    }

    /** Cuts on a disk that fails at a step, and returns whether it got there; then cuts again. */
    private boolean cutWithFault(Path path, int step, boolean crash) throws IOException {
        boolean[] watching = {false};
        FaultyDisk.AtStep fault = new FaultyDisk.AtStep(step, crash, "Input/output error");
        Position end;
        Position last;
        String contents;
        List<String> all;
        try (Stage stage = Stage.open(path, new FaultyDisk(bytes -> watching[0] ? fault.before(bytes) : -1), SEED, 20)) {
            stage.play(8);
            end = stage.file().position();
            contents = stage.contents();
            stage.play(6);
            last = stage.file().position();
            all = records(path);
            stage.file().recede(end);
            watching[0] = true;
            try {
                stage.file().beginCut(end, "reason", 1).run();
                assertTrue(fault.steps() <= step, "a failure is told");
            } catch (OvsdbException e) {
                assertTrue(fault.steps() > step);
            }
            watching[0] = crash;
            assertEquals(stage.file().position(), stage.file().records().view().last());
            if (!crash && stage.file().position().equals(last)) {
                assertEquals(14, stage.file().records().view().read(13, 14, 1 << 20).getFirst().position().index());
                stage.file().beginCut(end, "again, and for another reason", 2).run();
            }
        }
        try (Stage again = Stage.openUpTo(path, SEED + 1, 8)) {
            assertEquals(contents, again.contents());
            if (again.file().position().equals(last)) {
                again.file().beginCut(end, "reason", 1).run();
            }
            assertEquals(end, again.file().position());
            again.play(2);
        }
        List<Path> aside = discarded(path).stream().filter(file -> file.toString().endsWith(".json")).toList();
        assertEquals(1, aside.size(), () -> "files " + aside);
        assertEquals(all.subList(9, 15), records(aside.getFirst()).subList(2, 8));
        assertEquals(all.subList(0, 9), records(path).subList(0, 9));
        assertTrue(discarded(path).size() <= 2, "one that was begun, one that was completed");
        return fault.steps() > step;
    }
}
