package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.JsonRpcClient;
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
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recorder's start, and its undo against sources that refuse it or have changed. */
@EmbeddedServers
class RecorderTest {
    /** The name selects OVN's rules: switches have unique names, and so have the ACLs of one switch. */
    private static final String SCHEMA = """
            {"name":"OVN_Northbound","version":"1.0.0","tables":{
              "Logical_Switch":{"isRoot":true,"columns":{"name":{"type":"string"},
                "acls":{"type":{"key":{"type":"uuid","refTable":"ACL"},"min":0,"max":"unlimited"}},
                "peer":{"type":{"key":{"type":"uuid","refTable":"Logical_Switch","refType":"weak"},"min":0,"max":1}}}},
              "ACL":{"columns":{"match":{"type":"string"}}},
              "Root":{"isRoot":true,"columns":{"remotes":{"type":{"key":{"type":"uuid","refTable":"Remote"},"min":0,"max":"unlimited"}}}},
              "Remote":{"columns":{"target":{"type":"string"},"read_only":{"type":"boolean"}}}}}""";
    private static final String OTHER = """
            {"name":"Other","version":"1.0.0","tables":{"T":{"columns":{"n":{"type":"integer"}}}}}""";
    private static final String OUTDATED = "clients keep changing the same values";

    @TempDir
    Path directory;

    private ServerProcess source;
    private Recorded recorder;

    @AfterEach
    void stop() {
        Stream.of(recorder == null ? null : recorder.server(), source).filter(server -> server != null).forEach(ServerProcess::close);
    }

    private ServerProcess.Plan source() {
        return ServerProcess.plan(ServerKind.PEER, directory).name("source").database(DatabaseFile.create(ServerKind.PEER, directory, "source", SCHEMA));
    }

    private void write(String operations) {
        try (JsonRpcClient client = source.connect()) {
            String results = client.transact("['OVN_Northbound'," + operations + "]").toString();
            assertFalse(results.contains("error"), results);
        }
    }

    private static String add(String name, String more) {
        return "{'op':'insert','table':'Logical_Switch','uuid-name':'" + name + "','row':{'name':'" + name + "'" + more + "}}";
    }

    private static String on(String name, String operation) {
        return "{'table':'Logical_Switch','where':[['name','==','" + name + "']],'op':" + operation + "}";
    }

    private static String addAcl(String name, String match) {
        return "{'op':'insert','table':'ACL','uuid-name':'acl','row':{'match':'" + match + "'}},"
                + on(name, "'mutate','mutations':[['acls','insert',['named-uuid','acl']]]");
    }

    private List<String> names() {
        try (JsonRpcClient client = source.connect()) {
            return client.transact("['OVN_Northbound',{'op':'select','table':'Logical_Switch','where':[]}]").findValuesAsText("name").stream().sorted()
                    .toList();
        }
    }

    /** Returns the transaction's id. */
    private String record(String operations) {
        write(operations);
        recorder.awaitEqual(source, "OVN_Northbound");
        return recorder.idOf("Open vSwitch does not report it");
    }

    @Test
    void itChoosesItsDatabaseAndNeedsWriteAccessOnlyToCommit() throws IOException {
        Path socket = directory.resolve("read-only");
        source = source().database(DatabaseFile.create(ServerKind.PEER, directory, "second", OTHER)).option("--remote=db:OVN_Northbound,Root,remotes").start();
        write("{'op':'insert','table':'Remote','uuid-name':'r','row':{'target':'punix:" + socket + "','read_only':true}},"
                + "{'op':'insert','table':'Root','row':{'remotes':['named-uuid','r']}}," + add("web", ""));
        Path unnamed = directory.resolve("unnamed.db");
        String error = Recorded.plan(unnamed, "unix:" + socket).startAndFail().err();
        assertTrue(error.contains("several databases (OVN_Northbound, Other)") && Files.notExists(unnamed), error);

        Path file = directory.resolve("ovn_northbound.db");
        recorder = Recorded.start(file, "unix:" + socket);
        recorder.awaitStatus(": ok, recorder");
        String status = recorder.ask("status");
        assertTrue(status.contains("\n  recording unix:") && !status.contains("in sync"), status);
        String id = record(on("web", "'delete'"));
        assertTrue(recorder.ask("undo", id).contains("would change 1 row"));
        assertTrue(recorder.refusal("undo", id, "--yes").contains("the source does not let this recorder write"));
        assertTrue(Program.of(ServerKind.PEER.appctl(), "-t", recorder.server().control().toString(), "ovsdb-server/disconnect-active-ovsdb-server").run()
                .err().contains("this server is a recorder"));

        recorder.server().stop();
        write(add("missed", ""));
        Instant missed = Instant.now();
        recorder = Recorded.start(file, source.remote());
        recorder.idOf("net change");
        assertTrue(recorder.refusal("restore", "--to=" + missed).contains("has only their net change"));
        assertTrue(recorder.ask("restore", "--to=" + id + "^", "--yes").contains("is committed as"));
        assertEquals(List.of("web"), names());

        source.stop();
        recorder.awaitStatus("NOT_RECORDING");
        assertTrue(recorder.ask("status").contains(": degraded"));
    }

    @Test
    void itDoesNotChooseBetweenTheServersOfAnOpenVswitchPair() {
        source = source().start();
        write(add("web", ""));
        try (ServerProcess stale = ServerProcess.plan(ServerKind.PEER, directory).name("stale")
                .database(DatabaseFile.create(ServerKind.PEER, directory, "stale", SCHEMA)).option("--sync-from=unix:" + directory.resolve("cut")).start()) {
            recorder = Recorded.start(directory.resolve("recorded.db"), source.remote() + "," + stale.remote());
            recorder.awaitStatus("give --follow one address that moves");
            assertTrue(recorder.ask("status").contains("NOT_RECORDING"));
        }
    }

