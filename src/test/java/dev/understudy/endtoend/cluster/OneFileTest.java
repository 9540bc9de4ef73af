package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member's file holds all of its state, whatever tools do to the file and to its directory. */
@Timeout(240)
@Tag("long")
@EmbeddedServers
class OneFileTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int COPIES = 6;
    private static final int WRITES_PER_COPY = 300;

    @TempDir
    Path directory;

    private Set<Ledger.Entry> entriesOfCopy(ServerKind tool, Path copy) throws IOException {
        Path standalone = directory.resolve("standalone.db");
        Files.deleteIfExists(standalone);
        Program.of(tool.tool(), "check-cluster", copy.toString()).output();
        Program.of(tool.tool(), "cluster-to-standalone", standalone.toString(), copy.toString()).output();
        String rows = Program.of(ServerKind.PEER.tool(), "query", standalone.toString(),
                "[\"Ledger\",{\"op\":\"select\",\"table\":\"Entry\",\"where\":[],\"columns\":[\"writer\",\"serial\"]}]").output();
        Set<Ledger.Entry> entries = new HashSet<>();
        Json.of(rows).get(0).get("rows").forEach(row -> entries.add(new Ledger.Entry(row.get("writer").asLong(), row.get("serial").asLong())));
        return entries;
    }

    /**
     * A copy that overtakes a write ends within a record, and check-cluster reports that. LiveCopyTest restores such copies. A record is a header line and a
     * line of JSON.
     */
    private static void dropIncompleteLastRecord(Path copy) throws IOException {
        String text = Files.readString(copy, StandardCharsets.ISO_8859_1);
        Files.writeString(copy, text.substring(0, text.lastIndexOf("}\n") + "}\n".length()), StandardCharsets.ISO_8859_1);
    }

    @Test
    void aCopyTakenUnderWritesAndCompactionsIsAWholeDatabaseForBothTools() throws Exception {
        try (Cluster cluster = Cluster.ofLedger(directory, 1); Writers writers = new Writers(cluster.forClients(), 2, 1, 4, PATIENCE, 5)) {
            writers.start();
            Waiting.until(Cluster.LIMIT, writers::allWrite, () -> "nobody writes: " + writers.refusals());
            Map<Path, Set<Ledger.Entry>> copies = new LinkedHashMap<>();
            for (int round = 1; round <= COPIES; round++) {
                int due = round * WRITES_PER_COPY;
                Waiting.until(Cluster.LIMIT, () -> writers.acknowledged() >= due, () -> "no writes: " + writers.refusals());
                Path copy = directory.resolve("copy-" + round + ".db");
                CompletableFuture<String> compaction = CompletableFuture.supplyAsync(() -> cluster.control(0, "ovsdb-server/compact", "Ledger"));
                copies.put(copy, cluster.entries(0));
                Program.of("cp", cluster.member(0).file().toString(), copy.toString()).output();
                dropIncompleteLastRecord(copy);
                compaction.join();
            }
            writers.stop();
            for (Map.Entry<Path, Set<Ledger.Entry>> copy : copies.entrySet()) {
                for (ServerKind tool : ServerKind.values()) {
                    assertTrue(entriesOfCopy(tool, copy.getKey()).containsAll(copy.getValue()), tool + " misses rows");
                }
            }
            Path copy = directory.resolve("copy-" + COPIES + ".db");
            for (String command : List.of("db-name", "db-cid", "db-sid", "db-local-address", "db-is-clustered", "show-log")) {
                assertEquals(Program.of(ServerKind.PEER.tool(), command, copy.toString()).output(), Cluster.tool(command, copy.toString()).output(), command);
            }
        }
    }

    private List<String> besideTheFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.contains(".db.") && !name.endsWith("~lock~")).sorted().toList();
        }
    }

    @Test
    @EmbeddedServers(false)
    void everythingElseCanBeDeletedAndTheFileRenamed() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 2)) {
            cluster.write(0, 1, 1);
            assertEquals(List.of(".member-0.db.member", ".member-1.db.member"), besideTheFiles());
            for (String name : besideTheFiles()) {
                Files.delete(directory.resolve(name));
            }
            cluster.write(1, 1, 2);
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            cluster.join();
            String id = cluster.control(1, "cluster/sid", "Ledger");
            Waiting.until("the hints are back", () -> besideTheFiles().containsAll(List.of(".member-0.db.member", ".member-1.db.member")));
            cluster.server(1).kill();
            cluster.server(2).stop();
            Path moved = Files.move(cluster.member(1).file(), Files.createDirectory(directory.resolve("elsewhere")).resolve("other.db"));
            try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).name("moved").database(moved).start()) {
                server.awaitLog("ovsdb-server (Open vSwitch)");
                Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "cluster/trust-file", "Ledger").output();
                cluster.awaitConnected(0);
                cluster.write(0, 1, 3);
                assertEquals(id, Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "cluster/sid", "Ledger").output());
            }
            assertEquals(3, entriesOfCopy(ServerKind.PEER, moved).size());
        }
    }

    @Test
    void theRecordOfAConversionSoonLeavesTheFile() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.write(0, 1, 1);
            Path file = cluster.member(0).file();
            Path schema = Files.writeString(directory.resolve("next.ovsschema"), LedgerSchema.TEXT.replace("1.0.0", "1.1.0"));
            cluster.client(0, "convert", cluster.server(0).remote(), schema.toString());
            Waiting.until(Cluster.LIMIT, () -> !Files.readString(file).contains("\"1.0.0\""), () -> cluster.server(0).tail());
            assertEquals(1, entriesOfCopy(ServerKind.PEER, file).size());
        }
    }

    /**
     * The followers lose the entry as a power cut would, before they have synced it. Freezing them would not do: the leader stores an entry while it sends it,
     * and it sends nothing while a heartbeat is unanswered.
     */
    @Test
    @EmbeddedServers(false)
    void transactionsThatWereNeverCommittedSoonLeaveTheFile() throws Exception {
        try (Cluster cluster = Cluster.withSickDisks(directory, 3, Cluster.PATIENT_TIMER_MS)) {
            int leader = cluster.leader();
            List<Integer> others = List.of((leader + 1) % 3, (leader + 2) % 3);
            Path file = cluster.member(leader).file();
            cluster.write(leader, 1, 1);
            Map<Path, byte[]> synced = new LinkedHashMap<>();
            for (int other : others) {
                Waiting.until(Cluster.LIMIT, () -> cluster.entries(other).size() == 1, cluster.server(other)::tail);
                cluster.disk(other).hang();
                synced.put(cluster.member(other).file(), Files.readAllBytes(cluster.member(other).file()));
            }
            try (JsonRpcClient client = cluster.server(leader).connect()) {
                client.request("transact", Json.of("['Ledger',{'op':'insert','table':'Entry','row':{'writer':777777,'serial':1}}]"));
                Waiting.until(Cluster.LIMIT, () -> Files.readString(file).contains("\"writer\":777777"), () -> cluster.server(leader).tail());
                cluster.server(leader).kill();
            }
            for (int other : others) {
                cluster.server(other).kill();
                cluster.disk(other).heal();
                Files.write(cluster.member(other).file(), synced.get(cluster.member(other).file()));
            }
            cluster.start(others.getFirst(), others.getLast());
            cluster.write(cluster.leader(), 1, 2);
            cluster.server(leader).start();
            Waiting.until(Cluster.LIMIT, () -> !Files.readString(file).contains("\"writer\":777777"), () -> cluster.server(leader).tail());
            assertEquals(Set.of(new Ledger.Entry(1, 1), new Ledger.Entry(1, 2)), entriesOfCopy(ServerKind.PEER, file));
        }
    }

    @Test
    void aFileThatIsMadeWithTheIdOfALostMemberGetsANewOne() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            cluster.write(0, 1, 1);
            Cluster.Member lost = cluster.member(2);
            String file = lost.file().toString();
            String id = Cluster.tool("db-sid", file).output();
            Path header = Files.writeString(directory.resolve("header"), Cluster.tool("db-raft-header", file).output());
            lost.server().kill();
            Files.delete(lost.file());
            Cluster.tool("rejoin-cluster", file, header.toString(), lost.address(), cluster.member(0).address()).output();
            Path same = directory.resolve("same.db");
            Cluster.tool("--cid", Cluster.tool("db-cid", file).output().strip(), "--sid", id.strip(), "join-cluster", same.toString(), "Ledger", lost.address(),
                    cluster.member(0).address()).output();
            assertEquals(Files.readString(same), Files.readString(lost.file()));
            assertEquals(id, Cluster.tool("db-sid", file).output());
            lost.server().start();
            cluster.awaitOk(2);
            assertEquals(1, cluster.entries(2).size());
            assertNotEquals(id, Cluster.tool("db-sid", file).output());
        }
    }

    @Test
    void whenAllLeaveAtOnceAllButOneGo() {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            IntStream.range(0, 3).mapToObj(member -> Program.of(ServerKind.PEER.appctl(), "-t", cluster.server(member).control().toString(), "cluster/leave",
                    "Ledger").start()).toList().forEach(leave -> {
                        try (leave) {
                            leave.await(Cluster.LIMIT);
                        }
                    });
            Waiting.until(Cluster.LIMIT, () -> IntStream.range(0, 3).filter(member -> cluster.row(member).isMissingNode()).count() == 2,
                    () -> cluster.server(0).tail() + cluster.server(1).tail() + cluster.server(2).tail());
        }
    }
}
