package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Debian's OVN and the Python library stay with a pair of our servers through six failovers, switchovers and kill -9 in turn: they
 * find the active one of their two remotes, are not restarted, and never need everything anew.
 */
@Tag("long")
class FailoverClientsTest {
    private static final int FAILOVERS = 6;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long RECONNECT_MS = 1_100;
    /** Lets clients that want to write find the active server. */
    private static final String MODEL = "--pair-model=clustered";
    private static final String STOP = "1000000";

    @TempDir
    Path directory;

    private final List<Member> members = new ArrayList<>();
    private List<String> databases;
    private List<String> files;
    private int active;

    @AfterEach
    void stop() {
        members.forEach(Member::close);
    }

    /** Two servers with these databases; the first is active. */
    private void start(List<String> names, List<Path> schemas) throws IOException {
        databases = names;
        for (String host : List.of("a", "b")) {
            Member member = new Member(dev.understudy.support.pair.Product.OURS, new LoopbackHost(directory, host), names.getFirst() + ".db");
            for (int i = 0; i < names.size(); i++) {
                DatabaseFile.create(ServerKind.OURS, member.database().getParent(), names.get(i), schemas.get(i));
            }
            members.add(member);
        }
        files = names.stream().skip(1).map(name -> name + ".db").toList();
        members.get(0).start(with(0, MODEL));
        members.get(1).start(with(1, MODEL, "--sync-from=" + members.get(0).remote()));
        awaitInSync();
    }

    private List<String> with(int member, String... options) {
        List<String> all = new ArrayList<>(files.stream().map(file -> members.get(member).database().resolveSibling(file).toString()).toList());
        all.addAll(List.of(options));
        return all;
    }

    private List<InetSocketAddress> addresses() {
        return members.stream().map(Member::address).toList();
    }

    private Member active() {
        return members.get(active);
    }

    private Member backup() {
        return members.get(1 - active);
    }

    /** The backup takes over: every other time it is handed over to, else the active server is killed before. */
    private void failOver(int turn) throws IOException {
        awaitInSync();
        if (turn % 2 == 0) {
            for (String database : databases) {
                active().control("understudy/switchover", database);
            }
            active = 1 - active;
        } else {
            active().kill();
            for (String database : databases) {
                backup().control("understudy/promote", "--force", database);
            }
            active = 1 - active;
            backup().start(with(1 - active, MODEL, "--sync-from=" + active().remote()));
        }
    }

    /** The tools ask each server once whether it is the one, and give up when none is. */
    private void awaitActive() {
        for (String database : databases) {
            Waiting.until(LIMIT, () -> status(database).contains("\"state\":\"read and write"), () -> database + " is not active: " + active() + backup());
        }
    }

