package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair goes on when the disk of one server hangs, fails or has damaged files. */
@Timeout(180)
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SickPairTest {
    /** The order of the tests with a witness. They run first, on one pair, because starting one costs more than a test. */
    private static final int SHARES_PAIR = 1;
    private static final int WRITERS = 2;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final String SCHEMA = """
            {"name":"Ledger","version":"1.0.0","tables":{"Entry":{"isRoot":true,"columns":{
             "writer":{"type":"integer"},"serial":{"type":"integer"},"text":{"type":"string"}}}}}""";

    @TempDir
    static Path root;

    private Path directory;
    private final List<Node> nodes = new ArrayList<>();
    private Program.Running witness;
    private SickDisk witnessDisk;
    private Writers writers;
    /** Each writer has a new number, so that an earlier row cannot hide a lost write. */
    private int nextWriter;
    /** Set as the last step of a test whose pair the next test can use. */
    private boolean isIntact;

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

        void awaitLogAfter(int offset, String text) {
            Waiting.until(LIMIT, () -> server.logText().indexOf(text, offset) >= 0, () -> text + " is not in\n" + server.tail());
        }

        void await(String health, String text) {
            Waiting.until(LIMIT, () -> status().startsWith(health) && status().contains(text), () -> status() + server.tail());
        }
    }

    private Node start(String name, int port, List<String> options) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        Path file = DatabaseFile.create(ServerKind.OURS, home, "ledger", SCHEMA);
        SickDisk disk = new SickDisk(directory.resolve("sick-" + name));
        ServerProcess server = ServerProcess.plan(ServerKind.OURS, home).name(name).database(file).listen(new Endpoint.Tcp(port)).options(options)
                .option("--server-name=" + name).environment(disk.environment()).start();
        nodes.add(new Node(server, disk, file, port));
        return nodes.getLast();
    }

    private void startManualPair() throws IOException {
        reset();
        Node active = start("a", Ports.free(), List.of());
        start("b", Ports.free(), List.of("--sync-from=tcp:127.0.0.1:" + active.port));
        startWriters();
    }

    private void reset() throws IOException {
        stopServers();
        isIntact = false;
        directory = Files.createTempDirectory(root, "pair");
    }

    private void useVotingPair() throws IOException {
        if (!isIntact) {
            startVotingPair();
        }
        isIntact = false;
        startWriters();
    }

    private void startVotingPair() throws IOException {
        reset();
        Path secret = Files.writeString(directory.resolve("secret"), "known to the members, and long enough\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        List<String> group = List.of("--group-secret=" + secret,
                "--group=" + Stream.of("a", "b", "w").map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(",")));
        witnessDisk = new SickDisk(directory.resolve("sick-w"));
        Program program = Program.of(Path.of("appliance/bin/understudy").toAbsolutePath().toString(), "witness", "--server-name=w", group.getFirst(),
                group.getLast(), "--unixctl=" + directory.resolve("w.ctl"), directory.resolve("w").toString());
        witnessDisk.environment().forEach(program::environment);
        witness = program.start();
        for (String name : List.of("a", "b")) {
            start(name, Ports.free(), Stream.concat(group.stream(), Stream.of("--failover=vote", "--sync-from=group", "--pair-model=clustered")).toList());
        }
        // Writers would reconnect in a tight loop while the group forms.
        nodes.forEach(node -> node.await("ok", ""));
    }

    private void startWriters() {
        writers = new Writers(nodes.stream().map(node -> new InetSocketAddress("127.0.0.1", node.port)).toList(), WRITERS, nextWriter, 1, PATIENCE, 5);
        nextWriter += WRITERS;
        writers.start();
        awaitWrites();
        nodes.forEach(node -> node.await("ok", ""));
    }

    private void awaitWrites() {
        int before = writers.acknowledged();
        Waiting.until(LIMIT, () -> writers.acknowledged() > before + 20, () -> "no writes: " + report());
    }

    private String report() {
        return nodes.stream().map(node -> node.status() + node.server.tail()).collect(Collectors.joining("\n"));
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
    }

    @AfterAll
    void stopServers() {
        nodes.forEach(node -> node.server.close());
        nodes.clear();
        Optional.ofNullable(witness).ifPresent(Program.Running::close);
        witness = null;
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
    @Order(SHARES_PAIR)
    void theBackupTakesOverFromAServerWhoseDiskHangs() throws IOException {
        useVotingPair();
        Node first = active();
        try (Client watching = Client.open(new InetSocketAddress("127.0.0.1", first.port), LIMIT)) {
            first.disk.hang();
            awaitWrites();
            assertTrue(otherThan(first).isActive(), this::report);
            assertThrows(EOFException.class, () -> watching.reply(LIMIT));
        }
        select(first, "_Server", "Database").forEach(row -> assertEquals(row.get("name").asText().equals("_Server"), row.get("leader").asBoolean()));
        first.disk.heal();
        assertNothingIsLost();
        isIntact = true;
    }

    @Test
    @Order(SHARES_PAIR)
    void theBackupTakesOverFromAServerWhoseSyncsFail() throws IOException {
        useVotingPair();
        Node first = active();
        first.disk.fail();
        Waiting.until(LIMIT, otherThan(first)::isActive, first.server::tail);
        awaitWrites();
        first.disk.heal();
        assertNothingIsLost();
        isIntact = true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Order(SHARES_PAIR)
    void aSwitchoverToAServerWhoseDiskHasJustGoneBadIsTakenBack(boolean hangs) throws IOException {
        useVotingPair();
        // Without writes, the backup does not notice its disk before it has to save its new role.
        assertNothingIsLost();
        Node first = active();
        Node second = otherThan(first);
        int logged = first.server.logText().length();
        if (hangs) {
            second.disk.hang();
        } else {
            second.disk.fail();
        }
        try (Program.Running _ = first.command("understudy/switchover", "Ledger").start()) {
            first.awaitLogAfter(logged, "handed over to");
            Waiting.until(LIMIT, first::isActive, () -> first.server.tail() + second.status());
        }
        second.disk.heal();
        startWriters();
        assertNothingIsLost();
        isIntact = true;
    }

    @Test
    @Order(SHARES_PAIR)
    void writesGoOnWhenTheDiskOfTheWitnessHangs() throws IOException {
        useVotingPair();
        Program status = Program.of("/usr/bin/ovs-appctl", "-t", directory.resolve("w.ctl").toString(), "understudy/status");
        Waiting.until(LIMIT, () -> status.output().contains("leads the voters"), status::output);
        witnessDisk.hang();
        try {
            Waiting.until(LIMIT, () -> status.output().contains("health: failed") && status.output().contains("the disk is stalled"), status::output);
            // The servers are ok only until their next probe of the witness.
            nodes.forEach(node -> node.await("degraded", "the voter here cannot vote"));
            active().command("understudy/switchover", "Ledger").output();
            awaitWrites();
        } finally {
            witnessDisk.heal();
        }
        Waiting.until(LIMIT, () -> status.output().contains("leads the voters") && !status.output().contains("the disk is stalled"), status::output);
        assertNothingIsLost();
        isIntact = true;
    }

    @Test
    @Order(SHARES_PAIR)
    void theRolesStayWhenAllDisksHang() throws IOException {
        useVotingPair();
        Node active = active();
        nodes.forEach(node -> node.disk.hang());
        nodes.forEach(node -> node.await("failed", "the disk is stalled"));
        int logged = otherThan(active).server.logText().length();
        otherThan(active).disk.heal();
        otherThan(active).awaitLogAfter(logged, "the disk responds again");
        active.disk.heal();
        awaitWrites();
        assertTrue(active.isActive(), this::report);
        assertNothingIsLost();
        isIntact = true;
    }

    @Test
    void aFileWhoseSyncFailedIsWrittenAgainAlsoBeforeARestart() throws IOException {
        startManualPair();
        Node backup = otherThan(active());
        // If the state file's sync fails first, replication waits for it, and the database file is never synced. Try again then.
        Waiting.until(LIMIT, () -> {
            backup.disk.heal();
            backup.await("ok", "");
            backup.disk.fail();
            backup.await("failed", "");
            return backup.status().contains("sync failed");
        }, this::report);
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
