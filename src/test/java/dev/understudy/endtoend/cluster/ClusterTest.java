package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How clusters begin, grow and shrink, and what their files say. */
@Timeout(180)
@Tag("long")
@EmbeddedServers
class ClusterTest {
    @TempDir
    Path directory;

    @Test
    @EmbeddedServers(false)
    void aSingleServerKeepsEverythingAndItsFileCanBeRead() throws Exception {
        Path file;
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            file = cluster.member(0).file();
            cluster.write(0, 1, 1);
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            cluster.write(0, 1, 2);
            cluster.server(0).kill();
            cluster.server(0).start();
            cluster.awaitConnected(0);
            assertEquals(Set.of(new Ledger.Entry(1, 1), new Ledger.Entry(1, 2)), cluster.entries(0));
            JsonNode row = cluster.row(0);
            assertEquals("clustered true true", row.get("model").asText() + " " + row.get("leader") + " " + row.get("connected"));
            assertEquals(row.get("cid").get(1).asText() + "\n", Cluster.tool("db-cid", file.toString()).output());
            assertEquals(row.get("sid").get(1).asText() + "\n", Cluster.tool("db-sid", file.toString()).output());
            assertEquals(cluster.member(0).address() + "\n", Cluster.tool("db-local-address", file.toString()).output());
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            String status = cluster.control(0, "cluster/status", "Ledger");
            assertTrue(Pattern.compile("\nLog: \\[(\\d+), \\1]\n").matcher(status).find(), status);
        }
        Cluster.tool("db-is-clustered", file.toString()).output();
        Cluster.tool("check-cluster", file.toString()).output();
        String log = Cluster.tool("-mm", "show-log", file.toString()).output();
        assertTrue(log.contains("serial=1") && log.contains("serial=2"), log);
        Path standalone = directory.resolve("standalone.db");
        Cluster.tool("cluster-to-standalone", standalone.toString(), file.toString()).output();
        String rows = Program.of(ServerKind.PEER.tool(), "query", standalone.toString(),
                "[\"Ledger\",{\"op\":\"select\",\"table\":\"Entry\",\"where\":[],\"columns\":[\"serial\"]}]").output();
        assertEquals("[{\"rows\":[{\"serial\":1},{\"serial\":2}]}]\n", rows.replace("{\"serial\":2},{\"serial\":1}", "{\"serial\":1},{\"serial\":2}"));
        try (ServerProcess theirs = ServerProcess.plan(ServerKind.PEER, directory).database(file).start()) {
            Program.of(ServerKind.PEER.client(), "--timeout=30", "wait", theirs.remote(), "Ledger", "connected").output();
            assertEquals(2, Program.of(ServerKind.PEER.client(), "--format=csv", "--no-headings", "dump", theirs.remote(), "Ledger", "Entry", "serial").output()
                    .lines().filter(line -> line.matches("[12]")).count());
        }
    }

    @Test
    void aClusterBeginsWithWhatAServerOfOpenVSwitchHad() throws Exception {
        Path theirs = directory.resolve("theirs.db");
        Program.of(ServerKind.PEER.tool(), "create-cluster", theirs.toString(), LedgerSchema.in(directory).toString(), "tcp:127.0.0.1:1").output();
        try (Program.Running server = Program.of(ServerKind.PEER.server(), "--unixctl=none", "--remote=punix:" + directory.resolve("theirs.sock"),
                "-vconsole:off", theirs.toString()).start()) {
            Program.of(ServerKind.PEER.client(), "--timeout=30", "wait", "unix:" + directory.resolve("theirs.sock"), "Ledger", "connected").output();
            Program.of(ServerKind.PEER.client(), "transact", "unix:" + directory.resolve("theirs.sock"),
                    "[\"Ledger\",{\"op\":\"insert\",\"table\":\"Entry\",\"row\":{\"writer\":7,\"serial\":9}}]").output();
        }
        try (Cluster cluster = Cluster.begin(directory, theirs)) {
            assertEquals(Set.of(new Ledger.Entry(7, 9)), cluster.entries(0));
        }
    }

    @Test
    void serversComeAndGo() throws Exception {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int first = cluster.leader();
            for (int i = 0; i < 50; i++) {
                cluster.write(first, 1, i);
            }
            cluster.control(first, "ovsdb-server/compact", "Ledger");
            int late = cluster.join();
            assertEquals(50, cluster.entries(late).size());
            cluster.control(first, "cluster/leave", "Ledger");
            Waiting.until(Cluster.LIMIT, () -> !cluster.control(first, "ovsdb-server/list-dbs").contains("Ledger"), () -> cluster.server(first).tail());
            int next = cluster.leader();
            cluster.write(next, 2, 1);
            Program again = Program.of(ServerKind.OURS.appctl(), "-t", cluster.server(first).control().toString(), "ovsdb-server/add-db",
                    cluster.member(first).file().toString());
            Waiting.until(Cluster.LIMIT, () -> again.run().err().contains("server has left the cluster"), () -> again.run().toString());
            int lost = List.of(0, 1, 2).stream().filter(i -> i != first && i != next).findFirst().orElseThrow();
            cluster.server(lost).kill();
            cluster.control(next, "cluster/kick", "Ledger", cluster.member(lost).address());
            Waiting.until(Cluster.LIMIT, () -> !cluster.control(next, "cluster/status", "Ledger").contains(cluster.member(lost).address()),
                    () -> cluster.control(next, "cluster/status", "Ledger"));
            cluster.write(late, 2, 2);
            assertEquals(52, cluster.entries(late).size());
            cluster.server(lost).start();
            Waiting.until(Cluster.LIMIT, () -> !cluster.control(lost, "ovsdb-server/list-dbs").contains("Ledger"), () -> cluster.server(lost).tail());
            assertTrue(refusal(cluster, lost, "ovsdb-server/add-db", cluster.member(lost).file().toString()).contains("server has left the cluster"));
            assertFalse(cluster.server(first).logText().contains("Exception"), () -> cluster.server(first).tail());
        }
    }

    @Test
    void aKickDuringAnotherChangeOfMembersIsNotLost() throws IOException {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            List<String> others = List.of(cluster.member((leader + 1) % 3).address(), cluster.member((leader + 2) % 3).address());
            try (JsonRpcClient control = JsonRpcClient.connect(cluster.server(leader).control())) {
                List<JsonNode> kicks = others.stream().map(other -> control.request("cluster/kick", Json.of("['Ledger','" + other + "']"))).toList();
                kicks.forEach(kick -> control.reply(kick).expectResult());
            }
            Waiting.until(Cluster.LIMIT, () -> others.stream().noneMatch(cluster.control(leader, "cluster/status", "Ledger")::contains),
                    () -> cluster.control(leader, "cluster/status", "Ledger"));
            cluster.write(leader, 1, 1);
        }
    }

    @Test
    void noVoteIsTakenAwayThatTheMajorityNeeds() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            int live = (leader + 1) % 3;
            String needed = cluster.member(live).address();
            String down = cluster.member((leader + 2) % 3).address();
            cluster.server((leader + 2) % 3).kill();
            String reason = "without " + needed + " the cluster would have no majority: first start or kick " + down + " (see ovs-appctl cluster/kick)";
            assertEquals(reason, refusal(cluster, leader, "cluster/kick", "Ledger", needed));
            assertEquals(reason, refusal(cluster, live, "cluster/add-listener", "Ledger", needed));
            cluster.control(live, "cluster/leave", "Ledger");
            cluster.server(live).awaitLog("cannot leave the cluster yet, and will retry: " + reason);
            cluster.write(leader, 1, 1);

            cluster.control(leader, "cluster/kick", "Ledger", down);
            Waiting.until(Cluster.LIMIT, () -> !cluster.control(live, "ovsdb-server/list-dbs").contains("Ledger"), () -> cluster.server(live).tail());
            cluster.write(leader, 1, 2);
            assertEquals(2, cluster.entries(leader).size());
        }
    }

    @Test
    void aListenerHasTheDatabaseAndDoesNotCount() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            int listener = (leader + 1) % 3;
            assertTrue(refusal(cluster, listener, "cluster/add-listener", "Ledger", cluster.member(leader).address()).startsWith("server is the leader"));
            assertEquals("unknown server", refusal(cluster, leader, "cluster/add-listener", "Ledger", "tcp:127.0.0.1:1"));
            cluster.control(leader, "cluster/add-listener", "Ledger", cluster.member(listener).address());
            Waiting.until(Cluster.LIMIT, () -> cluster.control(leader, "cluster/status", "Ledger").contains("(listener)"),
                    () -> cluster.control(leader, "cluster/status", "Ledger"));
            cluster.write(leader, 1, 1);
            cluster.write(listener, 1, 2);
            assertEquals(2, cluster.entries(listener).size());
            cluster.server(listener).kill();
            cluster.write(leader, 1, 3);
            cluster.server(listener).start();
            cluster.awaitConnected(listener);
            cluster.write(listener, 1, 4);
            // Two of those that vote are needed, and there are two.
            cluster.control(leader, "cluster/transfer-leadership", "Ledger");
            Waiting.until(Cluster.LIMIT, () -> cluster.leader() == (leader + 2) % 3, () -> cluster.status(leader));
            cluster.write(listener, 1, 5);
        }
    }

    @Test
    @EmbeddedServers(false)
    void anotherElectionTimerIsUsedByAllAtOnceAndByThoseWhoComeLate() {
        try (Cluster cluster = Cluster.ofLedger(directory, 2)) {
            int leader = cluster.leader();
            int follower = 1 - leader;
            assertEquals("election timer must be changed through leader.", refusal(cluster, follower, "cluster/change-election-timer", "Ledger", "900"));
            assertEquals("election timer increase should not exceed the current value x 2.",
                    refusal(cluster, leader, "cluster/change-election-timer", "Ledger", "2001"));
            for (int timerMs = 2_000; timerMs < 600_000; timerMs *= 2) {
                assertEquals("change of election timer initiated.\n", cluster.control(leader, "cluster/change-election-timer", "Ledger", timerMs + "ms"));
                awaitTimer(cluster, timerMs);
            }
            // What is committed is told at once, however long the leader might be silent now.
            cluster.write(follower, 1, 0);
            // With the timer before this one, nobody would miss the leader for minutes.
            cluster.control(leader, "cluster/change-election-timer", "Ledger", "1100");
            cluster.join();
            awaitTimer(cluster, 1_100);
            cluster.server(leader).kill();
            cluster.write(follower, 1, 1);
            String status = cluster.control(cluster.leader(), "cluster/status", "Ledger");
            assertTrue(Pattern.compile("Vote: self\n\nLast Election started \\d+ ms ago, reason: timeout\nLast Election won: \\d+ ms ago\n"
                    + "Election timer: 1100\n").matcher(status).find(), status);
            Waiting.until(Cluster.LIMIT, () -> cluster.control(follower, "cluster/status", "Ledger").contains("\nDisconnections: 1\n"),
                    () -> cluster.control(follower, "cluster/status", "Ledger"));
            cluster.server(leader).start();
            awaitTimer(cluster, 1_100);
        }
    }

    @Test
    void aLeaderThatGivesTheDatabaseUpHandsOverFirst() {
        try (Cluster cluster = Cluster.ofLedger(directory, 3, 512_000)) {
            int leader = cluster.leader();
            awaitTimer(cluster, 512_000);
            cluster.control(leader, "ovsdb-server/remove-db", "Ledger");
            // Without that, nobody would miss the leader for minutes.
            cluster.write((leader + 1) % 3, 1, 1);
        }
    }

    private static String refusal(Cluster cluster, int server, String... words) {
        Program.Outcome outcome = Program.of(ServerKind.OURS.appctl(), "-t", cluster.server(server).control().toString()).with(words).run();
        assertEquals(2, outcome.status(), outcome.toString());
        return outcome.err().lines().findFirst().orElse("");
    }

    private static void awaitTimer(Cluster cluster, int timerMs) {
        for (int i = 0; i < cluster.size(); i++) {
            int server = i;
            Waiting.until(Cluster.LIMIT, () -> cluster.control(server, "cluster/status", "Ledger").contains("\nElection timer: " + timerMs + "\n"),
                    () -> cluster.control(server, "cluster/status", "Ledger") + cluster.server(server).tail());
        }
    }

    @Test
    void aServerCanLeaveOthersThatDoNotAnswer() {
        try (Cluster cluster = Cluster.ofLedger(directory, 2)) {
            cluster.server(1).kill();
            cluster.control(0, "cluster/leave", "Ledger");
            assertTrue(refusal(cluster, 0, "cluster/leave", "now", "Ledger").startsWith("unknown option now"));
            assertTrue(cluster.control(0, "ovsdb-server/list-dbs").contains("Ledger"), "the others have not agreed");
            cluster.control(0, "cluster/leave", "--force", "Ledger");
            Waiting.until(Cluster.LIMIT, () -> !cluster.control(0, "ovsdb-server/list-dbs").contains("Ledger"), () -> cluster.server(0).tail());
            assertTrue(refusal(cluster, 0, "ovsdb-server/add-db", cluster.member(0).file().toString()).contains("server has left the cluster"));
        }
    }

    @Test
    @EmbeddedServers(false)
    void whatIsLeftOfAClusterCanBeginAnother() {
        try (Cluster cluster = Cluster.ofLedger(directory, 2)) {
            cluster.write(0, 1, 1);
            cluster.server(1).kill();
            assertEquals("", cluster.control(0, "cluster/leave", "Ledger"));
            assertEquals("already in progress leaving cluster", refusal(cluster, 0, "cluster/leave", "Ledger"));
            assertTrue(cluster.control(0, "cluster/status", "Ledger").contains("\nStatus: leaving cluster\n"));
            String file = cluster.member(0).file().toString();
            assertTrue(Cluster.tool("recover-cluster", file).run().err().contains("lock"), "the server runs");
            cluster.server(0).kill();
            String before = Cluster.tool("db-cid", file).output();
            Program.Outcome recovery = Cluster.tool("recover-cluster", file).run();
            assertTrue(recovery.status() == 0 && recovery.err().contains("writes that only other members had are lost"), recovery.toString());
            assertNotEquals(before, Cluster.tool("db-cid", file).output());
            cluster.server(0).start();
            cluster.awaitConnected(0);
            cluster.write(0, 1, 2);
            assertEquals(Set.of(new Ledger.Entry(1, 1), new Ledger.Entry(1, 2)), cluster.entries(0));
            cluster.server(1).start();
            cluster.write(0, 1, 3);
            String status = cluster.control(0, "cluster/status", "Ledger");
            assertFalse(status.contains(cluster.member(1).address()), status);
            status = cluster.control(1, "cluster/status", "Ledger");
            assertTrue(status.contains("\nStatus: disconnected from the cluster") && status.contains("\nCluster ID: " + before.substring(0, 4)), status);
        }
    }

    @Test
    @EmbeddedServers(false)
    void membersCanReachEachOtherByUnixSockets() throws Exception {
        Path sockets = Files.createDirectories(directory.resolve("longer-than-the-address-of-a-socket-".repeat(4)));
        String scheme = "unix:" + sockets.getFileName() + "/";
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), scheme, List.of())) {
            cluster.join();
            String joined = cluster.control(cluster.join(), "cluster/status", "Ledger");
            assertTrue(joined.contains("\nStatus: cluster member\nRole: "), joined);
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            cluster.write(follower, 1, 1);
            cluster.server(leader).kill();
            cluster.write(follower, 1, 2);
            assertTrue(Files.exists(sockets.resolve("member-" + leader + ".raft")), "there is nothing to be replaced by the next start");
            cluster.server(leader).start();
            cluster.awaitConnected(leader);
            cluster.write(leader, 1, 3);
            int late = cluster.join();
            assertEquals(3, cluster.entries(late).size());
            cluster.control(follower, "cluster/leave", "Ledger");
            Waiting.until(Cluster.LIMIT, () -> !Files.exists(sockets.resolve("member-" + follower + ".raft")), () -> cluster.server(follower).tail());
            cluster.write(late, 1, 4);
            String status = cluster.control(late, "cluster/status", "Ledger");
            assertTrue(status.startsWith("member-3\n") && status.contains("\nAddress: " + cluster.member(late).address() + "\n")
                    && status.contains(" at " + cluster.member(leader).address() + ")") && !status.contains(cluster.member(follower).address()), status);
            assertEquals(cluster.member(late).address() + "\n", Cluster.tool("db-local-address", cluster.member(late).file().toString()).output());
            String log = Cluster.tool("show-log", cluster.member(late).file().toString()).output();
            assertTrue(log.contains("(\"" + cluster.member(leader).address() + "\")"), log);
            // The socket can close before the file records the departure.
            cluster.server(follower).awaitLog("storage disconnected permanently");
            Program.Outcome check = Cluster.tool("check-cluster", cluster.member(late).file().toString(), cluster.member(follower).file().toString()).run();
            assertTrue(check.status() == 0 && check.err().isEmpty() && check.out().contains("shows that the server left the cluster"), check.toString());
            cluster.server(late).stop();
            assertFalse(Files.exists(sockets.resolve("member-3.raft")));
        }
    }
}
