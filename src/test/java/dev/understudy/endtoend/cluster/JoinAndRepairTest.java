package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that join, listen, or have damaged files end up as members, or say why they do not. */
@Timeout(180)
@Tag("long")
@EmbeddedServers
class JoinAndRepairTest {
    private static final Set<Ledger.Entry> WRITTEN = Set.of(new Ledger.Entry(1, 1));
    private static final Pattern LOST_ELECTION = Pattern.compile("round \\d+: result (REJECTED|TIMEOUT)");

    @TempDir
    Path directory;

    @Test
    @EmbeddedServers(false)
    void aListenerOutlivesPausesOfTheLeaderAndRepairsAndHoldsUpNoJoin() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            int listener = addListener(cluster);
            checkPauseOfLeader(cluster, listener, 1);
            damageAndRepair(cluster, listener);
            checkPauseOfLeader(cluster, listener, 2);

            // Repair it again, because an election resets what the leader knows of the listener.
            damageAndRepair(cluster, listener);
            cluster.awaitOk(cluster.leader());
            cluster.server(listener).stop();
            cluster.write(cluster.join(), 1, 3);
            cluster.server(listener).start();
            awaitEntries(cluster, listener, 3);
        }
    }

    private static void checkPauseOfLeader(Cluster cluster, int listener, int serial) {
        int leader = cluster.leader();
        signal(cluster, leader, "-STOP");
        // The other voter reports this after several election timeouts, which the listener has then gone through too.
        int voter = 3 - leader - listener;
        Waiting.until(Cluster.LIMIT, () -> !cluster.row(voter).path("connected").asBoolean(true), () -> cluster.status(voter));
        signal(cluster, leader, "-CONT");
        cluster.write(cluster.leader(), 1, serial);
        awaitEntries(cluster, listener, serial);
        cluster.awaitOk(listener);
    }

    private static void awaitEntries(Cluster cluster, int member, int lastSerial) {
        Set<Ledger.Entry> written = IntStream.rangeClosed(1, lastSerial).mapToObj(serial -> new Ledger.Entry(1, serial)).collect(Collectors.toSet());
        cluster.awaitConnected(member);
        Waiting.until(Cluster.LIMIT, () -> cluster.entries(member).equals(written), cluster.server(member)::tail);
    }

    /** Turns a follower into a listener, and returns its number. */
    private static int addListener(Cluster cluster) {
        int leader = cluster.leader();
        int listener = (leader + 1) % 3;
        cluster.control(leader, "cluster/add-listener", "Ledger", cluster.member(listener).address());
        awaitListening(cluster, listener);
        return listener;
    }

    private static void awaitListening(Cluster cluster, int listener) {
        Waiting.until(Cluster.LIMIT, () -> cluster.status(listener).contains("(self) (listener)"), () -> cluster.status(listener));
    }

    private static void damageAndRepair(Cluster cluster, int listener) throws IOException {
        cluster.server(listener).stop();
        Files.delete(cluster.server(listener).log());
        cluster.loseEnd(listener);
        cluster.server(listener).start();
        cluster.server(listener).awaitLog("|WARN|Ledger: repairing itself: ");
        cluster.awaitOk(listener);
        awaitListening(cluster, listener);
    }

    private static void signal(Cluster cluster, int member, String signal) {
        Program.of("kill", signal, Long.toString(cluster.server(member).pid())).output();
    }

    /** Changes the first byte of a text in a file, in place. */
    private static void flipAByte(Path file, String text) throws IOException {
        int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            bytes.write(text.charAt(0) ^ 1);
        }
    }

    @Test
    void aServerJoinsAfterTwoCompactionsWithNoWriteInBetween() {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.write(0, 1, 1);
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            assertEquals(WRITTEN, cluster.entries(cluster.join()));
        }
    }

    @Test
    void aLeaderReplacesASnapshotThatHasRottedAndTheJoinerCleansUp() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.write(0, 1, 1);
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            flipAByte(cluster.member(0).file(), "compacting database");
            int joined = cluster.join();
            assertEquals(WRITTEN, cluster.entries(joined));
            cluster.server(0).awaitLog("is damaged; writing a new snapshot");
            Path joinedFile = cluster.member(joined).file();
            assertFalse(Files.exists(joinedFile.resolveSibling("." + joinedFile.getFileName() + ".received.tmp")));
        }
    }

    @Test
    @EmbeddedServers(false)
    void aJoinThatIsStuckNamesItsCause() {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            signal(cluster, 0, "-STOP");
            int joiner = cluster.beginToJoin();
            cluster.server(joiner).awaitLog("|WARN|Ledger: cannot find the cluster to join: ");
            assertTrue(cluster.control(joiner, "understudy/status").contains(cluster.member(0).address() + " does not answer"));
            signal(cluster, 0, "-CONT");
            cluster.awaitOk(joiner);
        }
    }

    @Test
    void aMemberThatCannotInstallASnapshotSaysWhyOnBothSidesAndLosesNothing() {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            int behind = (leader + 1) % 3;
            cluster.server(behind).stop();
            // More than a leader keeps in memory.
            for (int serial = 1; serial <= 100; serial++) {
                cluster.write(leader, 1, serial);
            }
            // Both, because a busy machine may cause an election.
            List<Integer> running = List.of(leader, (leader + 2) % 3);
            running.forEach(member -> cluster.control(member, "ovsdb-server/compact", "Ledger"));
            // A mount point cannot be replaced.
            String file = cluster.member(behind).file().toString();
            Program.of("mount", "--bind", file, file).output();
            try {
                cluster.server(behind).start();
                cluster.server(behind).awaitLog("this server cannot install the leader's snapshot: ");
                Waiting.until(Cluster.LIMIT, () -> running.stream().anyMatch(member -> cluster.server(member).tail().contains("cannot replicate the snapshot")),
                        () -> cluster.server(leader).tail());
            } finally {
                Program.of("umount", "--lazy", file).output();
            }
            cluster.awaitOk(behind);
            assertEquals(100, cluster.entries(behind).size());
        }
    }

    /** What befalls the file of a member that is stopped. */
    enum Damage { LOG, SNAPSHOT, FIRST_LINE, END, EMPTY, MISSING }

    /** One cluster goes through all kinds of damage, because each repair leaves it whole. */
    @TestFactory
    Stream<DynamicTest> aMemberWithDamagedFilesRepairsItself() {
        Cluster cluster = Cluster.ofLedger(directory, 3);
        return Stream.of(Damage.values()).map(damage -> DynamicTest.dynamicTest(damage.name(), () -> checkRepair(cluster, damage))).onClose(cluster::close);
    }

    private void checkRepair(Cluster cluster, Damage damage) throws IOException {
        int member = (cluster.leader() + 1) % 3;
        int serial = damage.ordinal() + 1;
        cluster.write(member, 1, serial);
        Set<Ledger.Entry> written = cluster.entries(member);
        String before = cluster.control(member, "cluster/sid", "Ledger").strip();
        cluster.server(member).stop();
        // Remove the traces of earlier repairs.
        Files.delete(cluster.server(member).log());
        Program.of("sh", "-c", "rm -rf -- *.damaged-*").in(directory).output();
        Path file = cluster.member(member).file();
        switch (damage) {
            case LOG -> flipAByte(file, "serial\":" + serial);
            case SNAPSHOT -> flipAByte(file, "tables");
            case FIRST_LINE -> flipAByte(file, "OVSDB");
            case END -> cluster.loseEnd(member);
            case EMPTY -> Files.write(file, new byte[0]);
            case MISSING -> Files.delete(file);
        }
        cluster.server(member).start();
        cluster.awaitOk(member);
        assertEquals(written, cluster.entries(member));
        cluster.server(member).awaitLog("|WARN|Ledger: repairing itself: ");
        assertNotEquals(before, cluster.control(member, "cluster/sid", "Ledger").strip());
        int leader = cluster.leader();
        Waiting.until(Cluster.LIMIT, () -> cluster.status(leader).lines().filter(line -> line.contains(" at tcp:")).count() == 3, () -> cluster.status(leader));
        if (damage != Damage.MISSING) {
            Waiting.until(Cluster.LIMIT, () -> cluster.control(member, "understudy/status").contains(".damaged-"), () -> cluster.server(member).tail());
        }
    }

    @Test
    @EmbeddedServers(false)
    void aDamagedMemberNeitherVotesNorTouchesItsFilesUntilTheOthersHaveALeader() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            cluster.server(2).stop();
            cluster.write(0, 1, 1);
            cluster.server(0).kill();
            cluster.server(1).kill();
            Path log = cluster.loseEnd(1);
            Program.Outcome refusal = ServerProcess.plan(ServerKind.OURS, directory).database(cluster.member(1).file()).option("--no-self-repair")
                    .startAndFail();
            assertTrue(refusal.status() == 1 && refusal.err().contains(log + ": is damaged: ") && refusal.err().contains("join-cluster"),
                    refusal.toString());
            Program.Outcome check = Cluster.tool("check-cluster", cluster.member(1).file().toString()).run();
            assertTrue(check.status() == 1 && check.err().contains(log.toString()), check.toString());
            cluster.start(1, 2);
            // Member 2 would win these elections with the vote of the damaged member.
            cluster.control(2, "vlog/set", "ratis:file:info");
            Waiting.until(Cluster.LIMIT, () -> LOST_ELECTION.matcher(cluster.server(2).logText()).results().count() >= 2, cluster.server(2)::tail);
            String status = cluster.control(1, "understudy/status", "--check");
            assertTrue(status.startsWith("failed") && status.contains(log + ": is damaged: "), status);
            assertTrue(Files.exists(log));
            assertFalse(cluster.row(2).path("leader").asBoolean());
            cluster.server(0).start();
            cluster.awaitOk(1);
            assertEquals(WRITTEN, cluster.entries(1));
            cluster.awaitConnected(2);
            assertEquals(WRITTEN, cluster.entries(2));
        }
    }

    /** Each is a way to begin another cluster with the database of a stopped member. */
    @ParameterizedTest
    @ValueSource(strings = {"recover-cluster", "create-cluster", "cluster-to-standalone", "restore"})
    void theIndexNeverGoesBack(String way) throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            for (int serial = 1; serial <= 20; serial++) {
                cluster.write(0, 1, serial);
            }
            for (int round = 1; round <= 2; round++) {
                cluster.write(0, 2, round);
                long seen = cluster.row(0).path("index").asLong();
                cluster.server(0).stop();
                recreate(cluster.member(0), way, directory.resolve("old-" + round));
                cluster.server(0).start();
                cluster.awaitConnected(0);
                if (way.equals("restore")) {
                    Program.of(ServerKind.PEER.client(), "restore", cluster.server(0).remote()).input(directory.resolve("old-" + round)).output();
                }
                assertTrue(cluster.row(0).path("index").asLong() > seen, seen + " before " + cluster.row(0));
            }
            assertEquals(22, cluster.entries(cluster.join()).size());
        }
    }

    private static void recreate(Cluster.Member member, String way, Path scratch) throws IOException {
        Path file = member.file();
        if (way.equals("recover-cluster")) {
            Cluster.tool(way, file.toString()).output();
            Files.delete(Path.of(file + ".lost"));
            return;
        }
        Path next = Path.of(scratch + ".next");
        if (way.equals("restore")) {
            Cluster.tool("cluster-to-standalone", scratch.toString(), file.toString()).output();
            Cluster.tool("create-cluster", next.toString(), LedgerSchema.in(file.getParent()).toString(), member.address()).output();
        } else if (way.equals("cluster-to-standalone")) {
            Cluster.tool(way, scratch.toString(), file.toString()).output();
            // Open vSwitch's tool knows nothing of the index either.
            Program.of(ServerKind.PEER.tool(), "create-cluster", next.toString(), scratch.toString(), member.address()).output();
        } else {
            Cluster.tool(way, next.toString(), file.toString(), member.address()).output();
        }
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
