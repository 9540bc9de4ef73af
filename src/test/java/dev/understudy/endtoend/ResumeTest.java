package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.data.monitor.History;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients resume after a restart: those that monitor ephemeral columns, and those that were away for longer than the history in memory. */
@Tag("long")
@EmbeddedServers
class ResumeTest {
    private static final String NO_ID = "00000000-0000-0000-0000-000000000000";
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String CONNECTIONS = "{'Connection':[{'columns':['target','is_connected','status']}]}";
    private static final String SETS = "{'Address_Set':[{'columns':['name','addresses'],'where':[['name','!=','other']]}]}";
    private static final int AWAY_TRANSACTIONS = 3 * History.TRANSACTIONS_LIMIT;
    private static final int IN_FLIGHT = 500;

    @TempDir
    Path directory;

    private static JsonNode since(JsonRpcClient client, String requests, String id) {
        return client.call("monitor_cond_since", Json.of("['OVN_Southbound','m'," + requests + ",'" + id + "']")).expectResult();
    }

    private static JsonNode since(ServerProcess server, String requests, String id) {
        try (JsonRpcClient client = server.connect()) {
            return since(client, requests, id);
        }
    }

    private static JsonNode transact(ServerProcess server, String operations) {
        try (JsonRpcClient client = server.connect()) {
            JsonNode results = client.transact("['OVN_Southbound'," + operations + "]");
            assertFalse(results.toString().contains("error"), results::toString);
            return results;
        }
    }

    /** A cluster's member starts without its database if its election takes long. */
    private static void awaitAvailable(ServerProcess server) {
        Waiting.until(LIMIT, () -> server.serves("OVN_Southbound"), server::tail);
    }

    private ServerProcess.Plan south() {
        return ServerProcess.plan(ServerKind.OURS, directory).database(DatabaseFile.create(ServerKind.OURS, directory, "sb", DatabaseFile.SOUTHBOUND));
    }

    @Test
    @EmbeddedServers(false)
    void northdResumesAfterARestartAlthoughItMonitorsTheStatusOfConnections() throws IOException {
        Endpoint nb = new Endpoint.Unix(directory.resolve("nb-ovn.sock"));
        Endpoint sb = new Endpoint.Unix(directory.resolve("sb-ovn.sock"));
        try (ServerProcess _ = ServerProcess.plan(ServerKind.OURS, directory).name("nb").listen(nb)
                        .database(DatabaseFile.create(ServerKind.OURS, directory, "nb", DatabaseFile.NORTHBOUND)).start();
                ServerProcess south = south().listen(sb).option("--remote=db:OVN_Southbound,SB_Global,connections").option("-vjsonrpc:file:dbg").start();
                OvnNetwork network = new OvnNetwork(directory, nb, sb)) {
            network.build();
            network.south("set-connection", "ptcp:" + Ports.free() + ":127.0.0.1");
            Waiting.until(LIMIT, () -> network.south("list", "Connection").contains("bound_port"), south::tail);
            network.north("--wait=sb", "sync");
            south.kill();
            int before = south.logText().length();
            south.start();
            network.north("--wait=sb", "ls-add", "after");
            String log = south.logText().substring(before);
            assertTrue(log.contains("result=[true,") && !log.contains("result=[false,"), log);
            assertFalse(Files.readString(directory.resolve("northd.log")).contains("|ERR|"));
            network.check();
        }
    }

    /** Applies the difference of a map as a client does. */
    private static void applyStatus(Map<String, String> status, JsonNode update) {
        update.findPath("status").path(1)
                .forEach(pair -> status.merge(pair.get(0).asText(), pair.get(1).asText(), (old, other) -> old.equals(other) ? null : other));
    }

