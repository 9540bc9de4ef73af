package dev.understudy.clusterfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.disk.FileLocks;
import dev.understudy.disk.LocalDisk;
import dev.understudy.transact.RandomUuids;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the file of a member tells of its directory. */
@Timeout(60)
class ClusterFileTest {
    private static final int REMOVED_FILES = 5_000;

    @Test
    void theSizeStaysKnownWhileACompactionRemovesFiles(@TempDir Path directory) throws Exception {
        Path path = directory.resolve("ledger.db");
        new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids()).join(path, "Ledger", "unix:a", List.of("unix:b"), null);
        try (ClusterFile file = ClusterFile.open(path, new FileLocks(), new LocalDisk())) {
            assertEquals(0, file.sizeBytes());
            Path log = Files.createDirectories(file.directory().resolve("cluster/current"));
            Files.write(log.resolve("log_inprogress_9"), new byte[100]);
            Files.write(log.resolveSibling("synced"), new byte[20]);
            FutureTask<Void> removing = new FutureTask<>(() -> {
                for (int i = 0; i < REMOVED_FILES; i++) {
                    Files.delete(Files.createFile(log.resolve("log_" + i)));
                }
                return null;
            });
            Thread.ofPlatform().start(removing);
            try {
                do {
                    assertEquals(120, file.sizeBytes());
                } while (!removing.isDone());
            } finally {
                removing.get();
            }
        }
    }
}
