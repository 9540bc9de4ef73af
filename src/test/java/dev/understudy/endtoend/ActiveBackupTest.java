package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Pairs of which one is Open vSwitch's server, both ways, and what a backup does when its source cannot be followed. */
@Timeout(180)
@Tag("long")
@EmbeddedServers
class ActiveBackupTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SCHEMA = """
            {"name":"D","version":"1.0.0","tables":{
             "T":{"indexes":[["n"]],"isRoot":true,"columns":{"n":{"type":"integer"},"s":{"type":{"key":"string","min":0,"max":"unlimited"}},
              "m":{"type":{"key":"string","value":"string","min":0,"max":"unlimited"}},"r":{"type":"real"},
              "e":{"type":"string","ephemeral":true},"c":{"type":{"key":{"type":"uuid","refTable":"C"},"min":0,"max":"unlimited"}},
              "w":{"type":{"key":{"type":"uuid","refTable":"T","refType":"weak"},"min":0,"max":"unlimited"}}}},
             "C":{"columns":{"name":{"type":"string"}}},
             "X":{"isRoot":true,"columns":{"n":{"type":"integer"}}}}}
            """;
    private static final String WIDER = SCHEMA.replace("1.0.0", "1.1.0").replace("\"r\":", "\"more\":{\"type\":\"string\"},\"r\":");
    private static final String REFUSED = "insert operation not allowed when database server is in read only mode";

    @TempDir
    Path directory;

    private final List<ServerProcess> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.reversed().forEach(ServerProcess::close);
    }

    private ServerProcess server(ServerKind kind, String name, String schema, String... options) {
        return started(ServerProcess.plan(kind, directory).name(name).database(DatabaseFile.create(kind, directory, name, schema))
                .options(List.of(options)).start());
    }

    private ServerProcess started(ServerProcess server) {
        servers.add(server);
        return server;
    }

    private static String from(ServerProcess source) {
        return "--sync-from=" + source.remote();
    }

    private static JsonNode transact(ServerProcess server, String operations) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['D'," + operations + "]");
        }
    }

    private static void insert(ServerProcess server, int n) {
        JsonNode result = transact(server, "{'op':'insert','table':'T','row':{'n':%d}}".formatted(n));
        assertTrue(result.get(0).has("uuid"), result::toString);
    }

    private static Set<JsonNode> rows(ServerProcess server, String table) {
        String columns = switch (table) {
            case "T" -> "'n','s','m','r','c','w'";
            case "C" -> "'name'";
            default -> "'n'";
        };
        return transact(server, "{'op':'select','table':'%s','where':[],'columns':['_uuid',%s]}".formatted(table, columns)).get(0).get("rows").valueStream()
                .collect(Collectors.toSet());
    }

    private static String control(ServerProcess server, String command, String... arguments) {
        try (JsonRpcClient control = JsonRpcClient.connect(server.control())) {
            return control.call("ovsdb-server/" + command, Json.MAPPER.valueToTree(arguments)).expectResult().asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String status(ServerProcess server) {
        return control(server, "sync-status").strip();
    }

    private static void awaitStatus(ServerProcess server, String wanted) {
        Waiting.until(LIMIT, () -> status(server).equals(wanted), () -> status(server) + "\n" + server.tail());
    }

    private static void awaitSame(ServerProcess one, ServerProcess other) {
        for (String table : List.of("T", "C", "X")) {
            Waiting.until(LIMIT, () -> rows(one, table).equals(rows(other, table)), () -> rows(one, table) + "\n" + rows(other, table) + other.tail());
        }
    }

    private static String replicating(ServerProcess source) {
        return "state: backup\nreplicating: " + source.remote() + "\ndatabase: D";
    }

    @ParameterizedTest
    @CsvSource({"PEER,OURS", "OURS,PEER", "OURS,OURS"})
    void aBackupHasWhatTheActiveServerHasAndTakesOverWhenItIsTold(ServerKind activeKind, ServerKind backupKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        transact(active, "{'op':'insert','table':'C','uuid-name':'c','row':{'name':'part'}},{'op':'insert','table':'T','uuid-name':'t','row':"
                + "{'n':1,'s':['set',['a','b']],'m':['map',[['k','v']]],'r':0.1,'e':'soon gone','c':['named-uuid','c'],'w':['named-uuid','t']}}");
        ServerProcess backup = server(backupKind, "b", SCHEMA, from(active));
        awaitStatus(backup, replicating(active));
        assertEquals("state: active", status(active));
        awaitSame(active, backup);
        if (activeKind != backupKind) {
            JsonNode row = transact(backup, "{'op':'select','table':'T','where':[]}").get(0).get("rows").get(0);
            assertEquals("soon gone", row.get("e").asText(), "ephemeral columns come by monitors");
        }
        transact(active, "{'op':'mutate','table':'T','where':[],'mutations':[['s','insert','c'],['s','delete','a'],['m','insert',['map',[['l','w']]]],"
                + "['r','+=',0.2]]},{'op':'insert','table':'T','row':{'n':2,'e':'x'}},{'op':'insert','table':'X','row':{'n':3}}");
        transact(active, "{'op':'update','table':'T','where':[['n','==',1]],'row':{'c':['set',[]]}}");
        awaitSame(active, backup);
        assertEquals(Set.of(), rows(backup, "C"));
        assertEquals(REFUSED, transact(backup, "{'op':'insert','table':'T','row':{'n':9}}").get(0).get("details").asText());

        // The roles change: the other way round it goes as well.
        control(active, "set-active-ovsdb-server", backup.remote());
        control(backup, "disconnect-active-ovsdb-server");
        assertEquals("state: active", status(backup));
        insert(backup, 4);
        control(active, "connect-active-ovsdb-server");
        awaitStatus(active, replicating(backup));
        awaitSame(backup, active);
        insert(backup, 5);
        awaitSame(backup, active);
        assertEquals(REFUSED, transact(active, "{'op':'insert','table':'T','row':{'n':9}}").get(0).get("details").asText());
        assertEquals(4, rows(active, "T").size());
    }

    /** As a cluster manager starts them before it has chosen one. */
    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void twoThatFollowEachOtherBothReplicate(ServerKind kind) {
        ServerProcess one = server(kind, "one", SCHEMA, "--sync-from=unix:" + directory.resolve("other.sock"));
        ServerProcess other = server(kind, "other", SCHEMA, from(one));
        awaitStatus(one, replicating(other));
        awaitStatus(other, replicating(one));
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void aBackupWithoutItsSourceIsConnectingAlthoughAnotherFollowsIt(ServerKind kind) {
        String nobody = "unix:" + directory.resolve("nobody.sock");
        ServerProcess first = server(kind, "first", SCHEMA, "--sync-from=" + nobody);
        awaitStatus(server(kind, "second", SCHEMA, from(first)), replicating(first));
        assertEquals("state: backup\nconnecting: " + nobody, status(first));
    }

    @ParameterizedTest
    @CsvSource({"PEER,OURS", "OURS,PEER", "OURS,OURS"})
    void aBackupThatWasActiveForAWhileFollowsAgain(ServerKind activeKind, ServerKind backupKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        insert(active, 1);
        ServerProcess backup = server(backupKind, "b", SCHEMA, from(active));
        awaitStatus(backup, replicating(active));
        awaitSame(active, backup);
        control(backup, "disconnect-active-ovsdb-server");
        control(backup, "connect-active-ovsdb-server");
        awaitStatus(backup, replicating(active));
        Waiting.until(LIMIT, () -> status(active).equals("state: active"), active::tail);
        insert(active, 2);
        awaitSame(active, backup);
        assertEquals(2, rows(backup, "T").size());
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void whoWatchesABackupSeesDifferencesOnlyHoweverOftenItLosesItsSource(ServerKind activeKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        for (int n = 1; n <= 50; n++) {
            insert(active, n);
        }
        ServerProcess backup = server(ServerKind.OURS, "b", SCHEMA, from(active));
        awaitSame(active, backup);
        try (WatchingClient watching = new WatchingClient("monitor", "D", "T", "n");
                WatchingClient since = new WatchingClient("monitor_cond_since", "D", "T", "n")) {
            watching.connect(backup.socket());
            since.connect(backup.socket());
            watching.declareAllUntouched();
            since.declareAllUntouched();
            for (int n = 101; n <= 103; n++) {
                active.kill();
                awaitStatus(backup, "state: backup\nconnecting: " + active.remote());
                assertEquals(REFUSED, transact(backup, "{'op':'insert','table':'T','row':{'n':999}}").get(0).get("details").asText());
                active.start();
                insert(active, n);
                awaitStatus(backup, replicating(active));
                insert(active, n + 100);
                try (JsonRpcClient client = active.connect()) {
                    watching.await(WatchingClient.contents(client, "D", "T", "n"));
                    since.await(WatchingClient.contents(client, "D", "T", "n"));
                }
            }
        }
        backup.stop();
        backup.start();
        awaitStatus(backup, replicating(active));
        awaitSame(active, backup);
        assertEquals(56, rows(backup, "T").size());
    }

    @ParameterizedTest
    @CsvSource({"PEER,OURS", "OURS,PEER", "OURS,OURS"})
    void tablesThatAreExcludedStayAsTheyAre(ServerKind activeKind, ServerKind backupKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        ServerProcess backup = server(backupKind, "b", SCHEMA, from(active), "--active", "--sync-exclude-tables=D:X");
        transact(active, "{'op':'insert','table':'X','row':{'n':1}},{'op':'insert','table':'T','row':{'n':1}}");
        transact(backup, "{'op':'insert','table':'X','row':{'n':2}},{'op':'insert','table':'T','row':{'n':2}}");
        assertEquals("state: active", status(backup));
        control(backup, "connect-active-ovsdb-server");
        awaitStatus(backup, replicating(active) + "\nexclude: D:X");
        Waiting.until(LIMIT, () -> rows(active, "T").equals(rows(backup, "T")), backup::tail);
        insert(active, 3);
        Waiting.until(LIMIT, () -> rows(active, "T").equals(rows(backup, "T")), backup::tail);
        assertEquals(1, rows(backup, "X").size());
        assertEquals(2, rows(backup, "X").iterator().next().get("n").asInt());
        control(backup, "set-sync-exclude-tables", "");
        awaitStatus(backup, replicating(active));
        awaitSame(active, backup);
        assertEquals("D:X,E:Y", exclude(backup, "D:X,E:Y"));
    }

    private static String exclude(ServerProcess server, String tables) {
        control(server, "set-sync-exclude-tables", tables);
        return control(server, "get-sync-exclude-tables").strip();
    }

    @ParameterizedTest
    @CsvSource({"PEER,OURS", "OURS,PEER", "OURS,OURS"})
    void theSchemaOfABackupMayHoldMore(ServerKind activeKind, ServerKind backupKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        insert(active, 1);
        ServerProcess backup = server(backupKind, "b", WIDER, from(active));
        awaitStatus(backup, replicating(active));
        for (String words : List.of("Schema version mismatch, checking if D can still be replicated or not.", "D can be replicated.")) {
            backup.awaitLog(words);
        }
        assertTrue(activeKind == backupKind || backup.logText().contains("Resetting the database"), backup::logText);
        insert(active, 2);
        awaitSame(active, backup);
    }

    /** A backup of one of ours takes its schema with the copy. */
    @Test
    void aSourceThatCannotBeFollowedLeavesABackupABackup() {
        ServerProcess active = server(ServerKind.PEER, "a", WIDER);
        insert(active, 1);
        ServerProcess backup = server(ServerKind.OURS, "b", SCHEMA, from(active));
        String failed = "state: backup\nReplication to (" + active.remote() + ") failed";
        awaitStatus(backup, failed);
        backup.awaitLog("the local schema has no column more in table T");
        assertEquals(REFUSED, transact(backup, "{'op':'insert','table':'T','row':{'n':9}}").get(0).get("details").asText());
        assertEquals(Set.of(), rows(backup, "T"));
        convert(active, SCHEMA);
        awaitStatus(backup, replicating(active));
        awaitSame(active, backup);
        convert(active, WIDER);
        awaitStatus(backup, failed);
        assertEquals(1, rows(backup, "T").size());
    }

    @Test
    void twoOfOursShareAConversion() {
        ServerProcess active = server(ServerKind.OURS, "a", SCHEMA);
        insert(active, 1);
        ServerProcess backup = server(ServerKind.OURS, "b", SCHEMA, from(active));
        awaitStatus(backup, replicating(active));
        awaitSame(active, backup);
        convert(active, WIDER);
        // It closes clients who do not expect it.
        Waiting.until(LIMIT, () -> {
            try (JsonRpcClient client = backup.connect()) {
                return client.call("get_schema", Json.of("['D']")).expectResult().get("version").asText().equals("1.1.0") && rows(backup, "T").size() == 1;
            } catch (UncheckedIOException | AssertionError closed) {
                return false;
            }
        }, backup::tail);
    }

    private static void convert(ServerProcess server, String schema) {
        try (JsonRpcClient client = server.connect()) {
            client.call("convert", Json.array(Json.text("D"), Json.parse(schema))).expectResult();
        }
    }

    @Test
    void aServerThatWouldFollowItselfStaysABackup() throws IOException {
        ServerProcess server = server(ServerKind.OURS, "a", SCHEMA);
        insert(server, 1);
        Path link = Files.createSymbolicLink(directory.resolve("link"), server.socket());
        control(server, "set-active-ovsdb-server", "unix:" + link);
        assertEquals("state: active", status(server));
        control(server, "connect-active-ovsdb-server");
        awaitStatus(server, "state: backup\nReplication to (unix:" + link + ") failed");
        server.awaitLog("Self replicating is not allowed: the source is this server itself");
        assertEquals(1, rows(server, "T").size());
        assertEquals(REFUSED, transact(server, "{'op':'insert','table':'T','row':{'n':9}}").get(0).get("details").asText());
        control(server, "disconnect-active-ovsdb-server");
        insert(server, 2);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void aBackupFollowsOverARemoteThatMayNotWrite(ServerKind backupKind) throws IOException {
        Path file = DatabaseFile.create(ServerKind.OURS, directory, "a", SCHEMA);
        Path writing = directory.resolve("writing");
        String readOnly = "unix:" + directory.resolve("reading");
        Path configuration = Files.writeString(directory.resolve("configuration"), Json.of(
                "{'remotes':{'punix:%s':null,'p%s':{'read-only':true}},'databases':{'%s':null}}".formatted(writing, readOnly, file)).toString());
        ServerProcess backup;
        try (Program.Running active = Program.of(ServerKind.OURS.server(), "--config-file=" + configuration, "--unixctl=" + directory.resolve("a.ctl"),
                "-vconsole:off").environment("OVS_RUNDIR", directory.toString()).start()) {
            backup = server(backupKind, "b", SCHEMA, "--sync-from=" + readOnly);
            awaitStatus(backup, "state: backup\nreplicating: " + readOnly + "\ndatabase: D");
            try (JsonRpcClient client = JsonRpcClient.connect(writing)) {
                client.transact("['D',{'op':'insert','table':'T','row':{'n':1}}]");
            }
            Waiting.until(LIMIT, () -> rows(backup, "T").size() == 1, backup::tail);
        }
        control(backup, "disconnect-active-ovsdb-server");
        insert(backup, 2);
        assertEquals(2, rows(backup, "T").size());
    }

    @Test
    void aDatabaseThatTheSourceLacksAndASourceThatIsNoRemote() {
        ServerProcess active = server(ServerKind.PEER, "a", SCHEMA.replace("\"D\"", "\"E\""));
        ServerProcess backup = server(ServerKind.OURS, "b", SCHEMA, from(active));
        awaitStatus(backup, "state: backup\nReplication to (" + active.remote() + ") failed");
        backup.awaitLog("the source does not have the database");
        control(backup, "set-active-ovsdb-server", "bogus");
        awaitStatus(backup, "state: backup\nReplication to (" + active.remote() + ") failed");
        control(backup, "connect-active-ovsdb-server");
        awaitStatus(backup, "state: backup\nnot connected to bogus");
        assertEquals("bogus", control(backup, "get-active-ovsdb-server").strip());
    }

    @ParameterizedTest
    @CsvSource({"PEER,OURS", "OURS,OURS", "OURS,PEER"})
    void aRelayOfABackupFollowsTheActiveServer(ServerKind activeKind, ServerKind relayKind) {
        ServerProcess active = server(activeKind, "a", SCHEMA);
        insert(active, 1);
        ServerProcess backup = server(ServerKind.OURS, "b", SCHEMA, from(active));
        ServerProcess relay = started(ServerProcess.plan(relayKind, directory).name("r").option("relay:D:" + backup.remote()).start());
        awaitStatus(backup, replicating(active));
        Waiting.until(LIMIT, () -> relay.serves("D"), relay::tail);
        insert(active, 2);
        awaitSame(active, relay);
        assertEquals(REFUSED, transact(relay, "{'op':'insert','table':'T','row':{'n':9}}").get(0).get("details").asText());
    }

    @Test
    void aConfigurationFileTellsEachDatabaseWhomToFollow() throws IOException {
        ServerProcess one = server(ServerKind.PEER, "a", SCHEMA);
        ServerProcess two = server(ServerKind.OURS, "c", SCHEMA.replace("\"D\"", "\"E\""));
        insert(one, 1);
        Path d = DatabaseFile.create(ServerKind.OURS, directory, "d", SCHEMA);
        Path e = DatabaseFile.create(ServerKind.OURS, directory, "e", SCHEMA.replace("\"D\"", "\"E\""));
        Path socket = directory.resolve("f.sock");
        String form = "{'remotes':{'punix:%s':null},'databases':{'%s':{'service-model':'active-backup','backup':%s,'source':{'%s':{'inactivity-probe':5000}},"
                + "'exclude-tables':['X','C']},'%s':{'service-model':'active-backup','backup':true,'source':{'%s':null}}},"
                + "'understudy':{'databases':{'%s':{'commit-policy':'async','maximum-lag':7}}}}";
        Path file = Files.writeString(directory.resolve("configuration"),
                form.formatted(socket, d, "true", one.remote(), e, two.remote(), d).replace('\'', '"'));
        Path control = directory.resolve("f.ctl");
        try (Program.Running server = Program.of(ServerKind.OURS.server(), "--config-file=" + file, "--unixctl=" + control, "-vconsole:off")
                .environment("OVS_RUNDIR", directory.toString()).start()) {
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", control.toString(), "ovsdb-server/sync-status");
            String both = "database: D\nstate: backup\nreplicating: " + one.remote() + "\nexclude: D:C,D:X\n\n"
                    + "database: E\nstate: backup\nreplicating: " + two.remote() + "\n";
            Waiting.until(LIMIT, () -> status.run().out().equals(both), () -> status.run() + server.errSoFar());
            Files.writeString(file, form.formatted(socket, d, "false", one.remote(), e, two.remote(), d).replace('\'', '"'));
            Program.of(ServerKind.PEER.appctl(), "-t", control.toString(), "ovsdb-server/reload").output();
            assertEquals("database: D\nstate: active\n\ndatabase: E\nstate: backup\nreplicating: " + two.remote() + "\n", status.output());
            try (JsonRpcClient client = JsonRpcClient.connect(socket)) {
                assertTrue(client.transact("['D',{'op':'insert','table':'T','row':{'n':9}}]").get(0).has("uuid"));
                assertFalse(client.transact("['E',{'op':'insert','table':'T','row':{'n':9}}]").get(0).has("uuid"));
            }
            assertEquals(2, Program.of(ServerKind.PEER.appctl(), "-t", control.toString(), "ovsdb-server/connect-active-ovsdb-server").run().status());
            assertEquals("", Program.of(ServerKind.PEER.appctl(), "-t", control.toString(), "exit").output());
            assertEquals(0, server.await(LIMIT).status());
        }
    }
}