    @Test
    @EmbeddedServers(false)
    void theStatusThatAClientHadIsReplaced() {
        try (ServerProcess server = south().start()) {
            transact(server, "{'op':'insert','table':'Connection','uuid-name':'c','row':{'target':'ptcp:1'}},"
                    + "{'op':'insert','table':'SB_Global','row':{'connections':['named-uuid','c']}}");
            String update = "{'op':'update','table':'Connection','where':[],'row':{'is_connected':%b,'status':['map',[%s]]}}";
            transact(server, update.formatted(true, "['bound_port','1'],['n_connections','7'],['state','ACTIVE']"));
            JsonNode known = since(server, CONNECTIONS, NO_ID);
            Map<String, String> status = new HashMap<>();
            applyStatus(status, known);
            assertEquals("{}", since(server, CONNECTIONS, known.get(1).asText()).get(2).toString(), "the same server needs no correction");

            server.kill();
            server.start();
            transact(server, update.formatted(false, "['bound_port','1'],['n_connections','2']"));
            try (JsonRpcClient client = server.connect()) {
                JsonNode reply = since(client, CONNECTIONS, known.get(1).asText());
                assertEquals("true false", reply.get(0) + " " + reply.findPath("is_connected"));
                applyStatus(status, reply);
                applyStatus(status, client.notification(LIMIT));
                assertEquals(Map.of("bound_port", "1", "n_connections", "2"), status);
                assertFalse(since(server, CONNECTIONS, reply.get(1).asText()).get(0).asBoolean(), "nobody resumes from between the two");
            }

            transact(server, update.formatted(true, "['unheard-of','1']"));
            String id = since(server, CONNECTIONS, NO_ID).get(1).asText();
            server.kill();
            server.start();
            assertFalse(since(server, CONNECTIONS, id).get(0).asBoolean(), "no difference removes a key that the server does not know");
        }
    }

