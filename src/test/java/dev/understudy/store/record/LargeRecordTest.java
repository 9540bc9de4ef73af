package dev.understudy.store.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Database;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot is read in blocks; the result is what reading it as a whole would give. */
@Tag("long")
class LargeRecordTest {
    private static final long SEED = Seed.of(LargeRecordTest.class);
    private static final Position POSITION = new Position(UuidAtom.of(1, 2), 3, UuidAtom.of(4, 5));
    private static final Database LARGE = large();
    private static final String FIRST_ROWS = firstRows();

    @TempDir
    Path directory;

    private static FileReplay replay(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            return new FileReplay(channel, "db", new SplittableRandom(SEED)::nextLong, HistoryLimits.NONE);
        }
    }

    private static Database large() {
        Database database = RandomStory.empty(SEED);
        RandomStory story = new RandomStory(SEED, database, 200);
        for (int i = 0; i < 4500; i++) {
            story.next();
        }
        return database;
    }

    private long writeSnapshot(Path path, Database database, String comment) throws IOException {
        try (FileChannel channel = FileChannel.open(path, EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE))) {
            return new SnapshotWriter(channel).write(database.snapshot(), List.of(), POSITION, comment, 1, 1);
        }
    }

    @Test
    void whereverABlockEndsTheRowsAreTheSame() throws IOException {
        String contents = Contents.of(LARGE);
        Path path = directory.resolve("db");
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < 24; i++) {
            long size = writeSnapshot(path, LARGE, "x".repeat(i < 12 ? i : random.nextInt(1_500_000)));
            assertEquals(size, Files.size(path));
            assertTrue(size > 2 * RecordReader.LARGE_BYTES, "size " + size);
            FileReplay replay = replay(path);
            assertNull(replay.failure());
            assertEquals(POSITION, replay.chain().position());
            assertEquals(contents, Contents.of(replay.database()));
            assertEquals(LARGE.atomCount(), replay.database().atomCount(), "defaults of ephemeral columns count alike");
            assertEquals(LARGE.weakReferenceCount(), replay.database().weakReferenceCount());
            RandomStory story = new RandomStory(SEED + 1 + i, replay.database(), 5);
            for (int j = 0; j < 20; j++) {
                story.next();
            }
        }
    }

    @Test
    void aTornOrDamagedSnapshotLeavesNothing() throws IOException {
        Path path = directory.resolve("db");
        writeSnapshot(path, LARGE, "");
        byte[] bytes = Files.readAllBytes(path);
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < 40; i++) {
            int at = 2000 + random.nextInt(bytes.length - 2000);
            byte[] bad = i % 2 == 0 ? Arrays.copyOf(bytes, at) : bytes.clone();
            if (i % 2 == 1) {
                bad[at] ^= (byte) (1 << random.nextInt(8));
            }
            Files.write(path, bad);
            FileReplay replay = replay(path);
            assertNotNull(replay.failure(), "at " + at);
            assertEquals(1, replay.recordCount());
            assertEquals(0, replay.database().snapshot().rowCount());
        }
    }

    /** Rows that make a record large, then others. */
    private FileReplay withRows(String rows) throws IOException {
        Path path = directory.resolve("db");
        AppendBuffer buffer = new AppendBuffer();
        buffer.add(RandomStory.SCHEMA.text());
        buffer.add((FIRST_ROWS + rows).getBytes(StandardCharsets.UTF_8));
        Files.write(path, Arrays.copyOf(buffer.bytes(), buffer.length()));
        return replay(path);
    }

    private static String firstRows() {
        StringJoiner rows = new StringJoiner(",", "{\"Root\":{", "");
        for (int i = 0; i < 1200; i++) {
            rows.add("\"00000000-0000-0000-0000-%012d\":{\"number\":%d,\"name\":\"%s%d\"}".formatted(i, i, "n".repeat(1000), i));
        }
        return rows.toString();
    }

    /** Only a long row is read up to the end of a block. */
    @Test
    void aBlockMayEndAtEachByteOfALongRow() throws IOException {
        String beginning = ",\"00000000-0000-0000-1111-000000000000\":{\"name\":\"";
        String end = "\",\"map\":[\"map\",[[\"k\\\"é\",\"v\"]]],\"flag\":true,\"number\":-12345}}}";
        int untilEndOfBlock = LargeRecord.BLOCK_BYTES - FIRST_ROWS.length() % LargeRecord.BLOCK_BYTES - beginning.length();
        String expected = Contents.of(withRows(beginning + "x" + end).database());
        for (int inBlock = 0; inBlock <= end.length(); inBlock++) {
            String name = "x".repeat(untilEndOfBlock - inBlock);
            FileReplay replay = withRows(beginning + name + end);
            assertNull(replay.failure());
            assertEquals(expected, Contents.of(replay.database()).replace(name, "x"));
        }
    }

    @Test
    void whatACommitWouldCorrectIsCorrected() throws IOException {
        FileReplay dangling = withRows(",\"00000000-0000-0000-1111-000000000000\":{\"number\":-1,\"name\":\"weak\","
                + "\"friends\":[\"uuid\",\"00000000-0000-0000-2222-000000000000\"]}}}");
        assertNull(dangling.failure());
        assertTrue(Contents.of(dangling.database()).contains("friends=[\"set\",[]] leaves=[\"set\",[]] map=[\"map\",[]] maybe=[\"set\",[]] name=\"weak\""));
        assertEquals(0, dangling.database().weakReferenceCount());
        FileReplay garbage = withRows("},\"Leaf\":{\"00000000-0000-0000-3333-000000000000\":{\"text\":\"nobody refers to this\"}}}");
        assertNull(garbage.failure());
        assertEquals(1200, garbage.database().snapshot().rowCount());
        FileReplay cycle = withRows("},\"Leaf\":{\"00000000-0000-0000-3333-000000000000\":{\"next\":[\"uuid\",\"00000000-0000-0000-3333-000000000000\"]}}}");
        assertEquals(1200, cycle.database().snapshot().rowCount(), "a row does not keep itself");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        ",\"00000000-0000-0000-1111-000000000000\":{\"number\":7,\"name\":\"same number\"}}}",
        ",\"00000000-0000-0000-1111-000000000000\":{\"number\":-1,\"leaves\":[\"uuid\",\"00000000-0000-0000-2222-000000000000\"]}}}",
        ",\"00000000-0000-0000-1111-000000000000\":{\"number\":\"no number\"}}}",
        ",\"00000000-0000-0000-1111-000000000000\":{\"numbr\":1}}}",
        ",\"00000000-0000-0000-1111-000000000000\":null}}",
        ",\"00000000-0000-0000-1111-00000000000\":{}}}",
        "},\"Unknown\":{}}",
        "}",
        "}}}",
        "}} x",
        "},\"_date\":\"today\"}",
        "},\"_is_diff\":1}"
    })
    void whatDoesNotFitIsRefused(String rows) throws IOException {
        FileReplay replay = withRows(rows);
        assertNotNull(replay.failure());
        assertEquals(0, replay.database().snapshot().rowCount());
        assertEquals(1, replay.recordCount());
    }
}
