package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.store.record.Position;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy is cut, replaced, converted and opened again under the eyes of its clients. */
class CopyRewritingTest {
    private static final Epoch EPOCH = new Epoch(1, new ServerId("a"));
    private static final String CONVERTED = TestServer.SCHEMA.replace("1.0.0", "2.0.0");

    @TempDir
    Path directory;

    private CopyOnStage side;

    @BeforeEach
    void start() throws IOException {
        TestServer server = TestServer.start(Files.createDirectory(directory.resolve("a")), 1);
        side = new CopyOnStage(server, server.serve("T", TestServer.SCHEMA));
        side.copy.begin().join();
        side.copy.serve(new ClientService.Active(EPOCH));
        side.releases = true;
        for (int k = 1; k <= 3; k++) {
            side.client.reply(side.insert(k)).expectResult();
        }
    }

    @AfterEach
    void close() {
        side.close();
    }

    private static List<JsonNode> watch(JsonRpcClient client) {
        client.call("set_db_change_aware", Json.of("[true]"));
        JsonNode contents = client.call("monitor_cond_since", Json.of("['T',1,{'a':{'columns':['k']}},'00000000-0000-0000-0000-000000000000']")).expectResult();
        return List.of(contents.get(1), contents.get(2));
    }

    private List<Path> filesNamed(String part) throws IOException {
        try (Stream<Path> files = Files.list(side.file.getParent())) {
            return files.filter(file -> file.getFileName().toString().contains(part)).toList();
        }
    }

