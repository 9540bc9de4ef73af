package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test is one way in which ordinary clients could exhaust a server's memory, or starve other clients. */
@Tag("release")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class OverloadCasesTest {
    private static final int HEAP_MIB = 64;
    private static final int FLOWS = 40_000;
    private static final int THIRD_OF_HEAP_FLOWS = 70_000;

    @RegisterExtension
    final Deployment deployment = new Deployment();

    @TempDir
    Path directory;

    private ServerProcess start(Deployment.Kind kind, int flows, int heapMib) throws IOException {
        deployment.setIoLoops(4);
        deployment.start(kind, directory, Flows.create(directory, flows, 0), heapMib);
        return deployment.leader();
    }

    private ServerProcess start(int flows) throws IOException {
        return start(Deployment.Kind.STANDALONE, flows, HEAP_MIB);
    }

    @AfterEach
    void serversStillTakeWrites() {
        deployment.assertAlive();
        Flows.commit(deployment.connect(deployment.leader()), Flows.BUMP);
    }

    private RawClient monitor(ServerProcess server, String clauses, String since) throws IOException {
        RawClient client = deployment.connectRaw(server);
        client.send("monitor_cond_since", Flows.monitor(0, clauses, since));
        return client;
    }

    /** Monitors one row, and returns the id of the last transaction. */
    private static String monitorOneRow(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            JsonNode result = client.call("monitor_cond_since", Json.of("['db',0,{'Global':[{}]},'" + Flows.NO_ID + "']")).expectResult();
            assertEquals(1, result.at("/2/Global").size());
            return result.get(1).asText();
        }
    }

    private void pauseThenReadAll(List<RawClient> clients) throws Exception {
        // The pause is the clients' behaviour. It does not wait for an event.
        Waiting.pause(2_000);
        for (Future<?> reader : clients.stream().map(client -> deployment.background(() -> client.expectFlows(FLOWS))).toList()) {
            reader.get();
        }
    }

    /** Together, unshared copies of the set would take more than the heap. */
    @Test
    void wholeSetUpdate() throws IOException {
        RawClient client = deployment.connectRaw(start(0));
        for (int variant = 0; variant < 100; variant++) {
            client.send("transact", "'db'," + Flows.rewriteSet(30_000, variant));
            client.expectSuccess();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void conditionChangeDownload(boolean startsNarrow) throws Exception {
        ServerProcess server = start(FLOWS);
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            clients.add(monitor(server, startsNarrow ? "false" : "true", Flows.NO_ID));
            if (startsNarrow) {
                clients.getLast().expectSuccess();
                clients.getLast().send("monitor_cond_change", Flows.change("true"));
            }
        }
        pauseThenReadAll(clients);
    }

    @Test
    void pausedReaders() throws Exception {
        ServerProcess server = start(0);
        JsonRpcClient writer = deployment.connect(server);
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            clients.add(monitor(server, "true", Flows.NO_ID));
            clients.getLast().expectSuccess();
            Flows.commit(writer, Flows.BUMP);
        }
        insertAll(writer);
        pauseThenReadAll(clients);
    }

    /** Each client resumes from another transaction, so that no two requests are equal. */
    @Test
    void resumingReaders() throws Exception {
        ServerProcess server = start(0);
        JsonRpcClient writer = deployment.connect(server);
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Flows.commit(writer, Flows.BUMP);
            ids.add(monitorOneRow(server));
        }
        insertAll(writer);
        List<RawClient> clients = new ArrayList<>();
        for (String id : ids) {
            clients.add(monitor(server, "true", id));
        }
        pauseThenReadAll(clients);
    }

    private static void insertAll(JsonRpcClient writer) {
        for (int first = 0; first < FLOWS; first += Flows.BATCH_ROWS) {
            Flows.commit(writer, Flows.insertBatch(first));
        }
    }

    @Test
    void pipelinedSelects() throws IOException {
        RawClient client = deployment.connectRaw(start(2_000));
        deployment.background(() -> client.send(300, "transact", _ -> "'db'," + Flows.select("")));
        client.expectFlows(300L * 2_000);
    }

    /** Other clients overtake the flood, both on the leader and on the relay or follower that forwards it. */
    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "CLUSTER", "RELAY"})
    void floodOfUpdates(Deployment.Kind kind) throws IOException {
        int updates = 5_000;
        start(kind, FLOWS, 2 * HEAP_MIB);
        ServerProcess server = deployment.servers().getLast();
        JsonRpcClient other = deployment.connect(server);
        Flows.commit(other, Flows.BUMP);
        monitorOneRow(server);
        RawClient flooder = deployment.connectRaw(server);
        AtomicInteger answered = new AtomicInteger();
        deployment.background(() -> flooder.send(updates, "transact", _ -> "'db'," + Flows.UNINDEXED_UPDATE));
        Future<?> reader = deployment.background(() -> {
            do {
                flooder.expectSuccess();
            } while (answered.incrementAndGet() < updates);
        });
        Waiting.until(Deployment.LIMIT, () -> answered.get() > 0 || reader.isDone(), () -> "the flood gets no reply");
        for (int i = 0; i < 5; i++) {
            Flows.commit(other, Flows.BUMP);
            monitorOneRow(server);
        }
        Flows.commit(deployment.connect(deployment.leader()), Flows.BUMP);
        assertTrue(answered.get() < updates / 2, () -> "a few writes and monitors waited for " + answered + " updates");
        assertNotEquals(Future.State.FAILED, reader.state(), () -> "the flood was refused: " + reader.exceptionNow());
    }

    /** The writer finishes while the waits stay blocked, and its last write releases them all. */
    @Test
    void blockedWaits() throws IOException {
        int waits = 5_000;
        ServerProcess server = start(Deployment.Kind.STANDALONE, 0, 2 * HEAP_MIB);
        RawClient waiter = deployment.connectRaw(server);
        waiter.send(waits, "transact", _ -> "'db'," + Flows.BLOCKED_WAIT);
        waiter.send("echo", "'received'");
        String first = waiter.next();
        assertTrue(first.contains("received"), first);
        JsonRpcClient writer = deployment.connect(server);
        for (int i = 0; i < 100; i++) {
            Flows.commit(writer, Flows.BUMP);
        }
        Flows.commit(writer, "{'op':'update','table':'Global','where':[],'row':{'counter':-1}}");
        for (int i = 0; i < waits; i++) {
            waiter.expectSuccess();
        }
    }

    /** The small monitor is answered while all downloads are still in their first part. */
    @Test
    void slowDownloadsDoNotBlockASmallMonitor() throws IOException {
        ServerProcess server = start(Deployment.Kind.STANDALONE, FLOWS, 2 * HEAP_MIB);
        AtomicInteger mostReads = new AtomicInteger();
        List<Future<?>> downloads = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            RawClient client = monitor(server, "true", Flows.NO_ID);
            downloads.add(deployment.background(() -> {
                // Each read takes at most 32 KiB, so these cover about a quarter of a download.
                for (int reads = 1; reads <= 75; reads++) {
                    client.refill();
                    mostReads.accumulateAndGet(reads, Math::max);
                    Thread.sleep(100);
                }
            }));
        }
        Waiting.until(Deployment.LIMIT, () -> mostReads.get() >= 5, () -> "no download starts");
        monitorOneRow(server);
        assertTrue(downloads.stream().noneMatch(Future::isDone), () -> "a download was dropped, or the monitor waited for " + mostReads + " slow reads");
    }

    @Test
    void conditionIndexesDoNotFillTheHeap() throws IOException {
        ServerProcess server = start(2 * THIRD_OF_HEAP_FLOWS);
        for (String clause : Flows.EMPTY_CLAUSES) {
            try (RawClient client = monitor(server, clause, Flows.NO_ID)) {
                client.expectSuccess();
                client.expectFlows(0);
            }
        }
    }

    @Test
    void oversizedRequest() throws IOException {
        ServerProcess server = start(THIRD_OF_HEAP_FLOWS);
        for (int percentOfHeap : new int[] {8, 12, 18, 21, 23, 24, 25, 26, 50, 110}) {
            try (RawClient client = deployment.connectRaw(server)) {
                client.beginTransaction(((long) HEAP_MIB << 20) * percentOfHeap / 100);
                client.write("]}");
                client.next();
            } catch (IOException disconnected) {
                deployment.assertAlive();
            }
            JsonNode rows = Flows.commit(deployment.connect(server), Flows.select(Flows.inStage(0))).at("/0/rows");
            assertEquals(THIRD_OF_HEAP_FLOWS / Flows.STAGES, rows.size(), "a request of " + percentOfHeap + " % of the heap was committed");
        }
    }

    private static String longStrings(int variant) {
        return "['set',[" + Flows.join(500, i -> "'" + variant + "-" + i + "x".repeat(200) + "'") + "]]";
    }

    /** These requests are short, but the file or the archive records all that they remove. */
    @Test
    void removingMuchAtOnce() throws IOException {
        ServerProcess server = start(Deployment.Kind.ARCHIVING, 0, HEAP_MIB);
        JsonRpcClient client = deployment.connect(server);
        for (int i = 0; i < 200; i++) {
            Flows.commit(client, "{'op':'insert','table':'Group','row':{'addresses':" + longStrings(i) + "}}");
        }
        assertFalse(succeeds(client, "{'op':'update','table':'Group','where':[],'row':{'addresses':['set',[]]}}"));
        assertFalse(succeeds(client, "{'op':'delete','table':'Group','where':[]}"));
        assertTrue(succeeds(client, "{'op':'delete','table':'Group','where':[['addresses','=='," + longStrings(0) + "]]}"));
        assertEquals("", Servers.control(server, "ovsdb-server/compact").strip());
    }

    @Test
    void aRowStopsGrowingWhileItCanStillBeSent() throws IOException {
        JsonRpcClient client = deployment.connect(start(0));
        int parts = 0;
        while (succeeds(client, "{'op':'mutate','table':'Group','where':[],'mutations':[['addresses','insert'," + longStrings(parts) + "]]}")) {
            parts++;
        }
        assertEquals(500 * parts, Flows.commit(client, "{'op':'select','table':'Group','where':[]}").at("/0/rows/0/addresses/1").size());
    }

    @Test
    void aRelayWithoutItsSourceStillAnswersReadsBehindWrites() throws IOException {
        ServerProcess source = start(Deployment.Kind.RELAY, 0, 4 * HEAP_MIB);
        source.kill();
        JsonRpcClient client = deployment.connect(deployment.servers().getLast());
        for (int i = 0; i < 10; i++) {
            client.request("transact", Json.of("['db'," + Flows.BUMP + "," + Flows.select("") + "]"));
        }
        Flows.commit(client, Flows.select(""));
        source.start();
    }

    @Test
    void aBackupWithASmallerHeapIsReported() throws IOException {
        ServerProcess active = start(Deployment.Kind.UNEQUAL_PAIR, 2 * THIRD_OF_HEAP_FLOWS, 4 * HEAP_MIB);
        Waiting.until(Deployment.LIMIT, () -> Deployment.health(active).contains("b has memory for only"), () -> Deployment.health(active));
    }

    @Test
    void aServerWithoutFileDescriptorsIsNotOk() throws IOException {
        ServerProcess server = start(0);
        try (JsonRpcClient control = JsonRpcClient.connect(new Endpoint.Unix(directory.resolve("a.ctl")))) {
            Supplier<String> health = () -> control.call("understudy/health", Json.array()).toString();
            assertFalse(health.get().contains("accept failed"));
            Program.of("prlimit", "--pid=" + server.pid(), "--nofile=3:").output();
            deployment.connectRaw(server);
            Waiting.until(Deployment.LIMIT, () -> health.get().contains("accept failed: Too many open files"), health);
            Program.of("prlimit", "--pid=" + server.pid(), "--nofile=1024:").output();
        }
    }

    @Test
    void outgrownHeap() throws IOException {
        ServerProcess active = start(Deployment.Kind.PAIR, 0, HEAP_MIB);
        Waiting.until(Deployment.LIMIT, () -> Deployment.health(active).startsWith("ok"), () -> Deployment.health(active));
        JsonRpcClient writer = deployment.connect(active);
        int flows = 0;
        String healthBeforeRefusal = "ok";
        for (; inserts(writer, flows); flows += Flows.BATCH_ROWS) {
            assertTrue(flows < 10 * FLOWS, "growth is never refused");
            healthBeforeRefusal = Deployment.health(active);
        }
        assertFalse(healthBeforeRefusal.startsWith("ok"), "no warning before the refusal at " + flows + " flows");
        assertReadable(active, flows);
        assertEquals("", Servers.control(active, "ovsdb-server/compact").strip());
        String backup = Program.of(ServerKind.OURS.client(), "backup", active.remote(), "db").limit(Deployment.LIMIT).output();
        assertEquals(flows, backup.chars().filter(c -> c == Flows.MARK).count());
        deployment.assertAlive();
        deployment.servers().forEach(ServerProcess::stop);
        deployment.servers().forEach(ServerProcess::start);
        Waiting.until(Deployment.LIMIT, () -> takesWrites(active), () -> Deployment.health(active));
        assertReadable(active, flows);
        JsonRpcClient cleaner = deployment.connect(active);
        // Rows can take less memory after a restart, and the deletes must meet a full database.
        while (inserts(cleaner, flows)) {
            flows += Flows.BATCH_ROWS;
        }
        for (int stage = 0; stage < Flows.STAGES / 2; stage++) {
            JsonNode deleted = Flows.commit(cleaner, "{'op':'delete','table':'Flow','where':[" + Flows.inStage(stage) + "]}");
            assertEquals(flows / Flows.STAGES, deleted.at("/0/count").asInt());
        }
        Waiting.until(Deployment.LIMIT, () -> inserts(cleaner, 0), () -> "inserts are still refused: " + Deployment.health(active));
    }

    private static boolean inserts(JsonRpcClient writer, int first) {
        return succeeds(writer, Flows.insertBatch(first));
    }

    /** Returns false if the operations are refused for lack of memory, and fails on any other error. */
    private static boolean succeeds(JsonRpcClient writer, String operations) {
        JsonRpcClient.Reply reply = writer.call("transact", Json.of("['db'," + operations + "]"));
        JsonNode error = reply.error() != null ? reply.error() : reply.result().findParent("error");
        assertTrue(error == null || error.toString().contains("resources exhausted"), () -> String.valueOf(error));
        return error == null;
    }

    private static boolean takesWrites(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            Flows.commit(client, Flows.BUMP);
            return true;
        } catch (UncheckedIOException | AssertionError notYetActive) {
            return false;
        }
    }

    private void assertReadable(ServerProcess server, int flows) throws IOException {
        try (RawClient client = monitor(server, "true", Flows.NO_ID)) {
            client.expectFlows(flows);
            client.send("transact", "'db'," + Flows.select(""));
            client.expectFlows(2L * flows);
        }
    }
}
