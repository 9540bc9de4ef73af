package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.record.Contents;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RandomStory;
import dev.understudy.store.record.SnapshotCheck;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of another server's database takes the place of a file in one step, and the old file is kept. */
class SnapshotInstallationTest {
    private static final long SEED = Seed.of(SnapshotInstallationTest.class);
    private static final Position AT = new Position(UuidAtom.of(1, 2), 77, UuidAtom.of(3, 4));

    @TempDir
    Path directory;

    private Path created(String name) {
        Path path = directory.resolve(name);
        Stage.create(path);
        return path;
    }

    private static Database staged(long seed) {
        Database database = RandomStory.empty(seed);
        RandomStory story = new RandomStory(seed, database, 20);
        for (int i = 0; i < 40; i++) {
            story.next();
        }
        return database;
    }

    private static List<Path> replaced(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path.getParent())) {
            return files.filter(file -> file.getFileName().toString().startsWith(path.getFileName() + ".replaced-")).sorted().toList();
        }
    }

    @Test
    void theCopyIsInPlaceAndTheOldFileIsKept() throws IOException {
        Path path = created("db");
        Database staged = staged(SEED + 5);
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(30);
            byte[] before = Files.readAllBytes(path);
            LogView old = stage.file().records().view();
            Path kept = stage.file().beginInstall(staged, AT, "copied from north", 1_700_000_000_000L).run();
            assertEquals("db.replaced-20231114T221320Z", kept.getFileName().toString());
            assertArrayEquals(before, Files.readAllBytes(kept));
            assertSame(staged, stage.database());
            assertEquals(AT, stage.file().position());
            assertEquals(AT, stage.file().applied());
            assertEquals(AT, stage.file().records().view().first());
            assertEquals(2, stage.file().recordCount());
            assertEquals(List.of(), stage.file().history());
            assertEquals(List.of(), old.read(0, 30, 1000));
            stage.file().sync();
            assertEquals("db.replaced-20231114T221320Z-2",
                    stage.file().beginInstall(staged, AT, "", 1_700_000_000_000L).run().getFileName().toString());
        }
        try (Stage stage = Stage.open(path, SEED + 6)) {
            assertEquals(Contents.of(staged), stage.contents());
            assertEquals(AT, stage.file().position());
            stage.play(3);
            assertEquals(80, stage.file().position().index());
            assertEquals(AT.lineage(), stage.file().position().lineage());
        }
        assertFalse(Files.exists(FilePaths.temporary(path)));
    }

    @Test
    void theCheckOfTheNewFileNoticesMissingAndExtraRows() throws IOException {
        Database full = staged(SEED);
        Database empty = RandomStory.empty(SEED);
        assertTrue(readsBackAs(full, full, AT));
        assertFalse(readsBackAs(full, empty, AT));
        assertFalse(readsBackAs(empty, full, AT));
        assertFalse(readsBackAs(full, full, new Position(AT.lineage(), AT.index() + 1, AT.id())));
    }

    private boolean readsBackAs(Database written, Database expected, Position position) throws IOException {
        try (FileChannel channel = FileChannel.open(Files.createTempFile(directory, "check", ".db"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            new SnapshotWriter(channel).write(written.snapshot(), List.of(), AT, "", 1, 1);
            return SnapshotCheck.matches(channel, "check", expected, position);
        }
    }

    @Test
    void theSchemaMayBeAnother() {
        Path path = created("db");
        DatabaseSchema next = RandomStory.schema(new String(RandomStory.SCHEMA.text(), StandardCharsets.UTF_8).replace("1.2.3", "2.0.0"));
        Database staged = Conversion.prepare(staged(SEED), next).apply();
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(3);
            stage.file().beginInstall(staged, AT, "", 1).run();
        }
        try (Stage stage = Stage.open(path, SEED)) {
            assertEquals(next, stage.database().schema());
            assertEquals(Contents.of(staged), stage.contents());
        }
    }

    @Test
    void oneThatIsGivenUpLeavesNothing() {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(3);
            String contents = stage.contents();
            try (SnapshotInstallation installation = stage.file().beginInstall(staged(SEED), AT, "", 1)) {
                assertThrows(IllegalStateException.class, () -> installation.swap(false));
                installation.write();
                assertTrue(Files.exists(FilePaths.temporary(path)));
            }
            assertFalse(Files.exists(FilePaths.temporary(path)));
            assertEquals(contents, stage.contents());
            stage.play(3);
            stage.compact(DatabaseFile.History.KEPT);
        }
    }

    @Test
    void aCrashAtAnyStepLeavesTheOldOrTheNew() throws IOException {
        for (boolean crash : new boolean[] {true, false}) {
            int step = 0;
            boolean reached = true;
            while (reached) {
                reached = installWithFault(created("db" + step + crash), step, crash);
                step++;
            }
            assertTrue(step > 8, "steps of an installation: " + step);
        }
    }

    /** Installs on a disk that fails at a step, and returns whether it got there. */
    private boolean installWithFault(Path path, int step, boolean crash) throws IOException {
        boolean[] watching = {false};
        FaultyDisk.AtStep fault = new FaultyDisk.AtStep(step, crash, "Input/output error");
        Database staged = staged(SEED + step);
        String before;
        boolean isNew;
        try (Stage stage = Stage.open(path, new FaultyDisk(bytes -> watching[0] ? fault.before(bytes) : -1), SEED, 20)) {
            stage.play(10);
            Position position = stage.file().position();
            before = stage.contents();
            watching[0] = true;
            boolean failed = false;
            try {
                stage.file().beginInstall(staged, AT, "", 1).run();
            } catch (OvsdbException e) {
                failed = true;
            }
            assertTrue(!failed || fault.steps() > step);
            isNew = stage.file().position().equals(AT);
            assertTrue(isNew || stage.file().position().equals(position));
            assertEquals(isNew ? Contents.of(staged) : before, stage.contents());
            if (failed && isNew) {
                assertNotNull(stage.file().failure(), "what may not last is not said to be durable");
            }
            if (!crash) {
                watching[0] = false;
                if (!isNew) {
                    stage.play(2);
                    before = stage.contents();
                    stage.compact(DatabaseFile.History.KEPT);
                }
            }
        }
        try (Stage again = Stage.open(path, SEED + 1)) {
            assertEquals(isNew ? Contents.of(staged) : before, again.contents());
        }
        for (Path kept : replaced(path)) {
            try (Stage old = Stage.open(kept, SEED)) {
                assertEquals(10, old.file().position().index());
            }
        }
        assertTrue(!isNew || replaced(path).size() == 1);
        return fault.steps() > step;
    }
}
