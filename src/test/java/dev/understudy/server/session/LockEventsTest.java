package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lock changes hands while a writer or a loop is held up. Each client has a loop of its own. */
class LockEventsTest {
    private static final String ASSERTED_INSERT = "['T',{'op':'assert','lock':'l'},{'op':'insert','table':'a','row':{'k':1}}]";

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private TestServer server;
    private ServedDatabase database;
    private JsonRpcClient watcher;
    private JsonRpcClient other;
    private JsonRpcClient third;
    private Session session;

    @BeforeEach
    void start(@TempDir Path directory) {
        server = TestServer.start(directory, 4);
        server.serve("T", TestServer.SCHEMA);
        database = server.served("T");
        watcher = server.connect();
        other = server.connect();
        third = server.connect();
        List.of(other, third).forEach(client -> client.call("echo", Json.of("[]")).expectResult());
        watcher.call("monitor_cond", Json.of("['T','m',{'a':[{'columns':['k']}]}]")).expectResult();
        session = (Session) database.watchers().getFirst();
    }

    @AfterEach
    void stop() {
        resumed.complete(null);
        List.of(watcher, other, third).forEach(JsonRpcClient::close);
        server.close();
    }

    private static String describe(JsonNode notification) {
        List<String> keys = notification.get("params").findValuesAsText("k");
        return keys.isEmpty() ? notification.get("method").asText() : String.join("+", keys);
    }

    private List<String> next(int count) {
        return Stream.generate(() -> describe(watcher.notification(TestServer.PATIENCE))).limit(count).toList();
    }

    private List<String> beforeReply(JsonNode id) {
        watcher.reply(id).expectResult();
        return watcher.takeNotifications().stream().map(LockEventsTest::describe).toList();
    }

    /** The holder's write has passed its assert, and stops before anybody can see it. */
    private void stallAssertedWrite() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        database.beforeCommit(() -> {
            stalled.complete(null);
            resumed.join();
        });
        other.request("transact", Json.of(ASSERTED_INSERT));
        stalled.join();
    }

    /** Lets the writer continue once the watcher's loop has had the chance to report the grant too early. */
    private void resumeAfterGrant() {
        Waiting.until("the lock has passed", () -> !session.lockState().held().isEmpty());
        CompletableFuture.runAsync(() -> { }, session.loop()).join();
        resumed.complete(null);
    }

    @Test
    void aThiefGetsTheLastWriteOfItsVictimBeforeTheGrant() {
        other.call("lock", Json.of("['l']")).expectResult();
        stallAssertedWrite();
        JsonNode steal = watcher.request("steal", Json.of("['l']"));
        resumeAfterGrant();
        assertEquals(List.of("1"), beforeReply(steal));
    }

    @Test
    void theNextInLineGetsTheLastWriteOfAFormerHolderBeforeTheGrant() {
        other.call("steal", Json.of("['l']")).expectResult();
        watcher.call("lock", Json.of("['l']")).expectResult();
        stallAssertedWrite();
        third.call("steal", Json.of("['l']")).expectResult();
        third.call("unlock", Json.of("['l']")).expectResult();
        resumeAfterGrant();
        assertEquals(List.of("1", "locked"), next(2));
    }

    @Test
    void aGrantWaitsForAChangeOfConditions() {
        other.call("steal", Json.of("['l']")).expectResult();
        watcher.call("lock", Json.of("['l']")).expectResult();
        stallAssertedWrite();
        JsonNode change = watcher.request("monitor_cond_change", Json.of("['m','m',{'a':[{'where':[['k','<',9]]}]}]"));
        Waiting.until("the change has begun", () -> session.observed().conditionChanges() > 0);
        third.call("steal", Json.of("['l']")).expectResult();
        third.call("unlock", Json.of("['l']")).expectResult();
        resumeAfterGrant();
        assertEquals(List.of("1"), beforeReply(change));
        assertEquals(List.of("locked"), next(1));
    }

    @Test
    void aVictimsReplyDoesNotBringTheThiefsWriteAheadOfTheTheft() {
        watcher.call("lock", Json.of("['l']")).expectResult();
        CompletableFuture<Void> writerResumes = new CompletableFuture<>();
        database.model().execution().executeLong(writerResumes::join);
        JsonNode own;
        try {
            own = watcher.request("transact", Json.of("['T',{'op':'insert','table':'b','row':{}}]"));
            Waiting.until("the transaction has arrived", () -> session.observed().transactions() > 0);
            CompletableFuture<Void> stuck = new CompletableFuture<>();
            session.loop().execute(() -> {
                stuck.complete(null);
                resumed.join();
            });
            stuck.join();
        } finally {
            writerResumes.complete(null);
        }
        Waiting.until("the reply waits for the loop", () -> !other.transact("['T',{'op':'select','table':'b','where':[]}]").at("/0/rows").isEmpty());
        assertTrue(other.call("steal", Json.of("['l']")).expectResult().get("locked").asBoolean());
        other.transact(ASSERTED_INSERT);
        resumed.complete(null);
        watcher.reply(own).expectResult();
        assertEquals(List.of("stolen", "1"), next(2));
    }
}
