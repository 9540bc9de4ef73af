package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose disk hangs or fails neither stops the cluster nor promises what it has not stored. */
@Timeout(180)
@Tag("long")
class SickMemberTest {
    /** Longer than these tests wait, so that no election comes from the timer. */
    private static final int TIMER_MS = 120_000;
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    private static Writers write(Cluster cluster) {
        Writers writers = new Writers(cluster.forClients(), 2, 1, 1, PATIENCE, 5);
        writers.start();
        Waiting.until(Cluster.LIMIT, writers::allWrite, () -> "nobody writes: " + writers.refusals());
        return writers;
    }

    @Test
    void aLeaderWhoseDiskHangsMakesWayAndReturns() {
        try (Cluster cluster = Cluster.withSickDisks(directory, 3, TIMER_MS); Writers writers = write(cluster)) {
            int first = cluster.leader();
            cluster.disk(first).hang();
            try {
                Cluster.awaitWrites(writers);
                assertNotEquals(first, cluster.leader());
                cluster.server(first).awaitLog("|WARN|the disk is stalled: fsync of ");
                String status = cluster.control(first, "understudy/status", "--check");
                assertTrue(status.startsWith("failed") && status.contains("the disk is stalled"), status);
            } finally {
                cluster.disk(first).heal();
            }
            writers.stop();
            cluster.awaitOk(first);
            assertEquals(List.of(), writers.missing(cluster.entries(first)));
        }
    }

    @Test
    void aFollowerWhoseDiskHangsBlocksARemovalSendsItsClientsAwayAndCanBeEnded() {
        try (Cluster cluster = Cluster.withSickDisks(directory, 3, TIMER_MS)) {
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            cluster.disk(follower).hang();
            try {
                Program.Outcome kick = Program.of(ServerKind.OURS.appctl(), "-t", cluster.server(leader).control().toString(), "cluster/kick", "Ledger",
                        cluster.member((leader + 2) % 3).address()).run();
                assertTrue(kick.status() != 0 && kick.err().contains("no majority") && kick.err().contains(cluster.member(follower).address()),
                        kick.toString());
                cluster.write(leader, 1, 1);
                Waiting.until(Cluster.LIMIT, () -> !cluster.row(follower).path("connected").asBoolean(true), () -> cluster.server(follower).tail());
                cluster.control(follower, "exit");
                Waiting.until(Cluster.LIMIT, () -> !cluster.server(follower).isAlive(), () -> cluster.server(follower).tail());
            } finally {
                cluster.disk(follower).heal();
            }
        }
    }

    @Test
    void aClusterOfTwoSurvivesACrashOfBothInTheMiddleOfARemoval() throws IOException {
        try (Cluster cluster = Cluster.withSickDisks(directory, 2, 1_000)) {
            int leader = cluster.leader();
            int other = 1 - leader;
            cluster.disk(leader).slow(Duration.ofMillis(500));
            // Two entries prove that the members can commit. The third names both sets of members.
            long end = logEnd(cluster, leader) + 3;
            cluster.control(leader, "cluster/kick", "Ledger", cluster.member(other).address());
            Waiting.until(Cluster.LIMIT, () -> logEnd(cluster, other) >= end, () -> cluster.status(other));
            cluster.server(leader).kill();
            cluster.server(other).kill();
            cluster.disk(leader).heal();
            cluster.server(other).start();
            cluster.server(leader).start();
            cluster.awaitConnected(leader);
            cluster.write(leader, 1, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aClusterSurvivesACrashOfItsLeaderWhileAVoterBecomesAListener(int members) throws IOException {
        try (Cluster cluster = Cluster.withSickDisks(directory, members, 1_000)) {
            int leader = cluster.leader();
            int listener = (leader + 1) % members;
            cluster.disk(leader).slow(Duration.ofMillis(700));
            long end = logEnd(cluster, leader) + 3;
            cluster.control(leader, "cluster/add-listener", "Ledger", cluster.member(listener).address());
            int watched = (leader + members - 1) % members;
            Waiting.until(Cluster.LIMIT, () -> logEnd(cluster, watched) >= end, () -> cluster.status(watched));
            cluster.server(leader).kill();
            cluster.disk(leader).heal();
            cluster.server(leader).start();
            cluster.awaitConnected(leader);
            cluster.write(leader, 1, 1);
            IntStream.range(0, members).forEach(cluster::awaitOk);
            IntStream.range(0, members).forEach(member -> assertFalse(cluster.server(member).logText().contains("|ERR|"), cluster.server(member)::tail));
        }
    }

    private static long logEnd(Cluster cluster, int member) throws IOException {
        try (JsonRpcClient control = JsonRpcClient.connect(cluster.server(member).control())) {
            String status = control.call("cluster/status", Json.of("['Ledger']")).expectResult().asText();
            return Long.parseLong(status.replaceAll("(?s).*\nLog: \\[\\d+, (\\d+)].*", "$1"));
        }
    }
}
