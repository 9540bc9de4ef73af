package dev.understudy.support.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the model of lost ranges. Each script runs in a process of its own, like a restarted server. */
class SickDiskTest {
    private static final String PRELUDE = """
            import os, sys
            path = sys.argv[1]
            f = os.open(path, os.O_RDWR | os.O_CREAT)
            """;

    @TempDir
    Path directory;
    private SickDisk disk;

    private void run(String script) throws IOException {
        List<String> command = new ArrayList<>(List.of("env"));
        disk.environment().forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of("/usr/bin/python3", "-c", PRELUDE + script, directory.resolve("data").toString()));
        Shell.run(command);
    }

    @BeforeEach
    void loseBytesFourToTwelve() throws IOException {
        disk = new SickDisk(directory.resolve("control"));
        run("os.write(f, b'good'); os.fsync(f)");
        assertFalse(disk.hasFailed());
        disk.failOnce();
        run("os.pwrite(f, b'lostlost', 4)\ntry: os.fdatasync(f)\nexcept OSError: pass");
        assertTrue(disk.hasFailed());
    }

    @Test
    void aSyncAfterAPartialRewriteIsAViolation() throws IOException {
        run("os.pwrite(f, b'lost', 4); os.fsync(f)");
        assertEquals(List.of(directory.resolve("data") + ": bytes 8 to 12"), disk.syncedWithoutRewrite());
    }

    @Test
    void aRewriteInChunksClearsTheLoss() throws IOException {
        run("os.lseek(f, 4, 0); os.write(f, b'lost'); os.writev(f, [b'lo', b'st']); os.fsync(f)");
        assertEquals(List.of(), disk.syncedWithoutRewrite());
    }

    @Test
    void truncationClearsTheLoss() throws IOException {
        run("os.ftruncate(f, 4); os.ftruncate(f, 20); os.fsync(f)");
        assertEquals(List.of(), disk.syncedWithoutRewrite());
    }

    @Test
    void aNewFileDoesNotInheritTheLoss() throws IOException {
        run("os.close(f); os.unlink(path); f = os.open(path, os.O_RDWR | os.O_CREAT); os.posix_fallocate(f, 0, 20); os.fsync(f)");
        assertEquals(List.of(), disk.syncedWithoutRewrite());
    }

    @Test
    void aPowerCutForgetsTheLoss() throws IOException {
        disk.forget();
        run("os.fsync(f)");
        assertEquals(List.of(), disk.syncedWithoutRewrite());
    }
}