    private String status(String database) {
        try {
            return active().control("understudy/status", "--json", database);
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    private void awaitInSync() {
        for (String database : databases) {
            Waiting.until(LIMIT, () -> isInSync(database), () -> database + " is not in sync: " + active() + backup());
        }
    }

    private boolean isInSync(String database) {
        return status(database).matches("(?s).*\"in_sync\":true,\"connected\":true,\"streaming\":true.*");
    }

    @Test
    void ovnAndPythonsLibraryAreNotDisturbed() throws IOException {
        Path schema = directory.resolve("log.ovsschema");
        Files.writeString(schema, PythonIdlTest.SCHEMA);
        start(List.of("OVN_Northbound", "OVN_Southbound", "log"), List.of(DatabaseFile.NORTHBOUND, DatabaseFile.SOUTHBOUND, schema));
        String remotes = members.get(0).remote() + "," + members.get(1).remote();
        try (Taps forNorthd = Taps.to(addresses()); Taps forFollower = Taps.to(addresses());
                OvnNetwork network = new OvnNetwork(directory, remotes, forNorthd.remotes()); Hypervisor hypervisor = new Hypervisor(directory, network);
                Program.Running follower = python("follow.py", forFollower.remotes(), schema, STOP).start()) {
            network.build();
            network.check();
            hypervisor.plug("ls1-p1");
            network.north("wait-until", "Logical_Switch_Port", "ls1-p1", "up=true");
            Waiting.until(LIMIT, () -> follower.outSoFar().startsWith("ready"), () -> follower.outSoFar() + follower.errSoFar());
            for (int turn = 1; turn <= FAILOVERS; turn++) {
                failOver(turn);
                awaitActive();
                network.north("--wait=hv", "ls-add", "after" + turn);
                assertTrue(network.south("lflow-list", "after" + turn).contains("Datapath"));
                // A connection that lasts this long, with something said at its end, lets these clients come back soon the next time.
                Waiting.pause(RECONNECT_MS);
                python("write.py", remotes, schema, Integer.toString(10 * turn), "10").output();
                network.north("--wait=sb", "sync");
                String last = "has " + (10 * turn + 9) + "\n";
                Waiting.until(LIMIT, () -> follower.errSoFar().contains(last), () -> last + " is missing: " + follower.errSoFar());
            }
            network.check();
            assertEquals(0, forNorthd.uncalledForDumps(), () -> "ovn-northd was sent everything again, having asked since " + forNorthd.asked());
            assertTrue(forNorthd.asked().size() >= 2 * FAILOVERS, () -> "ovn-northd asked only since " + forNorthd.asked());
            try (JsonRpcClient client = PairStage.client(active())) {
                client.transact("['log',{'op':'insert','table':'Event','row':{'serial':" + STOP + "}}]");
            }
            String printed = follower.await(LIMIT).expectSuccess();
            assertTrue(printed.contains("\"event " + (10 * FAILOVERS + 9) + ": "), printed);
            // The library forgets what it has when it loses its connection while a request for its conditions is under way.
            assertEquals(0, forFollower.uncalledForDumps(), () -> "the follower was sent everything again, having asked since " + forFollower.asked());
            assertTrue(forFollower.asked().size() >= FAILOVERS - 2, () -> "it asked only since " + forFollower.asked());
        }
        awaitInSync();
        assertEquals(contents(active(), "OVN_Northbound", "Logical_Switch"), contents(backup(), "OVN_Northbound", "Logical_Switch"));
        assertEquals(contents(active(), "OVN_Southbound", "Logical_Flow"), contents(backup(), "OVN_Southbound", "Logical_Flow"));
        assertEquals(contents(active(), "log", "Event"), contents(backup(), "log", "Event"));
    }

    @Test
    void ovsdbappAndLibovsdbHoldWhatTheDatabasesDoThroughFailoversRestartsAndConversions() throws IOException {
        Path follow = directory.resolve("follow");
        Program.of("go", "build", "-o", follow.toString(), Path.of("src/test/go/follow.go").toAbsolutePath().toString())
                .environment("GO111MODULE", "off").environment("CGO_ENABLED", "0")
                .environment("GOPATH", "/usr/share/gocode").environment("GOCACHE", directory.resolve("go").toString()).limit(LIMIT.multipliedBy(5)).output();
        start(List.of("OVN_Northbound", "OVN_Southbound"), List.of(DatabaseFile.NORTHBOUND, DatabaseFile.SOUTHBOUND));
        String remotes = members.get(0).remote() + "," + members.get(1).remote();
        try (OvnNetwork network = new OvnNetwork(directory, remotes, remotes)) {
            network.build();
        }
        awaitInSync();
        try (Program.Running ovsdbapp = python("neutron.py", remotes, DatabaseFile.NORTHBOUND, DatabaseFile.SOUTHBOUND.toString()).start();
                Program.Running libovsdb = Program.of(follow.toString(), "OVN_Northbound")
                        .with(addresses().stream().map(address -> Integer.toString(address.getPort())).toList()).in(directory).start()) {
            for (int turn = 1; turn <= 6; turn++) {
                switch (turn) {
                    case 1 -> { }
                    case 4 -> restart();
                    case 5 -> {
                        convert();
                        if (!ServerKind.PEER_IS_NEWEST) {
                            restart(); // The Python library of 3.1 overlooks "monitor_canceled".
                        }
                    }
                    default -> failOver(turn);
                }
                awaitActive();
                String write = Files.createFile(directory.resolve("write-" + turn)).getFileName().toString();
                Waiting.until(LIMIT, () -> ovsdbapp.outSoFar().contains(write), ovsdbapp::errSoFar);
                awaitCopy(ovsdbapp, "ovsdbapp", DatabaseFile.NORTHBOUND);
                awaitCopy(ovsdbapp, "ovsdbapp", DatabaseFile.SOUTHBOUND);
                awaitCopy(libovsdb, "libovsdb", DatabaseFile.NORTHBOUND);
            }
        }
    }

    private void restart() {
        awaitInSync();
        backup().stop();
        active().stop();
        for (int member : List.of(active, 1 - active)) {
            members.get(member).start(with(member, MODEL, "--sync-from=" + members.get(1 - member).remote()));
        }
    }

    /** Gives both databases one more table. */
    private void convert() throws IOException {
        for (Path file : List.of(DatabaseFile.NORTHBOUND, DatabaseFile.SOUTHBOUND)) {
            ObjectNode schema = ((ObjectNode) Json.parse(Files.readString(file))).put("version", "99.0.0");
            schema.withObject("tables").set("Later", Json.of("{'isRoot':true,'columns':{'name':{'type':'string'}}}"));
            Program.of(ServerKind.PEER.client(), "convert", active().remote(), Files.writeString(directory.resolve("later"), schema.toString()).toString())
                    .output();
        }
    }

    private void awaitCopy(Program.Running client, String library, Path schemaFile) throws IOException {
        JsonNode schema = Json.parse(Files.readString(schemaFile));
        Path file = directory.resolve(library + "-" + schema.get("name").asText() + ".json");
        try (JsonRpcClient server = PairStage.client(active())) {
            Set<String> cells = Cells.of(server, schema);
            assertTrue(cells.size() > 100, cells::toString);
            Waiting.until(LIMIT, () -> Cells.of(Json.parse(Files.readString(file))).equals(cells), () -> file + " is not the database: " + client.errSoFar());
        }
    }

    private static List<String> contents(Member member, String database, String table) {
        try (JsonRpcClient client = PairStage.client(member)) {
            List<String> rows = new ArrayList<>();
            client.transact("['" + database + "',{'op':'select','table':'" + table + "','where':[]}]").get(0).get("rows")
                    .forEach(row -> rows.add(((ObjectNode) row).without("_version").toString()));
            rows.sort(null);
            return rows;
        }
    }

    private Program python(String name, String remotes, Path schema, String... arguments) {
        return ServerKind.python(name).with(remotes, schema.toString()).with(arguments).in(directory).limit(LIMIT);
    }
}
