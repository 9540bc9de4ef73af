package dev.understudy.support.pair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Makes {@code fsync} and {@code fdatasync} of one server hang, take long or fail, through the preloaded library {@code sick-disk.c}. Start the server with
 * {@link #environment}. The state is in the control directory, so it outlives a restart of the server. Each fault replaces the one before. Thread-safe.
 */
public final class SickDisk {
    private static final Path SOURCE = Path.of("src/test/resources/disk/sick-disk.c");
    private static final VarHandle FIELD = MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());
    // The first fields of struct state in the library.
    private static final int MODE_OFFSET_BYTES = 0;
    private static final int DELAY_OFFSET_BYTES = 4;
    private static final int FAILURES_OFFSET_BYTES = 8;
    private static final int EPOCH_OFFSET_BYTES = 12;
    private static final int HEADER_BYTES = 16;
    // The values of enum mode in the library.
    private static final int HEALTHY = 0;
    private static final int HUNG = 1;
    private static final int SLOW = 2;
    private static final int FAILING = 3;
    private static final int FAILING_ONCE = 4;

    private static byte[] compiledLibrary;

    private final Path directory;
    private final ByteBuffer header;

    /** @param controlDirectory is created if it is missing; it must not be on a disk that the test fills or powers off */
    public SickDisk(Path controlDirectory) {
        directory = controlDirectory.toAbsolutePath();
        try {
            Files.createDirectories(directory);
            if (!Files.exists(library())) {
                Files.write(library(), compile());
                Files.createFile(directory.resolve("violations"));
            }
            try (FileChannel state = FileChannel.open(directory.resolve("state"), StandardOpenOption.CREATE, StandardOpenOption.READ,
                    StandardOpenOption.WRITE)) {
                header = state.map(FileChannel.MapMode.READ_WRITE, 0, HEADER_BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static synchronized byte[] compile() throws IOException {
        if (compiledLibrary == null) {
            Path output = Files.createTempFile("sick-disk", ".so");
            try {
                Shell.run("gcc", "-shared", "-fPIC", "-O2", "-Wall", "-Wextra", "-pthread", "-o", output.toString(), SOURCE.toString());
                compiledLibrary = Files.readAllBytes(output);
            } finally {
                Files.deleteIfExists(output);
            }
        }
        return compiledLibrary;
    }

    private Path library() {
        return directory.resolve("sick-disk.so");
    }

    /** The variables for the server process. They take effect through the shell launchers too. */
    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library().toString(), "SICK_DISK", directory.toString());
    }

    /** Syncs block until {@link #heal}. */
    public void hang() {
        FIELD.setVolatile(header, MODE_OFFSET_BYTES, HUNG);
    }

    /** Each sync takes this much longer, until {@link #heal}. */
    public void slow(Duration each) {
        FIELD.setVolatile(header, DELAY_OFFSET_BYTES, Math.toIntExact(TimeUnit.MICROSECONDS.convert(each)));
        FIELD.setVolatile(header, MODE_OFFSET_BYTES, SLOW);
    }

    /** Syncs fail with EIO until {@link #heal}. */
    public void fail() {
        FIELD.setVolatile(header, MODE_OFFSET_BYTES, FAILING);
    }

    /** The next sync fails with EIO. Syncs of log files and of hints do not count. */
    public void failOnce() {
        FIELD.setVolatile(header, MODE_OFFSET_BYTES, FAILING_ONCE);
    }

    /** Ends the fault, and releases the syncs that are waiting. Lost ranges stay lost. */
    public void heal() {
        FIELD.setVolatile(header, MODE_OFFSET_BYTES, HEALTHY);
    }

    /** Whether any sync has returned EIO so far. */
    public boolean hasFailed() {
        return (int) FIELD.getVolatile(header, FAILURES_OFFSET_BYTES) > 0;
    }

    /** Forgets all written and lost ranges. Call it after a power cut, which empties the page cache. Recorded violations stay. */
    public void forget() {
        FIELD.getAndAdd(header, EPOCH_OFFSET_BYTES, 1);
    }

    /**
     * The files that were synced successfully while a range that an earlier failed sync had lost was not yet written again, each with that range. Linux marks
     * such pages clean, so the successful sync says nothing about them.
     */
    public List<String> syncedWithoutRewrite() {
        try {
            return Files.readAllLines(directory.resolve("violations"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
