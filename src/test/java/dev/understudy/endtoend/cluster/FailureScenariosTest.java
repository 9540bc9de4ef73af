package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of {@code cluster/failure-test}: each does what its name says, and the cluster goes on with every write that was acknowledged. */
@Timeout(300)
@Tag("long")
class FailureScenariosTest {
    @TempDir
    Path directory;

    private final Set<Ledger.Entry> acknowledged = new HashSet<>();
    private int serial;

    /** Adds an entry by a server, which may crash over it; whoever waits for it is answered by others in that case. */
    private boolean write(Cluster cluster, int server) {
        Ledger.Entry entry = new Ledger.Entry(server, ++serial);
        try {
            cluster.write(server, server, serial);
            acknowledged.add(entry);
            return true;
        } catch (UncheckedIOException | AssertionError crashed) {
            return false;
        }
    }

    private static void engage(Cluster cluster, int server, String scenario) {
        assertEquals("test engaged\n", cluster.control(server, "cluster/failure-test", scenario));
    }

    private void crash(Cluster cluster, int server, int client, String scenario) {
        engage(cluster, server, scenario);
        assertEquals(server != client, write(cluster, client), scenario + " while server " + client + " has a client");
        Waiting.until(Cluster.LIMIT, () -> !cluster.server(server).isAlive(), () -> "no " + scenario + ": " + cluster.server(server).tail());
        assertFalse(Files.exists(cluster.server(server).socket()) || Files.exists(cluster.server(server).control()), scenario);
        assertTrue(write(cluster, cluster.leader()));
        cluster.server(server).start();
        cluster.awaitConnected(server);
        assertTrue(cluster.entries(server).containsAll(acknowledged), scenario + ": " + cluster.entries(server) + " of " + acknowledged);
    }

    @Test
    void whoeverCrashesAtWhateverMomentNothingAcknowledgedIsLost() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            for (String scenario : List.of("crash-before-sending-append-request", "crash-after-sending-append-request",
                    "crash-before-sending-execute-command-reply", "crash-after-sending-execute-command-reply")) {
                int leader = cluster.leader();
                crash(cluster, leader, (leader + 1) % 3, scenario);
            }
            for (String scenario : List.of("crash-before-sending-execute-command-request", "crash-after-sending-execute-command-request",
                    "crash-after-receiving-append-request-update")) {
                int follower = (cluster.leader() + 1) % 3;
                crash(cluster, follower, follower, scenario);
            }
        }
    }

    @Test
    void aServerThatCrashesOverTheDatabaseThatItIsSentJoinsAfterwards() {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            assertTrue(write(cluster, 0));
            cluster.server(0).stop();
            int late = cluster.beginToJoin();
            engage(cluster, late, "crash-before-sending-install-snapshot-reply");
            cluster.server(0).start();
            Waiting.until(Cluster.LIMIT, () -> !cluster.server(late).isAlive(), () -> "no snapshot: " + cluster.server(late).tail());
            cluster.server(late).start();
            cluster.awaitConnected(late);
            assertEquals(acknowledged, cluster.entries(late));
        }
    }

    @Test
    void whoIsElectedCanBeChosen() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            for (String scenario : List.of("dont-send-vote-request", "delay-election")) {
                int leader = cluster.leader();
                engage(cluster, (leader + 1) % 3, scenario);
                cluster.server(leader).kill();
                assertEquals((leader + 2) % 3, cluster.leader(), scenario);
                cluster.control((leader + 1) % 3, "cluster/failure-test", "clear");
                cluster.server(leader).start();
                cluster.awaitConnected(leader);
            }
            int next = (cluster.leader() + 1) % 3;
            engage(cluster, next, "force-election");
            Waiting.until(Cluster.LIMIT, () -> cluster.row(next).path("leader").asBoolean(), () -> cluster.control(next, "cluster/status", "Ledger"));
        }
    }

    @Test
    void aLeaderThatNobodyHearsIsReplacedAndComesBack() {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            int silent = cluster.leader();
            engage(cluster, silent, "stop-raft-rpc");
            Waiting.until(Cluster.LIMIT, () -> !cluster.row(silent).path("connected").asBoolean(), () -> cluster.control(silent, "cluster/status", "Ledger"));
            assertTrue(write(cluster, (silent + 1) % 3));
            cluster.control(silent, "cluster/failure-test", "clear");
            cluster.awaitConnected(silent);
            assertTrue(write(cluster, silent));
            assertEquals(acknowledged, cluster.entries(silent));
        }
    }

    @Test
    void whatWasDecidedInEntriesThatAServerNeverGetsIsNotDecidedAgain() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            int deaf = (leader + 1) % 3;
            cluster.write(leader, 1, 1);
            try (JsonRpcClient client = cluster.server(deaf).connect(); JsonRpcClient other = cluster.server(leader).connect()) {
                JsonNode waiting = client.request("transact", Json.of("['Ledger',{'op':'wait','table':'Entry','where':[['writer','==',2]],"
                        + "'columns':['writer'],'until':'==','rows':[{'writer':2}]},"
                        + "{'op':'mutate','table':'Entry','where':[['writer','==',1]],'mutations':[['serial','+=',1]]}]"));
                client.transact("['Ledger',{'op':'delete','table':'Entry','where':[['writer','==',99]]}]");
                engage(cluster, deaf, "stop-raft-rpc");
                // More than is on its way to a server that does not take it, and than the log keeps.
                for (int i = 0; i < 6; i++) {
                    other.transact("['Ledger',{'op':'insert','table':'Entry','row':{'writer':3,'serial':" + i + ",'text':'" + "x".repeat(3_000_000) + "'}}]");
                }
                cluster.write(leader, 2, 1);
                // Whoever leads by then must have nothing but the database for it.
                for (int server : new int[] {leader, (deaf + 1) % 3}) {
                    Waiting.until(Cluster.LIMIT, () -> cluster.entries(server).contains(new Ledger.Entry(1, 2)), () -> cluster.entries(server).toString());
                    cluster.control(server, "ovsdb-server/compact", "Ledger");
                }
                cluster.control(deaf, "cluster/failure-test", "clear");
                assertEquals("canceled", client.reply(waiting).error().asText());
            }
            cluster.control(cluster.leader(), "cluster/transfer-leadership", "Ledger");
            cluster.write(deaf, 2, 2);
            assertTrue(cluster.entries(deaf).contains(new Ledger.Entry(1, 2)), () -> cluster.entries(deaf).toString());
        }
    }

    @Test
    void theLeadIsHandedOverAmidWritesAndJoins() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            engage(cluster, leader, "transfer-leadership-after-sending-append-request");
            try (JsonRpcClient client = cluster.server(leader).connect()) {
                client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'writer':9,'serial':9}}]").get(0).get("uuid").get(1);
            }
            Waiting.until(Cluster.LIMIT, () -> !cluster.row(leader).path("leader").asBoolean(), () -> cluster.control(leader, "cluster/status", "Ledger"));
            int next = cluster.leader();
            engage(cluster, next, "transfer-leadership-after-starting-to-add");
            int late = cluster.join();
            assertFalse(cluster.row(next).path("leader").asBoolean());
            assertEquals(Set.of(new Ledger.Entry(9, 9)), cluster.entries(late));
        }
    }
}
