package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers are killed under writers: every write that was acknowledged is in the database afterwards, once. */
@Timeout(300)
class KillTest {
    private static final int ROUNDS = 2;
    /** About as long as a commit, so that a kill meets writes in flight while the log stays short. */
    private static final int REST_MS = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void nothingAcknowledgedIsLostWhenLeadersAreKilled() {
        try (Cluster cluster = Cluster.ofLedger(directory, 3); Writers writers = new Writers(cluster.forClients(), 4, 1, 8, PATIENCE, REST_MS)) {
            writers.start();
            Waiting.until(Cluster.LIMIT, writers::allWrite, () -> "nobody writes: " + writers.refusals());
            for (int round = 0; round < ROUNDS; round++) {
                int killed = cluster.leader();
                cluster.server(killed).kill();
                int before = writers.acknowledged();
                Waiting.until(Cluster.LIMIT, () -> writers.acknowledged() > before + 100, () -> "no writes without server " + killed);
                cluster.server(killed).start();
                cluster.awaitConnected(killed);
            }
            cluster.server(0).kill();
            cluster.server(1).kill();
            cluster.server(2).kill();
            writers.stop();
            cluster.start(0, 1, 2);
            IntStream.range(0, 3).forEach(cluster::awaitConnected);
            assertTrue(writers.acknowledged() > 0);
            Set<Ledger.Entry> entries = cluster.entries(cluster.leader());
            assertEquals(List.of(), writers.missing(entries));
            for (int i = 0; i < 3; i++) {
                int server = i;
                Waiting.until(Cluster.LIMIT, () -> cluster.entries(server).equals(entries), () -> "server " + server + " has other entries");
            }
        }
    }
}
