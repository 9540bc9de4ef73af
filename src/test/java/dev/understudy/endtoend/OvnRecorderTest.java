package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recorder beside Open vSwitch's servers, while OVN writes to them. With the newest Open vSwitch, the faults come several times. */
@Tag("long")
class OvnRecorderTest {
    private static final String NORTHBOUND = "OVN_Northbound";
    private static final int ROUNDS = ServerKind.PEER_IS_NEWEST ? 4 : 1;
    private static final String PACKET = "inport==\"ls1-p1\" && eth.src==00:00:00:00:01:01 && eth.dst==00:00:00:00:ff:01 && ip4.src==10.0.1.11"
            + " && ip4.dst==10.0.2.11 && ip.ttl==64 && icmp4";

    @TempDir
    Path directory;

    private final List<ServerProcess> members = new ArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final List<AutoCloseable> started = new ArrayList<>();
    private final AtomicInteger ports = new AtomicInteger();
    private Taps taps;
    private OvnNetwork network;
    private Recorded recorder;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started.reversed()) {
            each.close();
        }
    }

    @Test
    void besideACluster() throws IOException {
        tool("--election-timer=2000", "create-cluster", file(0).toString(), DatabaseFile.NORTHBOUND.toString(), raft(0));
        Path stale = Files.copy(file(0), directory.resolve("stale.db"));
        IntStream.of(1, 2).forEach(member -> tool("join-cluster", file(member).toString(), NORTHBOUND, raft(member), raft(0)));
        start(3);
        for (int round = 0; round < ROUNDS; round++) {
            whileWriting(() -> {
                ServerProcess leader = leader();
                leader.kill();
                addPort();
                leader.start();
            });
            awaitSettled();
            whileWriting(() -> {
                ServerProcess followed = followed();
                Servers.control(followed, "cluster/failure-test", "stop-raft-rpc");
                Waiting.until(Recorded.LIMIT, () -> followed() != followed, recorder.server()::tail);
                addPort();
                Servers.control(followed, "cluster/failure-test", "clear");
            });
            awaitSettled();
        }
        whileWriting(this::convert);
        // Open vSwitch's cluster may never answer a transaction that overlaps a conversion, and ovn-northd has no timeout.
        network.restartNorthd();
        awaitSettled();
        for (Runnable end : List.<Runnable>of(recorder.server()::kill, recorder.server()::stop)) {
            restartAfter(end);
            assertNotEquals(WatchingClient.ZERO, taps.taps().get(members.indexOf(followed())).asked().getLast(), "it asked for the whole database");
        }
        undoADeletion();
        recorder.awaitEqual(members.getFirst(), NORTHBOUND);
        assertTrue(recorder.requireStatesOf(file(0)) > 10);

        recorder.server().kill();
        members.forEach(ServerProcess::kill);
        Files.copy(stale, file(0), StandardCopyOption.REPLACE_EXISTING);
        members.getFirst().start();
        recorder.server().start();
        recorder.awaitStatus("has stale data");
        assertTrue(recorder.ask("status").contains("NOT_RECORDING"));
        assertTrue(Program.of(ServerKind.PEER.client(), "dump", recorder.server().remote(), NORTHBOUND, "Logical_Switch").output().contains("ls2"));
    }

    @Test
    void besideAStandaloneServer() throws IOException {
        tool("create", file(0).toString(), DatabaseFile.NORTHBOUND.toString());
        start(1);
        members.getFirst().kill();
        recorder.awaitStatus("NOT_RECORDING");
        members.getFirst().start();
        awaitSettled();
        recorder.requireStatesOf(file(0));
        restartAfter(recorder.server()::kill);
        undoADeletion();
        assertTrue(recorder.requireStatesOf(file(0)) > 3);
        // This compacts the source's file, so it comes last.
        whileWriting(this::convert);
        awaitSettled();
        undoADeletion();
    }

    private void start(int count) {
        for (int member = 0; member < count; member++) {
            Endpoint.Tcp port = new Endpoint.Tcp(Ports.free());
            members.add(keep(ServerProcess.plan(ServerKind.PEER, directory).name("north" + member).database(file(member)).listen(port).start()));
            addresses.add(new InetSocketAddress("127.0.0.1", port.port()));
        }
        String south = keep(ServerProcess.plan(ServerKind.PEER, directory).name("south")
                .database(DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND)).start()).remote();
        String north = members.stream().map(ServerProcess::remote).collect(Collectors.joining(","));
        network = keep(new OvnNetwork(directory, north, south, north, south, List.of()));
        awaitMembers();
        network.build();
        taps = keep(Taps.to(addresses));
        recorder = keep(Recorded.start(directory.resolve("recorded.db"), taps.remotes()));
        awaitSettled();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        started.add(resource);
        return resource;
    }

    private static void tool(String... words) {
        Program.of(ServerKind.PEER.tool()).with(words).output();
    }

    private Path file(int member) {
        return directory.resolve("north" + member + ".db");
    }

    private String raft(int member) {
        return "unix:" + directory.resolve(member + ".raft");
    }

    private ServerProcess leader() {
        ServerProcess[] leader = {members.getFirst()};
        Waiting.until(Recorded.LIMIT, () -> members.size() == 1 || members.stream().anyMatch(member -> {
            leader[0] = member;
            return Servers.control(member, "cluster/status", NORTHBOUND).contains("Role: leader");
        }), leader[0]::tail);
        return leader[0];
    }

    /** The member to which the recorder connected last. */
    private ServerProcess followed() {
        String log = recorder.server().logText();
        List<Integer> places = taps.taps().stream().map(tap -> log.lastIndexOf(tap.remote() + ": connected")).toList();
        return members.get(places.indexOf(places.stream().max(Integer::compare).orElseThrow()));
    }

    private void awaitMembers() {
        members.forEach(member -> Program.of(ServerKind.PEER.client(), "wait", member.remote(), NORTHBOUND, "connected").limit(Recorded.LIMIT).output());
    }

    private void awaitSettled() {
        awaitMembers();
        network.north("--wait=sb", "sync");
        recorder.awaitEqual(leader(), NORTHBOUND);
        recorder.awaitStatus(": ok");
    }

    private void addPort() {
        String port = "vm" + ports.incrementAndGet();
        String north = members.stream().map(ServerProcess::remote).collect(Collectors.joining(","));
        Program add = Program.of(ServerKind.installed("/usr/bin/ovn-nbctl"), "--db=" + north, "--timeout=10", "--may-exist", "lsp-add", "ls3", port);
        Waiting.until(Recorded.LIMIT, () -> add.run().status() == 0, () -> add.run().toString());
    }

    private void whileWriting(Runnable fault) {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            do {
                addPort();
                Waiting.pause(ServerKind.PEER_IS_NEWEST ? 100 : 500);
            } while (!isOver.get());
        }, task -> Thread.ofPlatform().daemon().start(task));
        try {
            fault.run();
        } finally {
            isOver.set(true);
            writer.join();
        }
    }

    private void convert() {
        try {
            ObjectNode schema = (ObjectNode) Json.parse(Files.readString(DatabaseFile.NORTHBOUND));
            schema.put("version", "99.0.0").remove("cksum");
            schema.withObject("/tables/Logical_Switch/columns").set("note", Json.of("{'type':'string'}"));
            Path next = Files.writeString(directory.resolve("next.ovsschema"), schema.toString());
            Program convert = Program.of(ServerKind.PEER.client(), "convert", leader().remote(), next.toString());
            Waiting.until(Recorded.LIMIT, () -> convert.run().status() == 0, () -> convert.run().toString());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        Waiting.until(Recorded.LIMIT, () -> recorder.ask("log").contains("converted to schema version 99.0.0"), () -> recorder.ask("log"));
    }

    private void restartAfter(Runnable end) {
        end.run();
        String name = "missed" + ports.incrementAndGet();
        network.north("--wait=sb", "ls-add", name);
        network.north("--wait=sb", "lsp-add", name, name + "-port");
        recorder.server().start();
        awaitSettled();
        String entry = recorder.ask("show", recorder.idOf(name + "-port"));
        assertTrue(entry.contains("net change") && entry.contains("Logical_Switch " + name + " ") && entry.contains("Open vSwitch does not report it"), entry);
    }

    private String trace() {
        network.north("--wait=sb", "sync");
        return Program.of(ServerKind.installed("/usr/bin/ovn-trace"), "--db=" + network.southRemotes(), "--minimal", "ls1", PACKET).output();
    }

    private void undoADeletion() {
        String verdict = trace();
        assertTrue(verdict.contains("output(\"ls2-p1\")"), verdict);
        String before = network.north("lsp-list", "ls2");
        network.north("ls-del", "ls2");
        assertNotEquals(verdict, trace());
        awaitSettled();
        String output = Program.of(Path.of("appliance/bin/understudy").toAbsolutePath().toString(), "undo", recorder.idOf("Logical_Switch: 1 deleted (ls2)"),
                "--yes", "-t", recorder.server().control().toString()).output();
        assertTrue(output.contains("is committed"), output);
        assertEquals(before, network.north("lsp-list", "ls2"));
        assertEquals(verdict, trace());
        awaitSettled();
        String log = recorder.ask("log", "--limit=10000");
        assertFalse(log.contains("lacks the transactions"), log);
    }
}
