package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What killed servers have left of their sample clusters. */
class ElectionWarmUpTest {
    @TempDir
    Path directory;

    private Path sample(String name, long modifiedMs) throws IOException {
        Path sample = Files.createDirectory(directory.resolve(name));
        Files.createFile(sample.resolve("log"));
        return Files.setLastModifiedTime(sample, FileTime.fromMillis(modifiedMs));
    }

    @Test
    void onlyOldDirectoriesOfSampleClustersAreRemoved() throws IOException {
        Path own = sample("understudy-warm-up1", System.currentTimeMillis());
        Path running = sample("understudy-warm-up2", System.currentTimeMillis());
        sample("understudy-warm-up3", 0);
        Path foreign = sample("understudy-warm-up-notes", 0);
        Path link = Files.createSymbolicLink(directory.resolve("understudy-warm-up4"), foreign);
        ElectionWarmUp.removeAbandoned(own);
        assertEquals(Set.of(own, running, foreign, link), Set.copyOf(MemberFiles.list(directory)));
        assertTrue(Files.exists(foreign.resolve("log")));
    }
}
