package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Endpoint;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.SickDisk;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair goes on when the disk of one server hangs, fails or has damaged files. */
@Timeout(180)
@Tag("long")
class SickPairTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final String SCHEMA = """
            {"name":"Ledger","version":"1.0.0","tables":{"Entry":{"isRoot":true,"columns":{
             "writer":{"type":"integer"},"serial":{"type":"integer"},"text":{"type":"string"}}}}}""";

    @TempDir
    Path directory;

    private final List<Node> nodes = new ArrayList<>();
    private Program.Running witness;
    private Writers writers;

    private record Node(ServerProcess server, SickDisk disk, Path file, int port) {
        Program command(String... words) {
            return Program.of("/usr/bin/ovs-appctl", "--timeout=20", "-t", server.control().toString()).with(words);
        }

        String status() {
            return command("understudy/status", "--check").output();
        }

        boolean isActive() {
            return command("ovsdb-server/sync-status").output().contains("state: active");
        }

        void await(String health, String text) {
            Waiting.until(LIMIT, () -> status().startsWith(health) && status().contains(text), () -> status() + server.tail());
        }
    }

    private Node start(String name, int port, List<String> options) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        Path file = home.resolve("ledger.db");
        Program.of(ServerKind.OURS.tool(), "create", file.toString(), Files.writeString(home.resolve("schema"), SCHEMA).toString()).output();
        SickDisk disk = new SickDisk(directory.resolve("sick-" + name));
        ServerProcess server = ServerProcess.plan(ServerKind.OURS, home).name(name).database(file).listen(new Endpoint.Tcp(port)).options(options)
                .option("--server-name=" + name).environment(disk.environment()).start();
        nodes.add(new Node(server, disk, file, port));
        return nodes.getLast();
    }

    private void startManualPair() throws IOException {
        Node active = start("a", Ports.free(), List.of());
        start("b", Ports.free(), List.of("--sync-from=tcp:127.0.0.1:" + active.port));
        startWriters();
    }

    private SickDisk startVotingPair() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "known to the members, and long enough\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        List<String> group = List.of("--group-secret=" + secret,
                "--group=" + Stream.of("a", "b", "w").map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(",")));
        SickDisk disk = new SickDisk(directory.resolve("sick-w"));
        Program program = Program.of(Path.of("appliance/bin/understudy").toAbsolutePath().toString(), "witness", "--server-name=w", group.getFirst(),
                group.getLast(), "--unixctl=" + directory.resolve("w.ctl"), directory.resolve("w").toString());
        disk.environment().forEach(program::environment);
        witness = program.start();
        for (String name : List.of("a", "b")) {
            start(name, Ports.free(), Stream.concat(group.stream(), Stream.of("--failover=vote", "--sync-from=group", "--pair-model=clustered")).toList());
        }
        startWriters();
        return disk;
    }

    private void startWriters() {
        writers = new Writers(nodes.stream().map(node -> new InetSocketAddress("127.0.0.1", node.port)).toList(), 2, 1, 1, PATIENCE, 5);
        writers.start();
        awaitWrites();
        nodes.forEach(node -> node.await("ok", ""));
    }

    private void awaitWrites() {
        int before = writers.acknowledged();
        Waiting.until(LIMIT, () -> writers.acknowledged() > before + 20, () -> "no writes: " + nodes.stream().map(Node::status).toList());
    }

    private Node active() {
        return nodes.stream().filter(Node::isActive).findFirst().orElseThrow();
    }

    private Node otherThan(Node node) {
        return nodes.get(1 - nodes.indexOf(node));
    }

    private static JsonNode select(Node node, String database, String table) {
        try (JsonRpcClient client = node.server.connect()) {
            return client.transact("['" + database + "',{'op':'select','table':'" + table + "','where':[]}]").get(0).get("rows");
        }
    }

    private void assertNothingIsLost() {
        writers.stop();
        for (Node node : nodes) {
            node.await("ok", "");
            Waiting.until(LIMIT, () -> {
                Set<Ledger.Entry> entries = new HashSet<>();
                select(node, "Ledger", "Entry").forEach(row -> entries.add(new Ledger.Entry(row.get("writer").asLong(), row.get("serial").asLong())));
                return writers.missing(entries).isEmpty();
            }, node.server::tail);
            assertEquals(List.of(), node.disk.syncedWithoutRewrite());
        }
    }

    @AfterEach
    void end() {
        nodes.forEach(node -> node.disk.heal());
        Optional.ofNullable(writers).ifPresent(Writers::stop);
        nodes.forEach(node -> node.server.close());
        Optional.ofNullable(witness).ifPresent(Program.Running::close);
    }

    @Test
    void withoutAWitnessBothServersSayWhatToRun() throws IOException {
        startManualPair();
        Node active = active();
        Node backup = otherThan(active);
        active.disk.hang();
        active.await("failed", "to fail over, run on b: understudy promote Ledger");
        backup.await("degraded", "understudy promote Ledger");
        active.server.awaitLog("|WARN|the disk is stalled: ");
        assertTrue(active.command("understudy/switchover", "Ledger").run().err().contains("the disk is stalled"));
        backup.command("understudy/promote", "Ledger").output();
        awaitWrites();
        active.command("exit").output();
        Waiting.until(LIMIT, () -> !active.server.isAlive(), active.server::tail);
    }

    @Test
    void theBackupTakesOverFromAServerWhoseDiskHangs() throws IOException {
        startVotingPair();
        Node first = active();
        try (Client watching = Client.open(new InetSocketAddress("127.0.0.1", first.port), LIMIT)) {
            first.disk.hang();
            awaitWrites();
            assertTrue(otherThan(first).isActive());
            assertThrows(EOFException.class, () -> watching.reply(LIMIT));
        }
        select(first, "_Server", "Database").forEach(row -> assertEquals(row.get("name").asText().equals("_Server"), row.get("leader").asBoolean()));
        first.disk.heal();
        assertNothingIsLost();
    }

    @Test
    void theBackupTakesOverFromAServerWhoseSyncsFail() throws IOException {
        startVotingPair();
        Node first = active();
        first.disk.fail();
        Waiting.until(LIMIT, otherThan(first)::isActive, first.server::tail);
        awaitWrites();
        first.disk.heal();
        assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSwitchoverToAServerWhoseDiskHasJustGoneBadIsTakenBack(boolean hangs) throws IOException {
        startVotingPair();
        Node first = active();
        Node second = otherThan(first);
        // Without writes, the backup does not notice its disk before it has to save its new role.
        assertNothingIsLost();
        if (hangs) {
            second.disk.hang();
        } else {
            second.disk.fail();
        }
        try (Program.Running _ = first.command("understudy/switchover", "Ledger").start()) {
            first.server.awaitLog("handed over to");
            Waiting.until(LIMIT, first::isActive, () -> first.server.tail() + second.status());
        }
        second.disk.heal();
        startWriters();
        assertNothingIsLost();
    }

    @Test
    void writesGoOnWhenTheDiskOfTheWitnessHangs() throws IOException {
        SickDisk disk = startVotingPair();
        Node active = active();
        Program status = Program.of("/usr/bin/ovs-appctl", "-t", directory.resolve("w.ctl").toString(), "understudy/status");
        Waiting.until(LIMIT, () -> status.output().contains("leads the voters"), status::output);
        disk.hang();
        try {
            Waiting.until(LIMIT, () -> status.output().contains("health: failed") && status.output().contains("the disk is stalled"), status::output);
            // A takeover needs the voters.
            active.await("ok", "");
            active.command("understudy/switchover", "Ledger").output();
            awaitWrites();
        } finally {
            disk.heal();
        }
        assertNothingIsLost();
    }

    @Test
    void theRolesStayWhenAllDisksHang() throws IOException {
        startVotingPair();
        Node active = active();
        nodes.forEach(node -> node.disk.hang());
        nodes.forEach(node -> node.await("failed", "the disk is stalled"));
        otherThan(active).disk.heal();
        otherThan(active).server.awaitLog("the disk responds again");
        active.disk.heal();
        awaitWrites();
        assertTrue(active.isActive());
        assertNothingIsLost();
    }

    @Test
    void aFileWhoseSyncFailedIsWrittenAgainAlsoBeforeARestart() throws IOException {
        startManualPair();
        Node backup = otherThan(active());
        backup.disk.fail();
        backup.await("failed", "sync failed");
        backup.server.kill();
        backup.disk.heal();
        backup.server.start();
        assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "damaged", "damaged.understudy"})
    void aBackupRepairsItself(String what) throws IOException {
        startManualPair();
        Node backup = otherThan(active());
        backup.server.stop();
        if (what.equals("missing")) {
            Files.delete(backup.file);
        } else {
            Files.writeString(Path.of(backup.file + what.substring("damaged".length())), "OVSDB JSON 1x");
        }
        Program.Outcome refusal = ServerProcess.plan(ServerKind.OURS, directory).database(backup.file)
                .options(List.of("--no-self-repair", "--sync-from=tcp:127.0.0.1:" + nodes.getFirst().port)).startAndFail();
        assertEquals(1, refusal.status(), refusal.toString());
        backup.server.start();
        backup.server.awaitLog("|WARN|Ledger: repairing itself: ");
        backup.await("ok", what.equals("missing") ? "" : ".damaged-");
        assertNothingIsLost();
    }
}
