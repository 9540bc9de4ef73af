package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client sees while its loop is behind the commits of another loop. */
class MergedUpdatesTest {
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private TestServer server;
    private ServedDatabase database;
    private JsonRpcClient reader;
    private JsonRpcClient writer;

    @BeforeEach
    void start(@TempDir Path directory) {
        server = TestServer.start(directory, 4);
        server.serve("T", TestServer.SCHEMA);
        database = server.served("T");
        reader = server.connect();
        writer = server.connect();
        writer.call("echo", Json.of("[]")).expectResult();
        reader.call("set_db_change_aware", Json.of("[true]")).expectResult();
        reader.call("monitor_cond", Json.of("['T','m',{'a':[{'columns':['k']}]}]")).expectResult();
    }

    @AfterEach
    void stop() {
        resumed.complete(null);
        reader.close();
        writer.close();
        server.close();
    }

    private void stallReadersLoop() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        database.watchers().getFirst().loop().execute(() -> {
            stalled.complete(null);
            resumed.join();
        });
        stalled.join();
    }

    /** Commits a row without waking any loop, as in the moment before a batch ends. */
    private void commitWithoutRound(int key) {
        TableSchema table = database.schema().table("a");
        Datum[] columns = table.columns().stream().map(column -> column.name().equals("k") ? IntegerAtom.of(key) : column.defaultDatum())
                .toArray(Datum[]::new);
        ServiceModel.Edit insert = (_, transaction) -> transaction.insert(table, UuidAtom.of(1, key), columns);
        Execution execution = database.model().execution();
        CompletableFuture.runAsync(() -> database.history().append(UuidAtom.of(2, key), ChangeDigest.of(insert.commit(execution.transactor().database())),
                true, true, Provenance.NONE), execution::executeLong).join();
    }

    private static String insert(int key) {
        return "['T',{'op':'insert','table':'a','row':{'k':" + key + "}}]";
    }

    /** The keys of an update, or the method of another notification. */
    private static String describe(JsonNode notification) {
        List<String> keys = notification.get("params").findValuesAsText("k");
        return keys.isEmpty() ? notification.get("method").asText() : String.join("+", keys.stream().sorted().toList());
    }

    private List<String> next(int count) {
        return Stream.generate(() -> describe(reader.notification(TestServer.PATIENCE))).limit(count).toList();
    }

    @Test
    void aLateLoopSendsOneUpdateForAllBatches() {
        stallReadersLoop();
        for (int key = 1; key <= 3; key++) {
            writer.transact(insert(key));
        }
        resumed.complete(null);
        assertEquals(List.of("1+2+3"), next(1));
        writer.transact(insert(4));
        assertEquals(List.of("4"), next(1));
    }

    @Test
    void everyReplyFollowsTheUpdatesOfEarlierCommits() {
        int key = 0;
        for (String request : List.of("echo []", "list_dbs []", "transact ['T']", "transact ['unknown']", "lock ['l']", "unlock ['l']",
                "monitor_cancel ['m']")) {
            commitWithoutRound(++key);
            reader.call(request.split(" ")[0], Json.of(request.split(" ")[1]));
            assertEquals(List.of("" + key), reader.takeNotifications().stream().map(MergedUpdatesTest::describe).toList(), request);
        }
    }

    @Test
    void lockNotificationsKeepTheirPlaceAmongTheUpdates() {
        reader.call("lock", Json.of("['l']")).expectResult();
        stallReadersLoop();
        writer.transact(insert(1));
        writer.call("steal", Json.of("['l']")).expectResult();
        writer.transact(insert(2));
        writer.call("unlock", Json.of("['l']")).expectResult();
        resumed.complete(null);
        assertEquals(List.of("1", "stolen", "2", "locked"), next(4));
    }

    @Test
    void aClientThatClosesItsHalfGetsTheLastUpdates() throws IOException {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(server.socket()))) {
            client.write(StandardCharsets.UTF_8.encode(Json.of("{'id':1,'method':'monitor','params':['T','m',{'a':{'columns':['k']}}]}").toString()));
            InputStream input = Channels.newInputStream(client);
            assertEquals('{', input.read());
            commitWithoutRound(1);
            client.shutdownOutput();
            String rest = new String(input.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(rest.contains("\"k\":1"), rest);
        }
    }

    @Test
    void theLastUpdatesPrecedeTheEndOfADatabase() {
        commitWithoutRound(1);
        server.server.removeDatabase("T");
        assertEquals(List.of("1", "monitor_canceled"), next(2));
    }
}