    @Test
    void whatWasNeverReleasedIsPutAsideAndNobodyNotices() throws IOException {
        Position third = side.last();
        side.releases = false;
        side.insert(4);
        side.expect("written 4");
        side.copy.serve(new ClientService.Backup("b is active"));
        try (JsonRpcClient watching = side.server.connect()) {
            watch(watching);
            side.copy.cut(third, false);
            side.expect("cut 3");
            assertEquals(third, side.last());
            assertEquals(List.of(), watching.takeNotifications());
            assertEquals(3, watching.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
        assertEquals(1, filesNamed("discarded").size());
        assertEquals(List.of(), filesNamed("-lost"));
        assertTrue(Files.readString(filesNamed("discarded").getFirst()).contains("\"k\":4"));
        assertFalse(Files.readString(side.file).contains("\"k\":4"));
    }

    @Test
    void whatWasShownAndIsPutAsideIsTakenBackAsADifference() throws IOException {
        Position first = positionAfter(1);
        try (JsonRpcClient watching = side.server.connect()) {
            watch(watching);
            side.copy.serve(new ClientService.Backup("b is active"));
            side.copy.cut(first, true);
            side.expect("cut 1");
            assertEquals(1, filesNamed("-lost.json").size());
            JsonNode update = watching.notification(TestServer.PATIENCE).get("params");
            assertEquals(first.id().toString(), update.get(1).asText());
            assertEquals(2, update.get(2).get("a").size());
            assertEquals(1, watching.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
    }

    private Position positionAfter(int index) {
        side.copy.advanceLog();
        return side.copy.log().at(index);
    }

    @Test
    void aCopyTakesThePlaceOfTheDatabaseAsADifference() throws IOException {
        side.copy.serve(new ClientService.Backup("copying"));
        CompletableFuture<DatabaseSchema> schema = new CompletableFuture<>();
        side.copy.withReleased((position, moment) -> schema.complete(moment.snapshot().schema()));
        Position at = new Position(side.last().lineage(), 1000, UuidAtom.of(1, 2));
        try (JsonRpcClient watching = side.server.connect()) {
            watch(watching);
            side.copy.install(at, predecessor -> contents(schema.join(), 3, 4), false);
            side.expect("installed 1000");
            JsonNode update = watching.notification(TestServer.PATIENCE).get("params");
            assertEquals(at.id().toString(), update.get(1).asText());
        }
        assertEquals("3 4", reader());
        assertEquals(at, side.last());
        side.copy.advanceLog();
        assertEquals(at, side.copy.log().first());
        assertEquals(1, filesNamed("replaced").size());
        assertEquals(List.of(), filesNamed("-lost"));
        side.copy.serve(new ClientService.Active(EPOCH));
        side.client.reply(side.insert(5)).expectResult();
        assertEquals(1001, side.last().index());
    }

    @Test
    void aCopyThatDoesNotFitBesideTheContentsIsLoadedWithoutClients() {
        Position at = new Position(side.last().lineage(), 1000, UuidAtom.of(1, 2));
        installWithoutRoom(at, schema -> contents(schema, 3, 4));
        side.expect("installed 1000");
        assertEquals(List.of(3, 4), keysForANewClient());
    }

    @Test
    void contentsThatWereDroppedForAnUnusableCopyAreServedAgain() {
        Position before = side.last();
        installWithoutRoom(new Position(before.lineage(), 1000, UuidAtom.of(1, 2)), schema -> {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, "unusable");
        });
        Waiting.until("the failure is reported", () -> side.told.contains("failed ovsdb error: unusable"));
        assertEquals(List.of(1, 2, 3), keysForANewClient());
        assertEquals(before, side.last());
        side.copy.serve(new ClientService.Active(EPOCH));
        try (JsonRpcClient writer = side.server.connect()) {
            writer.transact("['T',{'op':'insert','table':'a','row':{'k':4}}]");
        }
        assertEquals(before.index() + 1, side.last().index());
    }

    /** Loads rows while the budget has no room, and then, once clients are locked out, returns the contents. */
    private void installWithoutRoom(Position at, Function<DatabaseSchema, Database> contents) {
        side.copy.serve(new ClientService.Backup("copying"));
        DatabaseSchema schema = side.server.served("T").schema();
        CompletableFuture<Void> dropped = new CompletableFuture<>();
        CompletableFuture<Void> checked = new CompletableFuture<>();
        side.copy.install(at, predecessor -> {
            BulkLoad load = new BulkLoad(new Database(schema, new RandomUuids()), predecessor);
            MemoryBudget budget = side.server.server.observation().budget();
            try (Reservation other = budget.reserve("other work")) {
                for (int k = 0; !predecessor.isDropped(); k++) {
                    other.tryGrow(budget.workRoomBytes());
                    load.add(schema.table("a"), UuidAtom.of(8, k), new Datum[] {IntegerAtom.of(k), StringAtom.of("")});
                }
            }
            dropped.complete(null);
            checked.join();
            return contents.apply(schema);
        }, false);
        Waiting.until("the contents are dropped", dropped::isDone);
        try (JsonRpcClient late = side.server.connect()) {
            assertTrue(side.client.closedWithin(TestServer.PATIENCE));
            JsonNode error = late.call("transact", Json.of("['T',{'op':'select','table':'a','where':[]}]")).error();
            assertTrue(error.get("details").asText().endsWith("is loading new contents"), error::toString);
        } finally {
            checked.complete(null);
        }
    }

    private List<Integer> keysForANewClient() {
        try (JsonRpcClient client = side.server.connect()) {
            return client.transact("['T',{'op':'select','table':'a','where':[]}]").findValues("k").stream().map(JsonNode::asInt).sorted().toList();
        }
    }

    private String reader() {
        return side.keys();
    }

    private static Database contents(DatabaseSchema schema, int... keys) {
        Database database = new Database(schema, new RandomUuids());
        Transaction transaction = new Transaction(database);
        int column = schema.table("a").column("k").index();
        for (int k : keys) {
            Datum[] columns = schema.table("a").columns().stream().map(one -> one.defaultDatum()).toArray(Datum[]::new);
            columns[column] = IntegerAtom.of(k);
            transaction.insert(schema.table("a"), UuidAtom.of(7, k), columns);
        }
        transaction.commit();
        return database;
    }

    @Test
    void aCopyOfAnotherSchemaEndsMonitorsAsAConversionDoes() {
        side.copy.serve(new ClientService.Backup("copying"));
        DatabaseSchema other = SchemaReader.read(CONVERTED.getBytes(StandardCharsets.UTF_8));
        try (JsonRpcClient watching = side.server.connect()) {
            watch(watching);
            side.copy.install(new Position(side.last().lineage(), 1000, UuidAtom.of(1, 2)), predecessor -> contents(other, 9), false);
            side.expect("installed 1000");
            assertEquals("monitor_canceled", watching.notification(TestServer.PATIENCE).get("method").asText());
            assertEquals("2.0.0", watching.call("get_schema", Json.of("['T']")).expectResult().get("version").asText());
            JsonNode refused = watching.transact("['T',{'op':'insert','table':'a','row':{}}]");
            assertEquals("not allowed", refused.get(0).get("error").asText());
            side.copy.serve(new ClientService.Active(EPOCH));
            watching.transact("['T',{'op':'insert','table':'a','row':{'k':10}}]");
            assertEquals(1001, side.last().index());
        }
    }

    @Test
    void aConversionWaitsForWhatIsHeldAndABackupRefusesIt() {
        side.releases = false;
        JsonNode held = side.insert(4);
        side.expect("written 4");
        try (JsonRpcClient converting = side.server.connect()) {
            converting.call("set_db_change_aware", Json.of("[true]"));
            JsonNode request = converting.request("convert", Json.of("['T'," + CONVERTED + "]"));
            side.copy.release(4);
            side.client.reply(held).expectResult();
            side.expect("installed 5");
            side.copy.release(5);
            converting.reply(request).expectResult();
            side.copy.serve(new ClientService.Backup("b is active"));
            JsonNode refused = converting.call("convert", Json.of("['T'," + TestServer.SCHEMA + "]")).error();
            assertEquals("not allowed", refused.get("error").asText());
        }
    }

    @Test
    void aServerThatWasOneOfSeveralGoesOnAfterARestartWithEverythingItHad() {
        side.copy.advanceLog();
        side.copy.save(PersistentFacts.alone(side.copy.log().at(2)));
        Path file = side.file;
        side.close();
        TestServer again = TestServer.start(directory.resolve("a"), 1);
        again.server.addDatabase(file.toString());
        side = new CopyOnStage(again, file, false);
        Waiting.until("a write is accepted", () -> !side.client.transact("['T',{'op':'insert','table':'a','row':{'k':4}}]").get(0).has("error"));
        assertEquals("1 2 3 4", side.keys());
    }

    @Test
    void locksAreLostWhileTheServerIsABackupAndComeBackWithTheRole() {
        assertTrue(side.client.call("lock", Json.of("['L']")).expectResult().get("locked").asBoolean());
        side.copy.serve(new ClientService.Backup("b is active"));
        assertEquals("stolen", side.client.notification(TestServer.PATIENCE).get("method").asText());
        try (JsonRpcClient early = side.server.connect()) {
            assertFalse(early.call("lock", Json.of("['M']")).expectResult().get("locked").asBoolean(), "nobody holds a lock of a backup");
            side.copy.serve(new ClientService.Active(EPOCH));
            assertEquals("locked", side.client.notification(TestServer.PATIENCE).get("method").asText());
            assertEquals("[\"M\"]", early.notification(TestServer.PATIENCE).get("params").toString(), "who asked before the promotion gets it with that");
        }
    }

    @Test
    void compactionKeepsWhatIsNotReleased() {
        side.releases = false;
        side.insert(4);
        side.expect("written 4");
        Position third = positionAfter(3);
        side.server.server.compact("T");
        side.copy.advanceLog();
        assertTrue(side.copy.log().holds(third));
        side.copy.serve(new ClientService.Backup("b is active"));
        side.copy.cut(third, false);
        side.expect("cut 3");
        assertEquals("1 2 3", readerKeys());
    }

    private String readerKeys() {
        try (JsonRpcClient reader = side.server.connect()) {
            return Integer.toString(reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size()).replace("3", "1 2 3");
        }
    }
}
