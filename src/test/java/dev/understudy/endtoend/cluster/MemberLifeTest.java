package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.raft.FileConversion;
import dev.understudy.cluster.raft.LogKind;
import dev.understudy.cluster.raft.LogListener;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.net.rpc.Network;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that cannot go on is found, says why, and is one again as soon as it can. Needs root, for disks that fill up. */
@Timeout(300)
@Tag("long")
@EmbeddedServers
class MemberLifeTest {
    private static final int DISK_MEGABYTES = 24;

    @TempDir
    Path directory;

    private final List<Path> disks = new ArrayList<>();

    @AfterEach
    void unmount() {
        disks.forEach(disk -> Program.of("umount", "-l", disk.toString()).output());
        disks.clear();
    }

    /** Gives the members with the first numbers small disks of their own. */
    private void mount(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Path disk = Files.createDirectory(directory.resolve("disk-" + i));
            Program.of("mount", "-t", "tmpfs", "-o", "size=" + DISK_MEGABYTES + "m", "tmpfs", disk.toString()).output();
            disks.add(disk);
        }
    }

    private static Path ballast(Path disk) {
        return disk.resolve("ballast");
    }

    private static void fill(Path disk) {
        try (OutputStream out = Files.newOutputStream(ballast(disk))) {
            while (true) {
                out.write(new byte[4096]);
            }
        } catch (IOException full) {
            assertEquals("No space left on device", full.getMessage());
        }
    }

    private static String status(Cluster cluster, int server) {
        return cluster.control(server, "cluster/status", "Ledger");
    }

    private static void awaitFailure(Cluster cluster, int server, String reason) {
        Waiting.until(Cluster.LIMIT, () -> status(cluster, server).contains("\nStatus: failed\n"), () -> cluster.server(server).tail());
        Pattern line = Pattern.compile("ERR\\|Ledger: this server has stopped participating in its cluster: .*" + reason);
        Waiting.until(Cluster.LIMIT, () -> line.matcher(cluster.server(server).logText()).find(), () -> cluster.server(server).tail());
        assertTrue(cluster.control(server, "understudy/status").contains("database Ledger: failed"), () -> cluster.control(server, "understudy/status"));
    }

    /** The election timer is longer than this test waits. */
    @Test
    @EmbeddedServers(false)
    void aLeaderWhoseProcessEndsIsReplacedWithoutTheElectionTimer() {
        try (Cluster cluster = Cluster.ofLedger(directory, 3, 600_000)) {
            cluster.server(cluster.leader()).kill();
            cluster.write(cluster.leader(), 1, 1);
            assertEquals(1, cluster.entries(cluster.leader()).size());
        }
    }

    private static List<Integer> followers(int leader) {
        return List.of((leader + 1) % 3, (leader + 2) % 3);
    }

    @Test
    void anElectionNeedsNoFreeSpace() throws IOException {
        mount(3);
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            int leader = cluster.leader();
            cluster.write(leader, 1, 1);
            followers(leader).forEach(other -> fill(disks.get(other)));
            cluster.server(leader).kill();
            int next = cluster.leader();
            cluster.write(next, 1, 2);
            assertEquals(Set.of(new Ledger.Entry(1, 1), new Ledger.Entry(1, 2)), cluster.entries(next));
        }
    }

    @Test
    void whoCannotSaveAVoteVotesAgainOnceItCan() {
        try (Cluster cluster = Cluster.withSickDisks(directory, 3, 1_000)) {
            int leader = cluster.leader();
            cluster.write(leader, 1, 1);
            List<Integer> others = followers(leader);
            others.forEach(other -> cluster.disk(other).fail());
            cluster.server(leader).kill();
            Waiting.until(Cluster.LIMIT, () -> others.stream().anyMatch(other -> cluster.server(other).logText().contains("Input/output error")),
                    () -> status(cluster, others.getFirst()) + status(cluster, others.getLast()));
            others.forEach(other -> cluster.disk(other).heal());
            int next = cluster.leader();
            cluster.write(next, 1, 2);
            assertEquals(Set.of(new Ledger.Entry(1, 1), new Ledger.Entry(1, 2)), cluster.entries(next));
        }
    }

    @Test
    void aServerStartsOnAFullDiskAndIsAMemberOnceThereIsSpace() throws IOException {
        mount(1);
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.write(0, 1, 1);
            cluster.server(0).stop();
            fill(disks.getFirst());
            cluster.server(0).start();
            awaitFailure(cluster, 0, "No space left on device");
            Files.delete(ballast(disks.getFirst()));
            cluster.awaitConnected(0);
            cluster.write(0, 1, 2);
        }
    }

    /** Adds an entry of a kind that does not exist yet to the log of the only member, which is stopped. */
    private static void addUnknownEntry(Path file) throws IOException {
        try (ClusterFile named = ClusterFile.open(file, new FileLocks(), new LocalDisk())) {
            new FileConversion(named, new RandomUuids(), 0).open();
            ClusterHeader header = named.header();
            LogListener deaf = (LogListener) Proxy.newProxyInstance(LogListener.class.getClassLoader(), new Class<?>[] {LogListener.class},
                    (proxy, method, arguments) -> method.getReturnType() == boolean.class ? false : null);
            String self = header.serverId().toString();
            MemberSettings settings = new MemberSettings(LogKind.DATABASE, header.clusterId(), self, header.localAddress(), file.getParent(), file.getParent(),
                    named, true, Map.of(self, header.localAddress()), named.electionTimerMs(), null, Network.SOCKETS);
            try (Member member = new Member(settings, deaf, Long.MAX_VALUE)) {
                byte[] entry = "{\"term\":1,\"tomorrow\":true}\n".getBytes(StandardCharsets.UTF_8);
                Waiting.until(Cluster.LIMIT, () -> member.propose(member.term(), entry) != Member.NOT_TAKEN, () -> "not taken");
                Waiting.until(Cluster.LIMIT, () -> member.status().committed() == member.status().last(), () -> "not committed");
            }
        }
    }

    @Test
    void anEntryOfALaterVersionStopsAMemberWithAClearMessage() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.write(0, 1, 1);
            cluster.server(0).stop();
            addUnknownEntry(cluster.member(0).file());
            cluster.server(0).start();
            awaitFailure(cluster, 0, "entry \\d+ of the log cannot be applied: .*unknown field \"tomorrow\" in a Raft log entry");
            assertFalse(cluster.row(0).path("connected").asBoolean());
        }
    }

    private static void signal(Cluster cluster, String signal) {
        Program.of("kill", signal, Long.toString(cluster.server(0).pid())).output();
    }

    @Test
    @EmbeddedServers(false)
    void aLeaderKeepsItsTermThroughAPause() {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            for (int timerMs = 2_000; timerMs <= 16_000; timerMs *= 2) {
                cluster.control(0, "cluster/change-election-timer", "Ledger", Integer.toString(timerMs));
                String line = "\nElection timer: " + timerMs + "\n";
                Waiting.until(Cluster.LIMIT, () -> status(cluster, 0).contains(line), () -> status(cluster, 0));
            }
            Pattern term = Pattern.compile("\nTerm: \\d+\n");
            String before = term.matcher(status(cluster, 0)).results().findFirst().orElseThrow().group();
            signal(cluster, "-STOP");
            Waiting.pause(2_000);
            signal(cluster, "-CONT");
            cluster.write(0, 1, 1);
            assertTrue(status(cluster, 0).contains(before), () -> status(cluster, 0) + cluster.server(0).tail());
        }
    }

    @Test
    void electionsAreToldInThePeersWords() {
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", List.of("-vraft:file:dbg"))) {
            cluster.join();
            cluster.join();
            cluster.server(0).awaitLog("|raft|INFO|term 1: elected leader by 1+ of 1 servers");
            int first = cluster.leader();
            cluster.server(first).kill();
            int next = cluster.leader();
            int last = 3 - first - next;
            Pattern election = Pattern.compile("(?s)INFO\\|term (\\d+): \\d+ ms timeout expired, starting election\n"
                    + ".*INFO\\|term \\1: elected leader by 2\\+ of 3 servers");
            Waiting.until(Cluster.LIMIT, () -> election.matcher(cluster.server(next).logText()).find(), () -> cluster.server(next).tail());
            String name = cluster.control(next, "cluster/sid", "Ledger").substring(0, 4);
            Pattern known = Pattern.compile("INFO\\|server " + name + " is leader for term \\d+");
            Waiting.until(Cluster.LIMIT, () -> known.matcher(cluster.server(last).logText()).find(), () -> cluster.server(last).tail());
            String history = cluster.control(next, "understudy/history", "Ledger");
            assertTrue(history.matches("(?s).*  backup  epoch .*  active  epoch .*" + name + ".*  elected leader\n"), history);

            cluster.server(last).kill();
            Waiting.until(Cluster.LIMIT, () -> cluster.server(next).logText().contains("raft|DBG|raft_is_connected: false"), () -> cluster.server(next).tail());
            Waiting.until(Cluster.LIMIT, () -> cluster.control(next, "understudy/history", "Ledger").endsWith("  no majority\n"),
                    () -> cluster.control(next, "understudy/history", "Ledger"));
        }
    }
}
