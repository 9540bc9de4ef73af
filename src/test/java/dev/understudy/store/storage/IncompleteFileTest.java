package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that ends within its snapshot is damaged, and one that ends within its first transaction is torn. */
class IncompleteFileTest {
    private static final long SEED = Seed.of(IncompleteFileTest.class);
    /** Covers a header line and the first members of a record. */
    private static final int START_BYTES = 120;

    @TempDir
    Path directory;

    private Path path;

    @BeforeEach
    void create() {
        path = directory.resolve("db");
        Stage.create(path);
    }

    private static int afterLines(byte[] bytes, int lines) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        int end = 0;
        for (int i = 0; i < lines; i++) {
            end = text.indexOf('\n', end) + 1;
        }
        return end;
    }

    private void assertRefused(byte[] partial) throws IOException {
        Files.write(path, partial);
        OvsdbException refusal = assertThrows(OvsdbException.class, () -> Stage.open(path, SEED).close(), () -> partial.length + " bytes");
        assertTrue(DatabaseFile.isIncomplete(refusal), refusal::getMessage);
        assertThrows(OvsdbException.class, this::readRecords);
        assertArrayEquals(partial, Files.readAllBytes(path));
    }

    private void readRecords() {
        try (RecordFile records = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE))) {
            while (records.next()) {
                records.verify();
            }
        }
    }

    /** Open vSwitch's snapshots are recognized once their text has begun, and Understudy's even if nothing of them is left. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartOfASnapshotIsRefused(boolean isOurs) throws IOException {
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(20);
            stage.compact(DatabaseFile.History.DROPPED);
        }
        if (!isOurs) {
            Program.of("ovsdb-tool", "compact", path.toString()).output();
        }
        byte[] whole = Files.readAllBytes(path);
        int first = isOurs ? afterLines(whole, 2) : afterLines(whole, 3) + 2;
        for (int length = first; length < Math.min(first + START_BYTES, whole.length); length++) {
            assertRefused(Arrays.copyOf(whole, length));
        }
        assertRefused(Arrays.copyOf(whole, whole.length - 1));
        // A program that copies may set the length first.
        assertRefused(Arrays.copyOf(Arrays.copyOf(whole, first), whole.length));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTornFirstRecordIsIgnored(boolean isFork) throws IOException {
        try (Stage stage = Stage.open(path, SEED)) {
            if (isFork) {
                stage.file().appendFork(1, "a", "first start", 1);
            } else {
                stage.append();
            }
            stage.file().flush();
        }
        byte[] whole = Files.readAllBytes(path);
        for (int length = afterLines(whole, 2) + 1; length < whole.length; length++) {
            for (int padded : new int[] {length, whole.length}) {
                Files.write(path, Arrays.copyOf(Arrays.copyOf(whole, length), padded));
                try (Stage stage = Stage.open(path, SEED)) {
                    assertEquals(0, stage.file().position().index());
                }
            }
        }
    }

    @Test
    void aTornRecordAfterASnapshotIsIgnored() throws IOException {
        String contents;
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(5);
            stage.compact(DatabaseFile.History.DROPPED);
            contents = stage.contents();
            stage.play(1);
        }
        Files.write(path, Arrays.copyOf(Files.readAllBytes(path), (int) Files.size(path) - 5));
        try (Stage stage = Stage.open(path, SEED)) {
            assertNotNull(stage.file().cutTail());
            assertEquals(contents, stage.contents());
        }
    }
}
