package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No order of starts, no restored disk and no promotion loses an acknowledged write, unless an operator has accepted that. */
@Tag("long")
@EmbeddedServers
class BootOrderTest {
    private static final String APPOINT = "ovsdb-server/disconnect-active-ovsdb-server";

    @TempDir
    Path directory;

    private PairStage stage;
    private Member a;
    private Member b;

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    /** Starts a pair as "understudy setup" configures it, with the first three serials. */
    private void startPair() {
        a = stage.member(Product.OURS, "a");
        b = stage.member(Product.OURS, "b");
        a.start(List.of("--server-name=a", "--sync-from=" + b.remote(), "--active"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        awaitWhole();
        write(a, 1, 3);
    }

    private void awaitWhole() {
        Stream.of(a, b).forEach(member -> awaitHealth(member, "ok\n"));
    }

    private static void awaitHealth(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> control(member, "understudy/health").contains(text), () -> control(member, "understudy/status") + member);
    }

    private static void assertWaits(Member member, String partner) throws IOException {
        awaitHealth(member, "takes no writes until " + partner + " answers");
        assertTrue(control(member, "understudy/health").contains("understudy promote --force"));
        assertFalse(Contents.LEDGER.isWritable(member));
    }

    private static String refusal(Member member, String... command) {
        return assertThrows(IOException.class, () -> member.control(command)).getMessage();
    }

    /** Copies the files of a server that is stopped or idle. An idle one may still rename a temporary file. */
    private static Map<Path, byte[]> snapshot(Member member) throws IOException {
        Map<Path, byte[]> copies = new HashMap<>();
        for (Path file : PairStage.files(member, "")) {
            if (Files.isRegularFile(file) && !file.toString().endsWith(".tmp")) {
                copies.put(file, Files.readAllBytes(file));
            }
        }
        return copies;
    }

    private static void restore(Map<Path, byte[]> copies) throws IOException {
        for (Map.Entry<Path, byte[]> copy : copies.entrySet()) {
            Files.write(copy.getKey(), copy.getValue());
        }
    }

    @Test
    void aReplacedServerThatBootsFirstOnlyServesReads() throws IOException {
        startPair();
        a.stop();
        control(b, APPOINT);
        write(b, 4, 5);
        b.stop();
        a.start();
        assertWaits(a, "b");
        assertEquals(numbers(1, 3), serials(a));
        b.start();
        awaitWhole();
        awaitSerials(a, numbers(1, 5));
    }

    @Test
    void aRestoredActiveServerWaitsForItsBackupAndCopiesFromIt() throws IOException {
        startPair();
        a.stop();
        Map<Path, byte[]> old = snapshot(a);
        a.start();
        awaitWhole();
        write(a, 4, 6);
        awaitSerials(b, numbers(1, 6));
        b.stop();
        a.stop();
        restore(old);
        a.start();
        assertWaits(a, "b");
        b.start();
        Waiting.until(PairStage.LIMIT, () -> a.logText().contains("as if an older copy was restored"), a::toString);
        assertFalse(Contents.LEDGER.isWritable(a));
        control(b, "understudy/promote", "--force");
        awaitWhole();
        awaitSerials(a, numbers(1, 6));
    }

    @Test
    @EmbeddedServers(false)
    void aBackupKeepsWhatAServerLacksThatTheVotersHaveMadeActive() throws IOException {
        VotingPair pair = stage.votingPair();
        write(pair, 1, 3);
        pair.findActive();
        a = pair.active();
        b = pair.backup();
        Map<Path, byte[]> old = snapshot(a);
        write(pair, 4, 6);
        awaitSerials(b, numbers(1, 6));
        pair.witness().kill();
        // If the active server saw its backup leave, it would record its position in the register.
        a.kill();
        b.stop();
        restore(old);
        a.start();
        pair.witness().start();
        Waiting.until(PairStage.LIMIT, () -> Contents.LEDGER.isWritable(a), a::toString);
        b.start();
        awaitHealth(b, "lacks committed writes");
        assertEquals(numbers(1, 6), serials(b));
        // A server answers before its voter has started, and a promotion waits for that only a few seconds.
        Waiting.until(PairStage.LIMIT, () -> !b.control("understudy/check").matches("(?s).*(voter here|\"register\").*"), b::toString);
        control(b, "understudy/promote", "--force");
        awaitSerials(a, numbers(1, 6));
        awaitHealth(a, "discarded");
    }

    @Test
    void aForcedPromotionWinsOverTheServerThatWasGivenUp() throws IOException {
        startPair();
        control(a, "understudy/switchover");
        awaitWhole();
        a.stop();
        write(b, 4, 4);
        b.stop();
        a.start();
        awaitHealth(a, "not connected to b");
        String refusal = refusal(a, "understudy/promote");
        assertTrue(refusal.contains("may have acknowledged writes without this server after record"), refusal);
        control(a, "understudy/promote", "--force");
        write(a, 5, 5);
        b.start();
        awaitHealth(b, "discarded");
        Waiting.until(PairStage.LIMIT, () -> serials(b).equals(serials(a)), b::toString);
        assertTrue(serials(a).contains(5));
        assertTrue(control(b, "understudy/health").startsWith("degraded"));
    }

    @Test
    @EmbeddedServers(false)
    void aBackupThatWasCutOffNeedsForceAndAClusterManagerDoesNot() throws IOException {
        startPair();
        a.pause();
        // Health alone does not prove a long silence: a change of connections degrades it too.
        Waiting.until(PairStage.LIMIT, () -> b.control("understudy/check").contains("got no answer"), b::toString);
        awaitHealth(b, "degraded");
        a.kill();
        String refusal = refusal(b, "understudy/promote");
        assertTrue(refusal.contains("a, which was active last, does not answer") && refusal.contains("understudy promote --force"), refusal);
        b.stop();
        b.start(List.of("--server-name=b", "--sync-from=tcp:127.0.0.1:1"));
        control(b, APPOINT);
        write(b, 4, 4);
        a.start();
        awaitSerials(a, numbers(1, 4));
        awaitWhole();
    }

    @Test
    @EmbeddedServers(false)
    void amongThreeServersAPromotionNeedsTheAnswerOfTheOtherBackup() throws IOException {
        a = stage.member(Product.OURS, "a");
        b = stage.member(Product.OURS, "b");
        Member c = stage.member(Product.OURS, "c");
        a.start(List.of("--server-name=a", "--sync-from=" + b.remote(), "--active"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        c.start(List.of("--server-name=c", "--sync-from=" + a.remote()));
        Stream.of(a, b, c).forEach(member -> awaitHealth(member, "ok\n"));
        write(a, 1, 3);
        control(a, "understudy/demote");
        control(c, "ovsdb-server/set-active-ovsdb-server", b.remote());
        control(c, "ovsdb-server/connect-active-ovsdb-server");
        awaitHealth(c, "b is a backup too");
        c.pause();
        String refusal = refusal(b, "understudy/promote");
        assertTrue(refusal.contains("c has not confirmed that it is still a backup"), refusal);
        c.resume();
        Waiting.until(PairStage.LIMIT, () -> b.control("understudy/promote").contains("active in epoch 2/b"), b::toString);
        write(b, 4, 4);
        awaitSerials(c, numbers(1, 4));
    }

    /** The backup must notice the end within the time in which the active server cannot go on alone, which a busy machine may miss. */
    @Test
    @Tag("release")
    @EmbeddedServers(false)
    void aServerThatStopsResignsEachOfItsDatabases() {
        a = stage.member(Product.OURS, "a");
        b = stage.member(Product.OURS, "b");
        a.start(List.of("--server-name=a", "--sync-from=" + b.remote(), "--active",
                DatabaseFile.create(ServerKind.PEER, directory, "nb-a", DatabaseFile.NORTHBOUND).toString()));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote(),
                DatabaseFile.create(ServerKind.PEER, directory, "nb-b", DatabaseFile.NORTHBOUND).toString()));
        awaitWhole();
        a.stop();
        assertEquals(2, control(b, "understudy/promote").lines().filter(line -> line.contains("active in epoch 2/b")).count());
        a.start();
        awaitWhole();
        b.stop();
        assertEquals(2, control(a, "understudy/promote").lines().filter(line -> line.contains("active in epoch 3/a")).count());
    }

    @Test
    void aClosedPortIsNoResignation() throws IOException {
        a = stage.member(Product.OURS, "a");
        b = stage.member(Product.OURS, "b");
        a.start(List.of("--server-name=a"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        awaitWhole();
        String listening = control(a, "ovsdb-server/list-remotes").lines().filter(remote -> remote.startsWith("ptcp:")).findFirst().orElseThrow();
        control(a, "ovsdb-server/remove-remote", listening);
        awaitHealth(a, "0 of 1 backups in sync");
        try (JsonRpcClient client = JsonRpcClient.connect(new Endpoint.Unix(a.socket()))) {
            assertTrue(client.transact(Json.of("['Ledger',{'op':'insert','table':'Entry','row':{'serial':1}}]")).get(0).has("uuid"));
        }
        a.kill();
        String refusal = refusal(b, "understudy/promote");
        assertTrue(refusal.matches("(?s).*may have acknowledged writes without this server after record \\d+ \\(20.*promote --force.*"), refusal);
    }

    @Test
    void aFormerActiveServerDoesNotReturnWithExcludedTablesAndItsStandbyKeepsItsRows() throws IOException {
        startPair();
        byte[] older = Files.readAllBytes(a.database());
        write(a, 4, 5);
        a.stop();
        Files.write(a.database(), older);
        List<String> options = List.of("--sync-from=" + b.remote(), "--sync-exclude-tables=Ledger:Mark");
        a.launch(options);
        Waiting.until(PairStage.LIMIT, () -> !a.isRunning(), a::toString);
        assertTrue(a.logText().contains("Ledger has been in a pair"), a::toString);
        Files.delete(Path.of(a.database() + ".understudy"));
        a.start(options);
        awaitHealth(b, "this server has been in a pair");
        assertEquals(numbers(1, 5), serials(b));
        awaitSerials(a, numbers(1, 5));
    }

    @Test
    void aReplicaOfAStandbyIsNotOkWithoutAnActiveServer() {
        startPair();
        Member replica = stage.member(Product.OURS, "r");
        replica.start(List.of("--replica", "--sync-from=" + b.remote()));
        awaitHealth(replica, "ok\n");
        a.stop();
        awaitHealth(replica, "which reports no active server");
        control(b, "understudy/promote");
        awaitHealth(replica, "ok\n");
    }

    @Test
    void aWaitingServerKeepsItsPlaceThroughAReloadAndARewriteByOpenVswitchsTool() throws IOException {
        startPair();
        b.stop();
        write(a, 4, 4);
        a.stop();
        a.start();
        assertWaits(a, "b");
        control(a, "ovsdb-server/set-active-ovsdb-server-probe-interval", "7000");
        assertWaits(a, "b");
        a.stop();
        Program.of(ServerKind.PEER.tool(), "compact", a.database().toString()).output();
        a.start();
        b.start();
        awaitWhole();
        awaitSerials(b, numbers(1, 4));
    }

    /** OVN's agent demotes only a server that says that it is active. */
    @Test
    void aClusterManagerCanDemoteAWaitingServer() throws IOException {
        startPair();
        b.stop();
        a.stop();
        a.start();
        assertWaits(a, "b");
        assertTrue(control(a, "ovsdb-server/sync-status").contains("state: active"));
        control(a, "ovsdb-server/connect-active-ovsdb-server");
        b.start();
        awaitHealth(a, "b is a backup too");
        assertTrue(control(a, "ovsdb-server/sync-status").contains("state: backup"));
        assertFalse(Contents.LEDGER.isWritable(a));
    }

    @Test
    void aPartnerThatIsGoneForGoodIsForgotten() throws IOException {
        startPair();
        assertTrue(refusal(a, "understudy/forget", "b").contains("still connected"));
        b.stop();
        a.stop();
        a.start(List.of("--server-name=a"));
        assertWaits(a, "b");
        assertTrue(refusal(a, "understudy/forget", "b").contains("promote --force"));
        control(a, "understudy/promote", "--force");
        control(a, "understudy/forget", "b");
        write(a, 4, 4);
        a.stop();
        a.start();
        awaitHealth(a, "ok\n");
        write(a, 5, 5);
    }
}
