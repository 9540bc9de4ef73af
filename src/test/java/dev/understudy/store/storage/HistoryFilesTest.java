package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.monitor.HistoryStore;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long the files keep transactions. What they return is checked by {@code MonitorRandomTest}. */
class HistoryFilesTest {
    @TempDir
    Path directory;

    private final AtomicLong nowMs = new AtomicLong();

    private HistoryFiles files() {
        return HistoryFiles.beside(directory.resolve("db"), nowMs::get);
    }

    private static UuidAtom id(int number) {
        return UuidAtom.of(number, 0);
    }

    private static List<HistoryStore.Step> step(int parent, int id) {
        return List.of(new HistoryStore.Step(id(parent), id(id), Changes.NONE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionOutlivesOneRotationAndAnIdleDatabaseEndsWithoutFiles(boolean isTemporary) {
        HistoryFiles files = isTemporary ? HistoryFiles.temporary(directory, nowMs::get) : files();
        files.append(step(1, 2));
        nowMs.addAndGet(HistoryFiles.ROTATION_MS);
        files.append(step(2, 3));
        assertArrayEquals(new long[] {2, 1}, files.ancestors(id(3), 10));
        nowMs.addAndGet(HistoryFiles.ROTATION_MS);
        files.append(List.of());
        assertArrayEquals(new long[] {2}, files.ancestors(id(3), 10));
        nowMs.addAndGet(HistoryFiles.ROTATION_MS);
        files.append(List.of());
        assertFalse(files.isInUse());
    }

    @Test
    void aTornEndARepetitionAndALostBranchArePassedOver() throws IOException {
        files().append(step(1, 2));
        files().append(step(2, 30));
        Files.write(directory.resolve(".db.history"), new byte[] {0x55, 0x48, 0x49, 0x31, 0, 0, 1, 0, 0, 0, 0, 0, 7}, StandardOpenOption.APPEND);
        HistoryFiles restarted = files();
        restarted.append(step(1, 2));
        restarted.append(step(2, 3));
        assertArrayEquals(new long[] {2, 1}, restarted.ancestors(id(3), 10));
        assertArrayEquals(new long[] {}, restarted.ancestors(id(4), 10));
    }

    @Test
    void temporaryFilesHaveNoName() {
        HistoryFiles files = HistoryFiles.temporary(directory, nowMs::get);
        files.append(step(1, 2));
        assertArrayEquals(new long[] {1}, files.ancestors(id(2), 10));
        assertArrayEquals(new String[0], directory.toFile().list());
        files.delete();
        assertArrayEquals(new long[] {}, files.ancestors(id(2), 10));
    }

    @Test
    void aLinkInThePlaceOfTheFileIsNotFollowed() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "intact");
        Files.createSymbolicLink(directory.resolve(".db.history"), other);
        files().append(step(1, 2));
        assertEquals("intact", Files.readString(other));
    }
}
