package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was put aside stays as long as it may be missed, and does not fill the disk for ever. */
class KeptFilesTest {
    /** Times of files are no finer than the kernel's clock. */
    private static final int CLOCK_STEP_MS = 20;
    private static final long JUST_AFTER_MS = TimeUnit.DAYS.toMillis(KeptFiles.LEAST_AGE_DAYS) + 60_000;

    @TempDir
    Path directory;

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** Makes a file whose time is later than that of those made before. */
    private void make(String name, long bytes) throws IOException, InterruptedException {
        Thread.sleep(CLOCK_STEP_MS);
        try (FileChannel file = FileChannel.open(directory.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), bytes - 1);
        }
    }

    private void tidy(long laterMs) {
        KeptFiles.tidy(directory.resolve("a.db"), new LocalDisk(), System.currentTimeMillis() + laterMs);
    }

    @Test
    void theNewestStayAndTheOthersForAWhile() throws IOException, InterruptedException {
        make("a.db", 10);
        make("a.db.backup1.0", 10);
        make("b.db.replaced-1", 10);
        for (int i = 10; i < 10 + KeptFiles.FILES_LIMIT + 2; i++) {
            make("a.db" + (i % 2 == 0 ? ".replaced-" : ".discarded-") + i, 10);
        }
        List<String> all = names();
        tidy(0);
        assertEquals(all, names(), "none is old");
        tidy(JUST_AFTER_MS);
        assertEquals(all.stream().filter(name -> !name.endsWith("-10") && !name.endsWith("-11")).toList(), names());
    }

    @Test
    void lostWritesStayAndDisplaceNothing() throws IOException, InterruptedException {
        Path database = directory.resolve("a.db");
        List<Path> lost = List.of(KeptFiles.replaced(database, 0, 2, true), KeptFiles.discarded(database, "1f2e3d4c-1-2", 1, true));
        make("a.db.replaced-1", 10);
        for (Path file : lost) {
            make(file.getFileName().toString(), 2 * KeptFiles.SIZE_LIMIT_BYTES);
        }
        tidy(JUST_AFTER_MS);
        assertEquals(List.of("a.db.discarded-1f2e3d4c-1-2-lost.json", "a.db.replaced-1", "a.db.replaced-19700101T000000Z-2-lost"), names());
        assertEquals(lost, KeptFiles.discarded(database));
    }

    @Test
    void aCopyThatFindsNoFreeNameDeletesNoEarlierOne() throws IOException {
        Path path = Files.createFile(directory.resolve("a.db"));
        for (int attempt = 1; attempt <= KeptFiles.NAMES_LIMIT; attempt++) {
            Files.createFile(KeptFiles.replaced(path, 0, attempt, false));
        }
        List<String> all = names();
        try (FileChannel channel = FileChannel.open(path)) {
            LocalDisk disk = new LocalDisk();
            assertThrows(FileAlreadyExistsException.class, () -> KeptFiles.copy(new LogFile(disk, path, channel, 0, null), disk, 0));
        }
        assertEquals(all, names());
    }

    @Test
    void oldOnesThatAreLongGoFirst() throws IOException, InterruptedException {
        long third = KeptFiles.SIZE_LIMIT_BYTES / 3;
        for (int i = 1; i <= 5; i++) {
            make("a.db.replaced-" + i, third);
        }
        tidy(JUST_AFTER_MS);
        assertEquals(IntStream.rangeClosed(3, 5).mapToObj(i -> "a.db.replaced-" + i).toList(), names());
    }
}
