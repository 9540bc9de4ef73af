package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers' copies of one database, with the test in the place of the protocol between them. */
class ServedCopyTest {
    /** How often a refusal and the news of a new leader race to a client. */
    private static final int RACES = 40;
    private static final Epoch FIRST = new Epoch(1, new ServerId("a"));

    @TempDir
    Path directory;

    private CopyOnStage active;
    private CopyOnStage backup;

    @BeforeEach
    void startBoth() throws IOException {
        TestServer a = TestServer.start(Files.createDirectory(directory.resolve("a")), 1);
        Path file = a.serve("T", TestServer.SCHEMA);
        TestServer b = TestServer.start(Files.createDirectory(directory.resolve("b")), 1);
        Path copy = directory.resolve("b").resolve(file.getFileName());
        Files.copy(file, copy);
        b.server.addDatabase(copy.toString());
        active = new CopyOnStage(a, file);
        backup = new CopyOnStage(b, copy);
        assertEquals(0, active.copy.begin().join().index());
        assertEquals(0, backup.copy.begin().join().index());
        active.copy.serve(new ClientService.Active(FIRST));
        backup.copy.serve(new ClientService.Backup("following a"));
    }

    @AfterEach
    void closeBoth() {
        active.close();
        backup.close();
    }

    /** Otherwise a restarted backup that missed nothing could not confirm its position, and would drop out of sync until the next write. */
    @Test
    void aCopyReportsWhatIsOnItsDiskBeforeAnyWrite() {
        backup.expect("durable 0");
    }

    @Test
    void aWriteIsAnsweredAndShownWhenItIsReleasedAndNotBefore() {
        JsonNode request = active.insert(1);
        active.expect("durable 1");
        try (JsonRpcClient other = active.server.connect()) {
            JsonNode contents = other.call("monitor", Json.of("['T',1,{'a':{'columns':['k']}}]")).expectResult();
            assertEquals(0, contents.size());
            active.copy.release(1);
            assertTrue(active.client.reply(request).expectResult().get(0).has("uuid"));
            assertTrue(other.notification(TestServer.PATIENCE).toString().contains("\"k\":1"));
        }
        active.releases = true;
        for (int k = 2; k < 100; k++) {
            active.client.reply(active.insert(k)).expectResult();
        }
        assertEquals(99, active.last().index());
    }

    @Test
    void aConversionIsAnsweredWhenItIsReleasedAndNotBefore() throws InterruptedException {
        ServedDatabase before = active.server.served("T");
        CompletableFuture<Void> converted = active.server.server.convert(before,
                SchemaReader.read(TestServer.SCHEMA.replace("1.0.0", "1.0.1").getBytes(StandardCharsets.UTF_8)));
        active.expect("installed 1");
        CountDownLatch idle = new CountDownLatch(1);
        before.model().execute(idle::countDown, null);
        idle.await();
        assertFalse(converted.isDone());
        active.copy.release(1);
        converted.join();
    }

    @Test
    void aConversionThatIsNotReleasedIsNotPromised() {
        CompletableFuture<Void> converted = active.server.server.convert(active.server.served("T"),
                SchemaReader.read(TestServer.SCHEMA.replace("1.0.0", "1.0.1").getBytes(StandardCharsets.UTF_8)));
        active.expect("installed 1");
        active.copy.serve(new ClientService.Backup("following b"));
        assertThrows(CompletionException.class, converted::join);
    }

    @Test
    void whatAFileHoldsWhenItIsOpenedIsToldToBeOnDisk() throws IOException {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        active.client.reply(active.insert(2)).expectResult();
        TestServer third = TestServer.start(Files.createDirectory(directory.resolve("c")), 1);
        Path copy = Files.copy(active.file, directory.resolve("c").resolve(active.file.getFileName()));
        third.server.addDatabase(copy.toString());
        try (CopyOnStage reopened = new CopyOnStage(third, copy)) {
            reopened.expect("durable 2");
        }
    }