    @Test
    void itKeepsTheIdsOfOurOwnServerAcrossAConversion() throws IOException {
        source = ServerProcess.plan(ServerKind.OURS, directory).name("source").database(DatabaseFile.create(ServerKind.PEER, directory, "source", SCHEMA))
                .option("--archive").start();
        write(add("web", ""));
        recorder = Recorded.start(directory.resolve("recorded.db"), source.remote());
        recorder.awaitStatus(": ok");
        String id = record(on("web", "'delete'"));
        assertTrue(Servers.control(source, "understudy/show", id).contains("deleted Logical_Switch web"));

        Path next = Files.writeString(directory.resolve("next.ovsschema"), SCHEMA.replace("1.0.0", "2.0.0").replace("match", "rule"));
        Program.of(ServerKind.PEER.client(), "convert", source.remote(), next.toString()).output();
        Waiting.until(Recorded.LIMIT, () -> recorder.ask("log").contains("converted to schema version 2.0.0"), recorder.server()::tail);
        assertTrue(recorder.ask("undo", id, "--yes").contains("is committed as"));
        assertEquals(List.of("web"), names());
    }

    @Test
    void aReturnToAnEarlierTransactionGetsAnIdOfItsOwn() throws IOException {
        Path member = directory.resolve("member.db");
        Path schema = Files.writeString(directory.resolve("member.ovsschema"), SCHEMA);
        Program.of(ServerKind.PEER.tool(), "create-cluster", member.toString(), schema.toString(), "unix:" + directory.resolve("raft")).output();
        source = ServerProcess.plan(ServerKind.PEER, directory).name("source").database(member).start();
        recorder = Recorded.start(directory.resolve("recorded.db"), source.remote());
        recorder.awaitStatus(": ok");
        String first = record(add("first", ""));
        byte[] older = Files.readAllBytes(member);
        record(add("second", ""));
        recorder.server().stop();
        source.stop();
        Files.write(member, older);
        Files.delete(directory.resolve("recorded.db.source"));
        source.start();
        recorder.server().start();
        String back = recorder.idOf("net change");
        assertTrue(recorder.ask("show", first).contains("inserted Logical_Switch first"));
        assertTrue(recorder.ask("show", back).contains("deleted Logical_Switch second"));
    }

    /** The source never had the old rows under the new schema, which is what the recorder holds until its download has ended. */
    @Test
    void aConvertedCopyIsNoStateToRestore() throws IOException {
        Endpoint.Tcp port = new Endpoint.Tcp(Ports.free());
        source = source().listen(port).start();
        Path file = directory.resolve("recorded.db");
        try (Tap tap = new Tap(new InetSocketAddress("127.0.0.1", port.port()))) {
            recorder = Recorded.start(file, tap.remote());
            recorder.awaitStatus(": ok");
            record(add("web", ""));
            recorder.server().stop();
            write(add("missed", ""));
            Path next = Files.writeString(directory.resolve("next.ovsschema"), SCHEMA.replace("1.0.0", "2.0.0"));
            Program.of(ServerKind.PEER.client(), "convert", source.remote(), next.toString()).output();

            tap.forge("\"missed\"", "12345678");
            for (int start = 0; start < 2; start++) {
                recorder = Recorded.start(file, tap.remote());
                recorder.awaitStatus("cannot load the source's contents");
                recorder.server().stop();
                assertEquals("2.0.0", version(file));
                assertEquals("1.0.0", version(recorder.restore("now")));
            }
        }
        recorder = Recorded.start(file, source.remote());
        String id = recorder.idOf("net change");
        assertEquals("1.0.0", version(recorder.restore(id + "^")));
        assertEquals("2.0.0", version(recorder.restore(id)));
        assertFalse(recorder.ask("log").contains("lacks the transactions"));
        assertTrue(recorder.ask("restore", "--to=" + id + "^", "--yes").contains("is committed as"));
        assertEquals(List.of("web"), names());
    }

    private static String version(Path file) {
        return Program.of(ServerKind.PEER.tool(), "db-version", file.toString()).output().strip();
    }

    /** The tap hides a write from the recorder, as if it had come just after the last rehearsal. */
    @Test
    void anUndoCommitsOnlyOnTheStateThatItWasPlannedFor() {
        Endpoint.Tcp port = new Endpoint.Tcp(Ports.free());
        source = source().listen(port).start();
        write(add("base", "") + "," + add("web", "") + "," + add("hub", "") + "," + add("spoke", ",'peer':['named-uuid','hub']") + "," + addAcl("base", "ip4"));
        try (Tap tap = new Tap(new InetSocketAddress("127.0.0.1", port.port()))) {
            recorder = Recorded.start(directory.resolve("recorded.db"), tap.remote());
            recorder.awaitStatus(": ok");
            String name = record(on("web", "'delete'"));
            String acl = record(on("base", "'update','row':{'acls':['set',[]]}"));
            String reference = record(on("spoke", "'delete'"));

            // What a server would reply that has ignored the UUID.
            tap.forge("by request\",\"error\":\"aborted\"", "by reque\",\"error\":\"timed out\"");
            assertTrue(recorder.refusal("undo", name, "--yes").contains("cannot insert a row under a given UUID"));

            tap.forge("\"update3\"", "\"hidden3\"");
            write(add("web", "") + "," + addAcl("base", "ip4") + "," + on("hub", "'delete'"));
            for (String id : List.of(name, acl, reference)) {
                assertTrue(recorder.refusal("undo", id, "--yes").contains(OUTDATED));
            }
            assertEquals(List.of("base", "web"), names());
        }
    }
}
