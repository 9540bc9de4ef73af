package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.client;
import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.textOf;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of our servers as processes, operated by hand: what an operator may rely on. */
@Tag("long")
@EmbeddedServers
class PairTest {
    @TempDir
    Path directory;

    private PairStage stage;

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    @Test
    @EmbeddedServers(false)
    void theBackupFollowsOverRestartsOfBoth() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        pair.backup().stop();
        write(pair.active(), 11, 20);
        pair.backup().start();
        awaitSerials(pair.backup(), numbers(1, 20));
        pair.active().stop();
        assertEquals(numbers(1, 20), serials(pair.backup()), "the backup serves readers while the active server is away");
        pair.active().start();
        pair.awaitWritable();
        write(pair.active(), 21, 30);
        awaitSerials(pair.backup(), numbers(1, 30));
        pair.backup().kill();
        write(pair.active(), 31, 40);
        pair.active().kill();
        pair.active().start();
        pair.backup().start();
        pair.awaitWritable();
        write(pair.active(), 41, 50);
        awaitSerials(pair.backup(), numbers(1, 50));
        pair.awaitReady();
        assertEquals(List.of(), files(pair.backup(), ".discarded-"));
        assertEquals(List.of(), files(pair.active(), ".discarded-"));

        pair.backup().stop();
        pair.active().stop();
        String active = text(pair.active());
        String backup = text(pair.backup());
        String tail = backup.substring(backup.lastIndexOf("OVSDB JSON", backup.indexOf("\"serial\":11,") > 0 ? backup.indexOf("\"serial\":11,") : 0));
        assertTrue(active.endsWith(tail) && tail.contains("\"serial\":50"), () -> "records are not the same to the byte: " + tail);
    }

    /** Roles have changed since the servers were told theirs. */
    @Test
    void aSettingThatSaysNothingOfRolesChangesNone() throws IOException {
        ManualPair pair = stage.pair(Product.OURS, "--commit-policy=sync");
        pair.switchOver();
        for (Member member : List.of(pair.active(), pair.backup())) {
            member.control("ovsdb-server/set-active-ovsdb-server-probe-interval", "7000");
            member.control("ovsdb-server/add-remote", "punix:" + member.host().runDirectory().resolve("more"));
        }
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        pair.active().control("ovsdb-server/connect-active-ovsdb-server");
        assertFalse(Contents.LEDGER.isWritable(pair.active()), "a command that makes a backup is heeded");
    }

    private static String text(Member member) throws IOException {
        return new String(Files.readAllBytes(member.database()), StandardCharsets.ISO_8859_1);
    }

    /** A backup that was away cannot know what it missed: it takes force to promote it, with either policy. */
    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    @EmbeddedServers(false)
    void whatOnlyTheReturningServerHasIsPutAsideReadable(String policy) throws IOException {
        String option = "--commit-policy=" + policy;
        ManualPair pair = stage.pair(Product.OURS, option);
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        Member old = pair.active();
        Member next = pair.backup();
        next.stop();
        write(old, 11, 20);
        old.kill();
        next.start();
        assertThrowsIo(() -> next.control("understudy/promote", "Ledger"), "not promoted: ");
        next.control("understudy/promote", "--force", "Ledger");
        write(next, 101, 110);

        old.start(List.of(option, "--sync-from=" + next.remote()));
        TreeSet<Integer> kept = numbers(1, 10);
        kept.addAll(numbers(101, 110));
        awaitSerials(old, kept);
        List<Path> discarded = files(old, ".discarded-");
        assertEquals(1, discarded.size(), () -> discarded + " " + old);
        String log = dev.understudy.support.Program.of(ServerKind.PEER.tool(), "-mm", "show-log", discarded.getFirst().toString()).output();
        for (int serial : numbers(11, 20)) {
            assertTrue(log.contains("serial=" + serial), () -> serial + " is not in\n" + log);
        }
        assertTrue(old.logText().contains(discarded.getFirst().getFileName().toString()), old::toString);
    }

    private interface Action {
        void run() throws IOException;
    }

    private static void assertThrowsIo(Action action, String text) {
        try {
            action.run();
        } catch (IOException e) {
            assertTrue(e.getMessage().contains(text), e.getMessage());
            return;
        }
        throw new AssertionError("was done, not refused with " + text);
    }

    @Test
    void aSwitchoverLosesNeitherSessionsNorTheirPlace() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member first = pair.active();
        Member second = pair.backup();
        write(first, 1, 5);
        try (JsonRpcClient idle = client(first); JsonRpcClient atFirst = client(first); JsonRpcClient atSecond = client(second)) {
            idle.call("echo", Json.array()).expectResult();
            String monitor = "['Ledger','m',{'Entry':[{'columns':['serial']}]},'" + WatchingClient.ZERO + "']";
            for (JsonRpcClient client : List.of(atFirst, atSecond)) {
                assertNotNull(client.call("monitor_cond_since", Json.of(monitor)).expectResult());
            }
            for (int turn = 1; turn <= 4; turn++) {
                pair.switchOver();
                pair.awaitWritable();
                write(pair.active(), 100 * turn, 100 * turn + 9);
                String id = seen(atFirst, 100 * turn + 9);
                assertEquals(id, seen(atSecond, 100 * turn + 9), "transaction ids differ");
                for (Member member : pair.members()) {
                    try (JsonRpcClient late = client(member)) {
                        JsonNode since = late.call("monitor_cond_since", Json.of(monitor.replace(WatchingClient.ZERO, id))).expectResult();
                        assertTrue(since.get(0).asBoolean(), () -> id + " is not known to " + member);
                        assertEquals(0, since.get(2).size());
                    }
                }
                pair.awaitReady();
            }
            idle.call("echo", Json.array()).expectResult();
        }
        assertEquals(serials(first), serials(second));
        assertEquals(45, serials(first).size());
    }

    /** Takes updates up to the one that brings this serial, and returns its transaction id. */
    private static String seen(JsonRpcClient client, int serial) {
        while (true) {
            JsonNode params = client.notification(PairStage.LIMIT).get("params");
            if (params.get(2).toString().contains("\"serial\":" + serial + "}")) {
                return params.get(1).asText();
            }
        }
    }

    @Test
    void aBackupRefusesWritesInThePeersWords() throws IOException {
        ManualPair ours = stage.pair(Product.OURS);
        Member peersActive = stage.member(Product.PEER, "c");
        Member peersBackup = stage.member(Product.PEER, "d");
        peersActive.start(List.of());
        peersBackup.start(List.of("--sync-from=" + peersActive.remote()));
        for (String request : List.of("{'op':'insert','table':'Entry','row':{}}", "{'op':'update','table':'Entry','where':[],'row':{'text':'x'}}",
                "{'op':'mutate','table':'Entry','where':[],'mutations':[['serial','+=',1]]}", "{'op':'delete','table':'Entry','where':[]}",
                "{'op':'select','table':'Entry','where':[]},{'op':'insert','table':'Mark','row':{}}", "{'op':'insert','table':'None','row':{}}",
                "{'op':'wait','table':'Entry','where':[],'columns':['serial'],'until':'==','rows':[],'timeout':0},{'op':'comment','comment':'x'}")) {
            assertEquals(answer(peersBackup, request), answer(ours.backup(), request), request);
        }
    }

    private static JsonRpcClient.Reply answer(Member member, String operations) {
        try (JsonRpcClient client = client(member)) {
            return client.call("transact", Json.of("['Ledger'," + operations + "]"));
        }
    }

    /** A server with a past of its own that is told to follow keeps its file beside a copy. Who watches it sees what is different, nothing else. */
    @Test
    void aFullCopyIsADifferenceToWhoeverWatches() throws IOException {
        Member source = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        source.start(List.of());
        other.start(List.of());
        write(source, 1, 30);
        write(other, 100, 102);
        try (JsonRpcClient watcher = client(other)) {
            watcher.call("monitor_cond_since",
                    Json.of("['Ledger','m',{'Entry':[{'columns':['serial']}]},'" + WatchingClient.ZERO + "']")).expectResult();
            other.control("ovsdb-server/set-active-ovsdb-server", source.remote());
            other.control("ovsdb-server/connect-active-ovsdb-server");
            awaitSerials(other, numbers(1, 30));
            assertFalse(Contents.LEDGER.isWritable(other), "it takes writes");
            assertEquals("delete 3 insert 30", changes(watcher, 33));
        }
        assertFalse(files(other, ".replaced-").isEmpty(), () -> "the file that was replaced is gone: " + other);
    }

    /** What a client is told until it knows of so many rows. */
    private static String changes(JsonRpcClient watcher, int rows) {
        List<String> kinds = new ArrayList<>();
        while (kinds.size() < rows) {
            JsonNode notification = watcher.notification(PairStage.LIMIT);
            assertEquals("update3", notification.get("method").asText(), notification::toString);
            notification.get("params").get(2).path("Entry").forEach(row -> kinds.add(row.fieldNames().next()));
        }
        TreeSet<String> distinct = new TreeSet<>(kinds);
        return String.join(" ", distinct.stream().map(kind -> kind + " " + kinds.stream().filter(kind::equals).count()).toList());
    }

    @Test
    void aReplicaOfABackupFollowsThroughASwitchover() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member replica = stage.member(Product.OURS, "r");
        replica.start(List.of("--replica", "--sync-from=" + pair.backup().remote()));
        write(pair.active(), 1, 10);
        awaitSerials(replica, numbers(1, 10));
        assertThrowsIo(() -> replica.control("understudy/promote", "--force", "Ledger"), "replica");
        pair.switchOver();
        pair.awaitWritable();
        write(pair.active(), 11, 20);
        awaitSerials(replica, numbers(1, 20));
        pair.awaitReady();
        pair.switchOver();
        pair.awaitWritable();
        write(pair.active(), 21, 30);
        awaitSerials(replica, numbers(1, 30));
    }

    @Test
    void strictlyInSyncMeansNoWriteWithoutABackup() throws IOException {
        ManualPair pair = stage.pair(Product.OURS, "--commit-policy=sync-strict");
        write(pair.active(), 1, 5);
        pair.backup().stop();
        Waiting.until(PairStage.LIMIT, () -> answer(pair.active(), "{'op':'insert','table':'Entry','row':{'serial':6}}").toString().contains("error"),
                () -> "writes are accepted without a backup: " + pair.active());
        TreeSet<Integer> before = serials(pair.active());
        assertTrue(before.containsAll(numbers(1, 5)), before::toString);
        pair.backup().start();
        pair.awaitReady();
        write(pair.active(), 7, 9);
        awaitSerials(pair.backup(), serials(pair.active()));
    }

    /** Be it both, with command lines of a time when the other one was active, or it alone. */
    @Test
    void whoWasActiveLastIsActiveAfterARestart() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        pair.switchOver();
        pair.awaitWritable();
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        pair.backup().stop();
        pair.active().stop();
        pair.backup().start(List.of("--active", "--sync-from=" + pair.active().remote()));
        pair.active().start();
        pair.awaitWritable();
        pair.active().stop();
        pair.active().start();
        pair.awaitWritable();
        write(pair.active(), 11, 20);
        awaitSerials(pair.backup(), numbers(1, 20));
    }

    /** After this many failed attempts, a backoff that doubled each time would be at its longest. */
    private static final int FAILED_ATTEMPTS = 4;

    /** It was told of nobody, but the one that was promoted seeks it, and finds it before it takes writes. */
    @Test
    @EmbeddedServers(false)
    void whoReturnsHearsOfItsSuccessorInTime() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member old = pair.active();
        write(old, 1, 10);
        old.kill();
        pair.takeOver();
        write(pair.active(), 11, 20);
        pair.active().control("vlog/set", "reconnect:file:dbg");
        String failure = old.remote() + ": connection attempt failed";
        Waiting.until(PairStage.LIMIT, () -> pair.active().logText().lines().filter(line -> line.contains(failure)).count() >= FAILED_ATTEMPTS, pair::toString);
        old.start();
        awaitSerials(old, numbers(1, 20));
        assertFalse(old.logText().contains("resumed after a restart"), old::toString);
    }

    /** As OVN's resource agent does: each server is started as a backup of nobody, and the first one then told to be active. */
    @Test
    void whoWasActiveAloneIsPromotedAfterARestartThoughItIsToldToFollow() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        pair.backup().stop();
        Waiting.until(PairStage.LIMIT, () -> pair.active().logText().contains("continuing without"), pair::toString);
        write(pair.active(), 1, 10);
        pair.active().stop();
        pair.active().start(List.of("--sync-from=tcp:127.0.0.1:1"));
        assertFalse(Contents.LEDGER.isWritable(pair.active()));
        pair.active().control("ovsdb-server/disconnect-active-ovsdb-server");
        write(pair.active(), 11, 20);
        assertEquals(numbers(1, 20), serials(pair.active()));
    }

    /** As it does after a power cut of the whole site: both were in sync, and neither is told where the other one is. */
    @Test
    @EmbeddedServers(false)
    void whoWasActiveInSyncIsPromotedAfterARestartOfBothThoughBothAreToldToFollowNobody() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        write(pair.active(), 1, 10);
        pair.backup().kill();
        pair.active().kill();
        for (Member member : pair.members()) {
            member.start(List.of("--sync-from=tcp:127.0.0.1:1"));
            assertFalse(Contents.LEDGER.isWritable(member));
        }
        pair.active().control("ovsdb-server/disconnect-active-ovsdb-server");
        write(pair.active(), 11, 20);
        pair.reconcileBackup();
        awaitSerials(pair.backup(), numbers(1, 20));
        assertEquals(List.of(), files(pair.backup(), ".discarded-"));
    }

    /** The same, but the other one is chosen: it asks the one that was active, where it was found before. */
    @Test
    @EmbeddedServers(false)
    void whoWasABackupInSyncIsPromotedAfterARestartOfBothIfTheOtherDidNotGoOnAlone() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member active = pair.active();
        Member backup = pair.backup();
        write(active, 1, 10);
        awaitSerials(backup, numbers(1, 10));
        Path memory = Path.of(backup.database() + ".understudy");
        Waiting.until(PairStage.LIMIT, () -> textOf(memory).contains(active.remote()), pair::toString);
        // In the other order, the active server could drop its backup in between.
        active.kill();
        backup.kill();
        List<String> nobody = List.of("--sync-from=tcp:127.0.0.1:1");
        backup.start(nobody);
        Waiting.until(PairStage.LIMIT, () -> backup.control("understudy/status").contains("not connected"), backup::toString);
        assertThrowsIo(() -> backup.control("understudy/promote"), "which was active last, does not answer");
        assertFalse(Contents.LEDGER.isWritable(backup));
        active.start(nobody);
        backup.control("ovsdb-server/disconnect-active-ovsdb-server");
        write(backup, 11, 20);
        assertFalse(Contents.LEDGER.isWritable(active));
        active.control("ovsdb-server/set-active-ovsdb-server", backup.remote());
        active.control("ovsdb-server/connect-active-ovsdb-server");
        awaitSerials(active, numbers(1, 20));
        assertEquals(List.of(), files(active, ".discarded-"));
    }

    /** Such a record is on its way for longer than a server may be silent. */
    @Test
    void aLongRecordComesThroughASlowLink() throws IOException {
        Member source = stage.member(Product.OURS, "a");
        Member backup = stage.member(Product.OURS, "b");
        source.start(List.of());
        try (Tap tap = new Tap(source.address())) {
            backup.start(List.of("--sync-from=" + tap.remote()));
            write(source, 1, 1);
            awaitSerials(backup, numbers(1, 1));
            tap.slowDown(1_000);
            try (JsonRpcClient client = client(source)) {
                client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'serial':2,'text':'" + "x".repeat(5_000_000) + "'}}]");
            }
            awaitSerials(backup, numbers(1, 2));
        }
    }

    @Test
    void aClusterManagerPromotesWhoIsInSyncAndLosesNothing() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        for (int turn = 1; turn <= 3; turn++) {
            write(pair.active(), 10 * turn, 10 * turn + 9);
            pair.active().kill();
            pair.takeOver();
            assertEquals(numbers(10, 10 * turn + 9), serials(pair.active()));
            pair.restartBackup();
            pair.awaitReady();
            assertTrue(Contents.LEDGER.isWritable(pair.active()) && !Contents.LEDGER.isWritable(pair.backup()));
        }
        for (Member member : pair.members()) {
            assertEquals(List.of(), files(member, ".discarded-"));
        }
    }
}
