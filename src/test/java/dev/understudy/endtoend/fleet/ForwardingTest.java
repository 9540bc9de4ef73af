package dev.understudy.endtoend.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Certificates;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clients of a pair with --forward-writes use either server, and stay there when the roles change. */
@Tag("long")
@Timeout(300)
@EmbeddedServers
class ForwardingTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String READ = "{'op':'select','table':'SB_Global','where':[],'columns':['nb_cfg']}";
    private static final String INCREMENT = "{'op':'mutate','table':'SB_Global','where':[],'mutations':[['nb_cfg','+=',1]]}," + READ;
    private static final String BLOCK = "{'op':'wait','table':'Address_Set','where':[['name','==','%s']],'columns':['name'],'until':'!=','rows':[]},";
    private static final int PIPELINE_WRITES = 5;

    @TempDir
    private static Path directory;
    private static Certificates certificates;
    private static Servers pair;
    private int active;
    private volatile boolean isDone;

    @BeforeAll
    static void start() throws IOException {
        certificates = Certificates.make(directory);
        pair = new Servers(Servers.Model.PAIR, directory, Controllers.DATABASE, Controllers.createDatabase(directory),
                Stream.concat(certificates.options("server").stream(), Stream.of("--forward-writes")).toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    @BeforeEach
    void awaitForwarding() {
        pair.awaitOk();
        active = pair.leader();
        Waiting.until("the backup takes writes", () -> {
            try (JsonRpcClient client = connectToBackup()) {
                return !client.transact(transaction(INCREMENT)).get(0).has("error");
            }
        });
    }

    private JsonRpcClient connectToBackup() {
        return pair.server(1 - active).connect();
    }

    private static JsonNode transaction(String operations) {
        return Json.of("['" + Controllers.DATABASE + "'," + operations + "]");
    }

    private static long counter(JsonNode results) {
        assertTrue(results.get(results.size() - 1).has("rows"), results::toString);
        return results.get(results.size() - 1).at("/rows/0/nb_cfg").asLong();
    }

    /** A grant that arrives quickly is in the reply, and no notification follows. */
    private static void acquire(JsonRpcClient client, JsonNode lock) {
        if (!client.call("lock", lock).expectResult().path("locked").asBoolean()) {
            assertEquals("locked", client.notification(LIMIT).path("method").asText());
        }
    }

    private void switchOver() {
        Waiting.until("a switchover", () -> pair.control(active, "understudy/switchover").contains("handed over"));
        active = 1 - active;
    }

    @Test
    void twentyControllersAndTwoWritersStayConnectedThroughTenSwitchovers() {
        try (Controllers controllers = new Controllers(directory)) {
            controllers.start(18, Controllers.remotes(pair));
            controllers.start(1, pair.remote(0));
            controllers.start(1, pair.remote(1));
            controllers.write(pair, "first");
            List<List<String>> connections = controllers.connections();
            long before = counter(pair.transact(active, READ));
            List<CompletableFuture<Long>> writers = Stream.of(0, 1)
                    .map(server -> CompletableFuture.supplyAsync(() -> writeUntilDone(server), Thread.ofPlatform()::start)).toList();
            try {
                for (int turn = 0; turn < 10; turn++) {
                    String hostname = "turn" + turn;
                    CompletableFuture<Void> written = CompletableFuture.runAsync(() -> controllers.write(pair, hostname), Thread.ofPlatform()::start);
                    switchOver();
                    written.join();
                }
            } finally {
                isDone = true;
            }
            long acknowledged = writers.stream().mapToLong(CompletableFuture::join).sum();
            assertEquals(before + acknowledged, counter(pair.transact(active, READ)), "each write executes once");
            assertEquals(connections, controllers.connections());
        }
    }

    private long writeUntilDone(int server) {
        long count = 0;
        try (JsonRpcClient client = pair.server(server).connect()) {
            for (; !isDone; count += PIPELINE_WRITES) {
                List<JsonNode> ids = Stream.generate(() -> client.request("transact", transaction(INCREMENT))).limit(PIPELINE_WRITES).toList();
                List<Long> values = ids.stream().map(id -> counter(client.reply(id).expectResult())).toList();
                assertEquals(values.stream().sorted().toList(), values, "writes keep their order");
                assertTrue(counter(client.transact(transaction(READ))) >= values.getLast(), "a client reads its own writes");
                Waiting.pause(20);
            }
        }
        return count;
    }

    @Test
    void aLockHasOneHolderWhichKeepsItThroughASwitchover() {
        JsonNode lock = Json.of("['L']");
        JsonNode fenced = transaction("{'op':'assert','lock':'L'}," + INCREMENT);
        try (JsonRpcClient holder = connectToBackup(); JsonRpcClient other = pair.server(active).connect()) {
            acquire(holder, lock);
            assertFalse(other.call("lock", lock).expectResult().path("locked").asBoolean());
            counter(holder.transact(fenced));
            switchOver();
            counter(holder.transact(fenced));
            assertEquals("not owner", other.transact(fenced).at("/0/error").asText());
            assertEquals(List.of(), holder.takeNotifications());
            holder.call("unlock", lock).expectResult();
            assertEquals("locked", other.notification(LIMIT).path("method").asText());
            counter(other.transact(fenced));
        }
    }

    @Test
    void aPipelinedReadOrUnlockDoesNotOvertakeAWrite() {
        try (JsonRpcClient client = connectToBackup()) {
            for (int turn = 0; turn < 20; turn++) {
                JsonNode write = client.request("transact", transaction(INCREMENT));
                assertEquals(counter(client.transact(transaction(READ))), counter(client.reply(write).expectResult()));
                acquire(client, Json.of("['P']"));
                JsonNode fenced = client.request("transact", transaction("{'op':'assert','lock':'P'}," + INCREMENT));
                client.call("unlock", Json.of("['P']")).expectResult();
                counter(client.reply(fenced).expectResult());
            }
        }
    }

    @Test
    void aWaitingWriteSurvivesSwitchoversAndAnotherCanBeCanceled() {
        try (JsonRpcClient client = connectToBackup()) {
            client.call("set_db_change_aware", Json.of("[true]"));
            JsonNode kept = client.request("transact", transaction(BLOCK.formatted("go") + INCREMENT));
            JsonNode canceled = client.request("transact", transaction(BLOCK.formatted("go") + INCREMENT));
            long before = counter(client.transact(transaction(INCREMENT)));
            client.notify("cancel", Json.array(canceled));
            assertEquals("canceled", client.reply(canceled).error().asText());
            switchOver();
            switchOver();
            client.transact(transaction("{'op':'insert','table':'Address_Set','row':{'name':'go'}}"));
            assertEquals(before + 1, counter(client.reply(kept).expectResult()));
            assertEquals(before + 2, counter(client.transact(transaction(INCREMENT))));
        }
    }

    @Test
    void aCrashDisconnectsOnlyTheClientsWithAnUnansweredWrite() {
        try (JsonRpcClient waiting = connectToBackup(); JsonRpcClient idle = connectToBackup()) {
            waiting.request("transact", transaction(BLOCK.formatted("never") + INCREMENT));
            waiting.transact(transaction(INCREMENT));
            long before = counter(idle.transact(transaction(INCREMENT)));
            pair.failOver();
            assertTrue(waiting.closedWithin(LIMIT));
            assertEquals(before + 1, counter(idle.transact(transaction(INCREMENT))));
        }
    }

    @Test
    void withoutAnActiveServerWritesAreRefusedInTheEnd() {
        pair.control(active, "understudy/demote");
        try (JsonRpcClient client = connectToBackup()) {
            assertEquals("not allowed", client.transact(transaction(INCREMENT)).at("/0/error").asText());
        } finally {
            pair.control(active, "understudy/promote");
        }
    }

    @Test
    void unusualRequestsDoNotStopForwarding() throws IOException {
        try (JsonRpcClient client = connectToBackup()) {
            String deep = "[".repeat(996) + "]".repeat(996);
            client.sendText("{'id':0,'method':'transact','params':['OVN_Southbound',%s,{'op':'comment','comment':%s}]}".formatted(INCREMENT, deep)
                    .replace('\'', '"'));
            assertEquals("syntax error", client.reply(Json.of("0")).expectResult().at("/2/error").asText());
            JsonNode large = transaction(INCREMENT + ",{'op':'comment','comment':'" + "x".repeat(5 << 20) + "'}");
            JsonNode error = client.call("transact", large).error();
            assertEquals("resources exhausted", error.path("error").asText());
            assertTrue(error.path("details").asText().contains("a backup forwards at most 4194304"), error.toString());
            pair.server(1 - active).awaitLog("cannot forward a transaction of 5");
        }
        pair.transact(1 - active, INCREMENT);
    }

    @Test
    void accessControlAndTheArchiveSeeTheOriginalClient() throws IOException {
        Endpoint.Tls restricted = new Endpoint.Tls(Ports.free(), certificates);
        pair.transact(1 - active, """
                {'op':'insert','table':'Connection','uuid-name':'c','row':{'target':'%s','role':'tenant'}},
                {'op':'update','table':'SB_Global','where':[],'row':{'connections':['named-uuid','c']}},
                {'op':'insert','table':'RBAC_Permission','uuid-name':'p','row':{'table':'Address_Set','authorization':'name','insert_delete':true}},
                {'op':'insert','table':'RBAC_Role','row':{'name':'tenant','permissions':['map',[['Address_Set',['named-uuid','p']]]]}}"""
                .formatted(restricted.passive()));
        pair.control(1 - active, "ovsdb-server/add-remote", "db:OVN_Southbound,SB_Global,connections");
        String insert = "{'op':'insert','table':'Address_Set','row':{'name':'%s'}}";
        Waiting.until("the restricted remote listens", () -> {
            try (JsonRpcClient client = JsonRpcClient.connect(restricted)) {
                assertEquals("permission error", client.transact(transaction(insert.formatted("another"))).at("/0/error").asText());
                assertTrue(client.transact(transaction(insert.formatted("client"))).get(0).has("uuid"));
                return true;
            }
        });
        String log = pair.control(active, "understudy/log", "--client=client");
        assertTrue(log.contains("Address_Set: 1 inserted (client)"), log);
    }
}
