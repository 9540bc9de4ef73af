package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member holds elections of its own after its start, and nobody sees anything of them. */
@Timeout(300)
@Tag("long")
class ClusterWarmUpTest {
    private static final String DONE = "warmed up for elections";
    private static final String VERBOSE = "-vovsdb_server:file:dbg";

    @TempDir
    Path directory;

    private static void awaitWarm(Cluster cluster, int server) {
        Waiting.until(Cluster.LIMIT, () -> cluster.server(server).logText().contains(DONE), () -> cluster.server(server).tail());
    }

    @Test
    void neitherItsLogNorAFailureTestNoticesThem() {
        try (Cluster cluster = Cluster.withWarmUp(directory, VERBOSE)) {
            cluster.control(0, "cluster/failure-test", "crash-before-sending-append-request");
            awaitWarm(cluster, 0);
            String log = cluster.server(0).logText();
            assertEquals(1, log.lines().filter(line -> line.contains("elected leader")).count(), log);
            assertFalse(log.contains("is leader for term") || log.contains("WARN"), log);
            cluster.write(0, 1, 1);
        }
    }

    @Test
    void theyWaitForAMemberThatIsAway() throws IOException {
        Path other = Files.createDirectory(directory.resolve("other"));
        try (Cluster cluster = Cluster.withWarmUp(directory, VERBOSE)) {
            cluster.join();
            int away = cluster.join();
            cluster.server(away).kill();
            cluster.server(0).stop();
            Files.delete(cluster.server(0).log());
            cluster.server(0).start();
            try (Cluster later = Cluster.withWarmUp(other, VERBOSE)) {
                awaitWarm(later, 0);
            }
            assertFalse(cluster.server(0).logText().contains(DONE));
            cluster.server(away).start();
            awaitWarm(cluster, 0);
        }
    }

    @Test
    void anOptionSwitchesThemOff() throws IOException {
        Path other = Files.createDirectory(directory.resolve("other"));
        try (Cluster cold = Cluster.withWarmUp(directory, VERBOSE, "--no-warm-up");
                Cluster later = Cluster.withWarmUp(other, VERBOSE)) {
            awaitWarm(later, 0);
            assertFalse(cold.server(0).logText().contains(DONE));
        }
    }
}
