package dev.understudy.store.disk;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operation that does not return is reported for its directory only, and no longer once it has returned. */
@Timeout(60)
class DiskWatchTest {
    @TempDir
    Path sick;
    @TempDir
    Path healthy;

    @Test
    void aStallIsReportedWhileItLasts() throws InterruptedException {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        Thread writer = Thread.ofPlatform().start(() -> assertDoesNotThrow(() -> DiskWatch.run("fsync", sick.resolve("T.db"), disk::join)));
        try {
            Waiting.until("the disk is stalled", () -> DiskWatch.stall(sick) != null);
            assertTrue(DiskWatch.stall(sick).startsWith("the disk is stalled: fsync of " + sick.resolve("T.db")), DiskWatch.stall(sick));
            assertTrue(DiskWatch.waitedMs(sick) >= DiskWatch.STALL_MS);
            assertEquals("its disk is slow or stalled", DiskWatch.probe(sick).join());
            assertNull(DiskWatch.stall(healthy));
            assertFalse(DiskWatch.isSlow(healthy));
        } finally {
            disk.complete(null);
        }
        writer.join();
        assertNull(DiskWatch.stall(sick));
        Waiting.until("it may take a role again", () -> DiskWatch.probe(sick).join() == null);
    }
}