    private static void writeMuch(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            ArrayDeque<JsonNode> asked = new ArrayDeque<>();
            for (int i = 0; i < AWAY_TRANSACTIONS; i++) {
                asked.add(client.request("transact", Json.of("['OVN_Southbound',{'op':'update','table':'Address_Set','where':[['name','==','"
                        + (i % 2 == 0 ? "busy" : "other") + "']],'row':{'addresses':'" + i + "'}}]")));
                while (asked.size() > (i + 1 < AWAY_TRANSACTIONS ? IN_FLIGHT : 0)) {
                    client.reply(asked.remove()).expectResult();
                }
            }
        }
    }

    @Test
    void aClientOfARelayResumesFromBeyondTheMemory() {
        Endpoint socket = new Endpoint.Unix(directory.resolve("source.sock"));
        try (ServerProcess source = south().listen(socket).start(); ServerProcess relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay")
                .option("relay:OVN_Southbound:" + socket.active()).start()) {
            transact(source, "{'op':'insert','table':'Address_Set','row':{'name':'busy'}},{'op':'insert','table':'Address_Set','row':{'name':'other'}}");
            Waiting.until(LIMIT, () -> Program.of("ovsdb-client", "dump", relay.remote(), "Address_Set").run().out().contains("busy"), relay::tail);
            String id = since(relay, SETS, NO_ID).get(1).asText();
            writeMuch(relay);
            JsonNode reply = since(relay, SETS, id);
            assertEquals("true {\"addresses\":\"" + (AWAY_TRANSACTIONS - 2) + "\"}", reply.get(0) + " " + reply.findPath("modify"));
        }
    }

    /** With a standalone server, the new one is a relay. */
    @ParameterizedTest
    @EnumSource
    void aClientResumesOnAServerThatHasStartedFromALaterCopy(Servers.Model model) throws IOException {
        Path empty = DatabaseFile.create(ServerKind.OURS, directory, "sb", DatabaseFile.SOUTHBOUND);
        Path joiner = directory.resolve("new.db");
        Path file = directory.resolve("first.db");
        Endpoint endpoint = new Endpoint.Tcp(Ports.free());
        ServerProcess.Plan plan = ServerProcess.plan(ServerKind.OURS, directory).name("new");
        if (model == Servers.Model.CLUSTER) {
            String address = "tcp:127.0.0.1:" + Ports.free();
            Program.of(ServerKind.OURS.tool(), "create-cluster", file.toString(), empty.toString(), address).output();
            Program.of(ServerKind.OURS.tool(), "join-cluster", joiner.toString(), "OVN_Southbound", "tcp:127.0.0.1:" + Ports.free(), address).output();
            plan.database(joiner);
        } else if (model == Servers.Model.PAIR) {
            Files.copy(empty, file);
            plan.database(empty).option("--server-name=new").option("--sync-from=" + endpoint.active());
        } else {
            Files.copy(empty, file);
            plan.option("relay:OVN_Southbound:" + endpoint.active());
        }
        try (ServerProcess first = ServerProcess.plan(ServerKind.OURS, directory).database(file).listen(endpoint).start()) {
            awaitAvailable(first);
            // The padding makes the files longer than one part, and keeps a cluster's history in memory.
            transact(first, "{'op':'insert','table':'Address_Set','row':{'name':'busy'}},{'op':'insert','table':'Port_Group','row':{'ports':['set',["
                    + IntStream.range(0, 10_000).mapToObj(i -> "'" + i + "'").collect(Collectors.joining(",")) + "]]}}");
            String id = since(first, SETS, NO_ID).get(1).asText();
            String update = "{'op':'update','table':'Address_Set','where':[],'row':{'addresses':'%s'}}";
            IntStream.range(0, 20).forEach(i -> transact(first, update.formatted(i + "x".repeat(20_000))));
            transact(first, "{'op':'insert','table':'Connection','uuid-name':'c','row':{'target':'ptcp:1','is_connected':true}},"
                    + "{'op':'insert','table':'SB_Global','row':{'connections':['named-uuid','c']}}");
            Servers.control(first, "ovsdb-server/compact");
            try (ServerProcess next = plan.start()) {
                next.awaitLog("copied the recent history");
                transact(first, update.formatted("last"));
                JsonNode expected = since(first, SETS, id);
                assertEquals("true {\"addresses\":\"last\"}", expected.get(0) + " " + expected.findPath("modify"));
                Waiting.until(LIMIT, () -> Program.of("ovsdb-client", "dump", next.remote(), "Address_Set").run().out().contains("last"), next::tail);
                JsonNode reply = since(next, SETS, id);
                assertEquals(List.of(expected.get(0), expected.get(2)), List.of(reply.get(0), reply.get(2)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EmbeddedServers(false)
    void aClientResumesFromBeyondTheMemoryAcrossACompactionAndAKill(boolean isClustered) throws IOException {
        Path file = directory.resolve("sb.db");
        String tool = Product.OURS.tool().toString();
        (isClustered ? Program.of(tool, "create-cluster", file.toString(), DatabaseFile.SOUTHBOUND.toString(), "tcp:127.0.0.1:" + Ports.free())
                : Program.of(tool, "create", file.toString(), DatabaseFile.SOUTHBOUND.toString())).output();
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).start()) {
            awaitAvailable(server);
            String insert = "{'op':'insert','table':'Address_Set','uuid':'00000000-0000-0000-0000-00000000000%d','row':{'name':'%s','addresses':'first'}}";
            List<String> names = List.of("busy", "other", "quiet", "deleted");
            transact(server, IntStream.range(0, names.size()).mapToObj(i -> insert.formatted(i + 1, names.get(i))).collect(Collectors.joining(",")));
            // A cluster keeps no more history in memory than its database has atoms.
            transact(server, "{'op':'insert','table':'Port_Group','row':{'ports':['set',["
                    + IntStream.range(0, AWAY_TRANSACTIONS).mapToObj(i -> "'" + i + "'").collect(Collectors.joining(",")) + "]]}}");
            String id = since(server, SETS, NO_ID).get(1).asText();
            transact(server, "{'op':'delete','table':'Address_Set','where':[['name','==','deleted']]}");
            writeMuch(server);
            JsonNode missed = Json.of("""
                    {'Address_Set':{'00000000-0000-0000-0000-000000000004':{'delete':null},
                     '00000000-0000-0000-0000-000000000001':{'modify':{'addresses':['set',['%d','first']]}}}}""".formatted(AWAY_TRANSACTIONS - 2));
            assertEquals(missed, since(server, SETS, id).get(2));

            Program.of("ovs-appctl", "-t", server.control().toString(), "ovsdb-server/compact").output();
            server.kill();
            server.start();
            awaitAvailable(server);
            assertEquals(missed, since(server, SETS, id).get(2));

            server.stop();
            Path history = directory.resolve(".sb.db.history");
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(history)));
            byte[] bytes = Files.readAllBytes(history);
            bytes[bytes.length / 3] ^= 1;
            Files.write(history, bytes);
            server.start();
            awaitAvailable(server);
            assertFalse(since(server, SETS, id).get(0).asBoolean(), "damage costs a download, and nothing else");

            Program.of("ovs-appctl", "-t", server.control().toString(), "ovsdb-server/remove-db", "OVN_Southbound").output();
            assertFalse(Files.exists(history));
        }
    }
}