    @Test
    void aBackupHasTheSameRecordsAndShowsThemWhenTheyAreReleased() throws IOException {
        active.releases = true;
        for (int k = 1; k <= 5; k++) {
            active.client.reply(active.insert(k)).expectResult();
        }
        backup.follow(active);
        backup.expect("durable 5");
        assertEquals("", backup.keys());
        backup.copy.release(3);
        assertEquals("1 2 3", backup.keys());
        backup.copy.release(5);
        assertEquals("1 2 3 4 5", backup.keys());
        assertEquals(Files.readString(active.file), Files.readString(backup.file));
        JsonNode refused = backup.client.transact("['T',{'op':'insert','table':'a','row':{}}]");
        assertEquals("not allowed", refused.get(0).get("error").asText());
    }

    /** Keeps the writer of a copy busy until what is returned is counted down. */
    private static CountDownLatch keepBusy(CopyOnStage side) {
        CountDownLatch end = new CountDownLatch(1);
        side.copy.onWriter(true, () -> {
            try {
                end.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        return end;
    }

    @Test
    void whatIsReleasedBeforeABusyWriterHasWrittenItIsShown() {
        active.releases = true;
        CountDownLatch end = keepBusy(backup);
        for (int k = 1; k <= 3; k++) {
            active.client.reply(active.insert(k)).expectResult();
            backup.follow(active);
            backup.copy.release(k);
        }
        end.countDown();
        assertEquals("1 2 3", backup.keys());
    }

    @Test
    void aReleaseOfRecordsThatCannotBeAppendedDoesNotCountForOthersInTheirPlace() {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        backup.copy.serve(new ClientService.Active(FIRST));
        backup.insert(2);
        backup.expect("written 1");
        CountDownLatch end = keepBusy(backup);
        backup.copy.serve(new ClientService.Backup("following a"));
        // The participant has not yet looked at the log, which has the record of its own.
        active.copy.advanceLog();
        backup.copy.append(active.copy.log().read(0, 1));
        backup.copy.release(1);
        end.countDown();
        assertTrue(backup.client.closedWithin(TestServer.PATIENCE));
        try (JsonRpcClient reader = backup.server.connect()) {
            assertEquals(0, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
    }

    @Test
    void aClientResumesOnAnotherServerFromItsLastTransaction() {
        active.releases = true;
        String request = "['T',1,{'a':{'columns':['k']}},'%s']";
        active.client.call("monitor_cond_since", Json.of(request.formatted("00000000-0000-0000-0000-000000000000"))).expectResult();
        active.client.reply(active.insert(1)).expectResult();
        JsonNode update = active.client.takeNotifications().getFirst();
        String id = update.get("params").get(1).asText();
        active.client.reply(active.insert(2)).expectResult();
        backup.follow(active);
        backup.copy.release(2);
        JsonNode resumed = backup.client.call("monitor_cond_since", Json.of(request.formatted(id))).expectResult();
        assertTrue(resumed.get(0).asBoolean());
        assertEquals(active.last().id().toString(), resumed.get(1).asText());
        assertEquals(1, resumed.get(2).get("a").size());
    }

    @Test
    void aClientThatIsAheadOfAStartingServerResumesWhenThatHasCaughtUp() {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        backup.copy.serve(new ClientService.Draining(Epoch.NONE));
        assertEquals("", backup.keys());
        try (JsonRpcClient ahead = backup.server.connect()) {
            JsonNode request = ahead.request("monitor_cond_since", Json.of("['T',1,{'a':{'columns':['k']}},'%s']".formatted(active.last().id())));
            Waiting.until(TestServer.PATIENCE, () -> backup.server.served("T").monitors().viewCount() > 0, () -> "the request has not arrived");
            backup.copy.serve(new ClientService.Backup("following a"));
            assertEquals("", backup.keys());
            backup.follow(active);
            backup.copy.release(1);
            assertEquals(Json.of("[true,'%s',{}]".formatted(active.last().id())), ahead.reply(request).expectResult());
        }
    }

    @Test
    void aClientWhoseTransactionNeverArrivesIsSentEverythingInTheEnd() {
        backup.copy.serve(new ClientService.Draining(Epoch.NONE));
        JsonNode params = Json.of("['T',1,{'a':{'columns':['k']}},'11111111-1111-1111-1111-111111111111']");
        assertEquals(Json.of("false"), backup.client.call("monitor_cond_since", params).expectResult().get(0));
    }

    @Test
    void aPromotedBackupShowsAndExecutesOnlyWhenItsTailIsReleased() {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        active.client.reply(active.insert(2)).expectResult();
        backup.follow(active);
        backup.copy.release(1);
        assertEquals("1", backup.keys());
        backup.copy.appendFork(new Epoch(2, new ServerId("b")), backup.last(), "as the test wants");
        backup.expect("durable 3");
        assertEquals("1", backup.keys());
        backup.copy.serve(new ClientService.Active(new Epoch(2, new ServerId("b"))));
        JsonNode three = backup.insert(3);
        backup.expect("written 4");
        try (JsonRpcClient reader = backup.server.connect()) {
            JsonNode contents = reader.call("monitor", Json.of("['T',1,{'a':{'columns':['k']}}]")).expectResult();
            assertEquals(1, contents.get("a").size());
        }
        backup.copy.release(4);
        backup.client.reply(three).expectResult();
        assertEquals("1 2 3", backup.keys());
    }

    @Test
    void whileAnActiveServerDrainsNothingIsAddedToItsLog() {
        active.releases = true;
        active.copy.serve(new ClientService.Draining(FIRST));
        active.expect("drained 0");
        JsonNode waiting = active.insert(1);
        try (JsonRpcClient reader = active.server.connect()) {
            assertEquals(0, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
        assertEquals(0, active.last().index());
        active.copy.serve(new ClientService.Active(FIRST));
        active.client.reply(waiting).expectResult();
        assertEquals(1, active.last().index());
    }

    @Test
    void readersAreAnsweredWhileNothingIsReleased() {
        active.copy.release(0);
        active.insert(1);
        active.expect("written 1");
        try (JsonRpcClient reader = active.server.connect()) {
            assertEquals(0, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
    }

    @Test
    void aDeposedServerTakesBackWhatItCouldNotPromiseAndEndsTheSessionsThatWaitForIt() {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        active.releases = false;
        active.insert(2);
        active.expect("written 2");
        try (JsonRpcClient reader = active.server.connect()) {
            active.copy.serve(new ClientService.Backup("b is active"));
            assertTrue(active.client.closedWithin(TestServer.PATIENCE));
            assertEquals(1, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
            assertEquals(2, active.last().index());
            reader.call("echo", Json.array()).expectResult();
        }
    }

    @Test
    void aClientThatWroteHereIsSentAwayWhenItCannotAnyMoreAndOthersStay() {
        active.releases = true;
        active.client.reply(active.insert(1)).expectResult();
        try (JsonRpcClient reader = active.server.connect()) {
            active.copy.serve(new ClientService.Backup("b is active"));
            assertEquals("not allowed", reader.transact("['T',{'op':'insert','table':'a','row':{}}]").get(0).get("error").asText());
            assertEquals(1, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
            assertEquals("1", active.keys());
            assertEquals("not allowed", active.client.reply(active.insert(2)).expectResult().get(0).get("error").asText());
            assertTrue(active.client.closedWithin(TestServer.PATIENCE));
            assertEquals(1, reader.transact("['T',{'op':'select','table':'a','where':[]}]").get(0).get("rows").size());
        }
    }

    @Test
    void asAClusterABackupSendsAwayAClientWhoseFirstWriteItRefuses() {
        backup.copy.setModel(PairModel.CLUSTERED);
        assertEquals("", backup.keys());
        assertEquals("not allowed", backup.client.reply(backup.insert(1)).expectResult().get(0).get("error").asText());
        assertTrue(backup.client.closedWithin(TestServer.PATIENCE));
    }

    /** A server that was active before its restart has writers wait while it asks its partner, and may learn that it is active no more. */
    @Test
    void asAClusterAToolThatFoundTheLeaderHereWritesAtTheNextOne() throws IOException {
        String name = "OVN_Northbound";
        String schema = Files.readString(DatabaseFile.NORTHBOUND);
        active.server.serve(name, schema);
        backup.server.serve(name, schema);
        ServedDatabase returning = backup.server.served(name);
        ServedCopy copy = ((ActiveBackup) returning.model()).copy();
        copy.tell(backup);
        copy.setServer(new ServerId("on-stage"));
        copy.setModel(PairModel.CLUSTERED);
        copy.begin().join();
        String remotes = "--db=unix:" + backup.server.socket() + ",unix:" + active.server.socket();
        for (int round = 0; round < RACES; round++) {
            copy.serve(new ClientService.Draining(FIRST));
            // The model leads a moment before "_Server" is told.
            backup.expect("drained 0");
            double executed = returning.timings().execute().totalSeconds();
            try (Program.Running tool = Program.of(ServerKind.installed("/usr/bin/ovn-nbctl"), "--no-shuffle-remotes", remotes, "ls-add").start()) {
                Waiting.until(TestServer.PATIENCE, () -> returning.timings().execute().totalSeconds() > executed, tool::errSoFar);
                copy.serve(new ClientService.Backup("following a"));
                tool.await(TestServer.PATIENCE).expectSuccess();
            }
        }
        try (JsonRpcClient reader = active.server.connect()) {
            assertEquals(RACES, reader.transact("['" + name + "',{'op':'select','table':'Logical_Switch','where':[]}]").get(0).get("rows").size());
        }
    }

    @Test
    void asAClusterOnlyThoseGetNoRefusalWhoWereToldThatThisServerLeads() {
        JsonNode monitor = Json.of("['_Server',1,{'Database':{'columns':['leader']}}]");
        active.copy.setModel(PairModel.CLUSTERED);
        try (JsonRpcClient early = active.server.connect()) {
            early.call("monitor", monitor).expectResult();
            active.copy.serve(new ClientService.Backup("b is active"));
            assertNull(early.replyUnlessClosed(early.request("transact", Json.of("['T',{'op':'insert','table':'a','row':{}}]"))));
        }
        assertEquals("not allowed", active.client.reply(active.insert(1)).expectResult().get(0).get("error").asText());
        try (JsonRpcClient late = active.server.connect()) {
            late.call("monitor", monitor).expectResult();
            assertEquals("not allowed", late.transact("['T',{'op':'insert','table':'a','row':{}}]").get(0).get("error").asText());
        }
    }

    @Test
    void asAClusterClientsAreToldWhoLeads() {
        String question = "['_Server',{'op':'select','table':'Database','where':[['name','==','T']],'columns':['model','leader','connected']}]";
        assertEquals("{\"connected\":true,\"leader\":true,\"model\":\"standalone\"}", shown(backup, question));
        backup.copy.setModel(PairModel.CLUSTERED);
        assertEquals("{\"connected\":true,\"leader\":false,\"model\":\"clustered\"}", shown(backup, question));
        backup.copy.serve(new ClientService.Active(FIRST));
        assertEquals("{\"connected\":true,\"leader\":true,\"model\":\"clustered\"}", shown(backup, question));
    }

    @Test
    void asAClusterAnActiveServerThatMayBeDeposedSendsClientsAwayAndOneThatLacksBackupsDoesNot() {
        String question = "['_Server',{'op':'select','table':'Database','where':[['name','==','T']],'columns':['model','leader','connected']}]";
        active.copy.serve(new ClientService.Refusing(FIRST, "not confirmed", true));
        assertEquals("not allowed", active.client.reply(active.insert(1)).expectResult().get(0).get("error").asText());
        assertEquals("{\"connected\":true,\"leader\":true,\"model\":\"standalone\"}", shown(active, question));
        active.copy.setModel(PairModel.CLUSTERED);
        assertEquals("{\"connected\":false,\"leader\":false,\"model\":\"clustered\"}", shown(active, question));
        active.copy.serve(new ClientService.Refusing(FIRST, "no backup", false));
        assertEquals("not allowed", active.client.reply(active.insert(1)).expectResult().get(0).get("error").asText());
        assertEquals("{\"connected\":true,\"leader\":true,\"model\":\"clustered\"}", shown(active, question));
        active.copy.serve(new ClientService.Refusing(FIRST, "not confirmed", true));
        assertEquals("not allowed", active.client.reply(active.insert(1)).expectResult().get(0).get("error").asText());
        assertTrue(active.client.closedWithin(TestServer.PATIENCE));
    }

    private static String shown(CopyOnStage side, String question) {
        side.keys();
        JsonNode row = side.client.transact(question).get(0).get("rows").get(0);
        return "{\"connected\":" + row.get("connected") + ",\"leader\":" + row.get("leader") + ",\"model\":" + row.get("model") + "}";
    }
}
