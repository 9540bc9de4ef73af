package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.record.RandomStory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health check runs on its own thread, and must not report a file as removed while the server itself replaces it. */
class RemovedFileTest {
    private final List<Boolean> inPlaceAtRenames = new ArrayList<>();
    private Path path;
    private Stage stage;

    @BeforeEach
    void open(@TempDir Path directory) {
        path = directory.resolve("db");
        Stage.create(path);
        stage = Stage.open(path, new FaultyDisk(new FaultyDisk.Fault() {
            @Override
            public int before(int bytes) {
                return -1;
            }

            @Override
            public void renamed() {
                inPlaceAtRenames.add(stage.file().look());
            }
        }), 1, 10);
    }

    @AfterEach
    void close() {
        stage.close();
    }

    @Test
    void aCompactionAndAFullCopyAreNotRemovals() throws IOException {
        stage.file().compact("", 1);
        stage.file().beginInstall(RandomStory.empty(1), stage.file().position(), "", 1).run();
        assertEquals(List.of(true, true), inPlaceAtRenames);
        Files.delete(path);
        assertFalse(stage.file().look());
    }

    @Test
    void aFailedCompactionDoesNotHideALaterRemoval() throws IOException {
        Compaction compaction = stage.file().compact(stage.database().snapshot(), DatabaseFile.History.DROPPED, "", 1);
        compaction.write();
        Files.delete(FilePaths.temporary(path));
        assertThrows(IOException.class, compaction::swap);
        compaction.abandonUnlessSwapped();
        Files.delete(path);
        assertFalse(stage.file().look());
    }
}
