package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.Seed;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Fault;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Round;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Two of our servers and a witness as processes, who decide by themselves who is active. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VoteTest {

    /** The order of tests that need an active server that has never been a backup, and so has no connection of its own to the other server. */
    private static final int BEFORE_FAILOVERS = 1;
    private static final int LAST = Integer.MAX_VALUE;
    private static final String NO_ADDRESS = "give it a writable ptcp: or pssl: remote";

    @TempDir
    static Path directory;

    private static PairStage stage;
    private static VotingPair pair;
    /** Set as the last step of a test whose pair the next test can use. Starting a pair costs more than most tests. */
    private static boolean isIntact;

    @BeforeEach
    void prepare() throws IOException {
        boolean reuses = isIntact;
        isIntact = false;
        if (reuses) {
            pair.commit(Contents::clear);
        } else {
            end();
            stage = new PairStage(Files.createTempDirectory(directory, "pair"));
            pair = stage.votingPair();
        }
        // A server can be in sync seconds before it has seen all members, and it never suspects a member that it has not seen.
        pair.members().forEach(server -> awaitStatus(server, "Ledger: ok"));
        pair.awaitReady();
    }

    @AfterAll
    static void end() {
        if (stage != null) {
            stage.close();
        }
    }

    private void play(Fault fault, int rounds) throws IOException {
        Random random = new Random(Seed.of(VoteTest.class));
        for (int number = 1; number <= rounds; number++) {
            Round.Outcome outcome = Round.playWhenInSync(pair, fault, number, random);
            assertEquals(List.of(), outcome.lost(), () -> fault + " lost some of " + outcome.acknowledged() + "; " + pair);
            assertTrue(outcome.copiesAreEqual(), () -> "copies differ after " + fault + "; " + pair);
            assertSame(outcome.successor(), pair.active(), "the server that returned has taken over again");
            assertFalse(Contents.LEDGER.isWritable(pair.backup()), () -> "the backup takes writes; " + pair);
        }
    }

    @Test
    @Tag("release")
    void whoeverIsActiveIsKilledTurnByTurn() throws IOException {
        play(Fault.KILL, 4);
        isIntact = true;
    }

    /** The server that was stopped wakes up and believes for a moment that nothing has happened. */
    @Test
    @Tag("release")
    void whoeverWasStoppedAcknowledgesNothingThatIsLost() throws IOException {
        play(Fault.PAUSE, 4);
        isIntact = true;
    }

    private static Map<String, JsonNode> servers(Member asked) {
        Map<String, JsonNode> servers = new TreeMap<>();
        for (JsonNode server : Json.parse(control(asked, "understudy/status", "--json", "Ledger")).get("databases").get(0).get("servers")) {
            servers.put(server.get("server").asText(), server);
        }
        return servers;
    }

    private static void awaitPresence(Member asked, String name, String presence) {
        Waiting.until(PairStage.LIMIT, () -> servers(asked).get(name).get("presence").asText().equals(presence), () -> servers(asked) + " at " + asked);
    }

    @Test
    void withoutItsWitnessAPairGoesOnButNobodyIsPromoted() throws IOException {
        Member active = pair.active();
        Member backup = pair.backup();
        pair.witness().kill();
        awaitPresence(active, "w", "suspected");
        awaitPresence(backup, "w", "suspected");
        for (Member server : List.of(active, backup)) {
            awaitStatus(server, "degraded: no response from w,");
        }
        write(pair, 1, 10);
        awaitSerials(backup, numbers(1, 10));
        pair.awaitReady();

        active.kill();
        awaitPresence(backup, active.name(), "suspected");
        assertFalse(Contents.LEDGER.isWritable(backup), () -> "promoted by one vote of three: " + backup);
        pair.witness().start();
        pair.takeOver();
        pair.awaitWritable();
        write(pair, 11, 20);
        active.start();
        pair.awaitReady();
        assertEquals(numbers(1, 20), serials(active));
        isIntact = true;
    }

    /** Takes its directory away from the voter of a server that runs; returns where that was. */
    private Path removeVotes(Member server) throws IOException {
        Path votes = server.host().disk().resolve(server.name() + ".vote");
        Waiting.until(PairStage.LIMIT, () -> hasJoined(votes), server::toString);
        Files.move(votes, Files.createTempDirectory(directory, "removed").resolve("votes"));
        return votes;
    }

    private static boolean hasJoined(Path votes) {
        return Files.exists(votes.resolve("member"));
    }

    private static void awaitJoined(Member server, Path votes) {
        Waiting.until(PairStage.LIMIT, () -> hasJoined(votes) && control(server, "understudy/status", "--check").startsWith("ok"), server::toString);
    }

    @Test
    void aServerWhoseVotesAreRemovedSaysSoUntilItHasJoinedAnew() throws IOException {
        Member backup = pair.backup();
        Path votes = removeVotes(backup);
        // An election may come first, as in the next test.
        Waiting.until(PairStage.LIMIT, () -> control(backup, "understudy/status").contains("degraded: " + votes + " was removed or emptied")
                || hasJoined(votes), backup::toString);
        backup.kill();
        backup.start();
        awaitJoined(backup, votes);
        isIntact = true;
    }

    @Test
    void aVoterThatCannotSaveItsVoteSaysSoAndJoinsAnewWhenItCan() throws IOException {
        Member backup = pair.backup();
        // Only the end of their leader makes the voters vote.
        String witness = pair.witness().host().runDirectory().resolve("ctl").toString();
        Waiting.until(PairStage.LIMIT, () -> Shell.run("/usr/bin/ovs-appctl", "-t", witness, "understudy/status").contains("leads the voters"),
                pair.witness()::toString);
        Path votes = removeVotes(backup);
        // Whatever the voter has made there meanwhile, it can make nothing more.
        Waiting.until(PairStage.LIMIT, () -> {
            Shell.run("rm", "-rf", votes.toString());
            return Files.isRegularFile(Files.createFile(votes));
        }, backup::toString);
        pair.witness().kill();
        pair.witness().start();
        awaitStatus(backup, "degraded: the voter here has ");
        Files.delete(votes);
        awaitJoined(backup, votes);
        pair.awaitSettled();
        pair.active().kill();
        pair.takeOver();
        pair.awaitWritable();
        pair.restartBackup();
        isIntact = true;
    }

    private static void awaitStatus(Member asked, String text) {
        Waiting.until(PairStage.LIMIT, () -> control(asked, "understudy/status").contains(text), () -> control(asked, "understudy/status") + pair);
    }

    @Test
    @Order(BEFORE_FAILOVERS + 1)
    void aBackupSaysThatTheActiveServerHasNoAddressForIt() throws IOException {
        Member active = pair.active();
        Member backup = pair.backup();
        backup.kill();
        removeTcpRemote(active);
        backup.start();
        // An active server that once followed the backup reconnects to it, and would replicate over that connection.
        removeTcpRemote(backup);
        awaitStatus(backup, NO_ADDRESS);

        backup.kill();
        active.kill();
        backup.start();
        awaitPresence(backup, "w", "present");
        String status = control(backup, "understudy/status");
        assertFalse(status.contains(NO_ADDRESS), () -> "blames the remotes of a server that it has not heard from: " + status);
        active.start();
        pair.findActive();
        isIntact = true;
    }

    private static void removeTcpRemote(Member server) {
        control(server, "ovsdb-server/remove-remote", tcpRemote(server));
    }

    private static String tcpRemote(Member server) {
        return "ptcp:" + server.host().port() + ":" + server.host().listen();
    }

    @Test
    @Order(BEFORE_FAILOVERS)
    void aBackupFollowsWhenTheActiveServerListensElsewhere() throws IOException {
        Member active = pair.active();
        control(active, "ovsdb-server/add-remote", "ptcp:0:127.0.0.1");
        removeTcpRemote(active);
        write(active, 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        control(active, "ovsdb-server/add-remote", tcpRemote(active));
        control(active, "ovsdb-server/remove-remote", "ptcp:0:127.0.0.1");
        isIntact = true;
    }

    @Test
    @Order(LAST)
    void statusNamesTheMembersOfTheGroupAndNoOtherFollower() throws IOException {
        Member active = pair.active();
        Member replica = stage.member(Product.OURS, "r");
        Member peer = stage.member(Product.PEER, "c");
        replica.start(List.of("--server-name=r", "--replica", "--sync-from=" + active.remote()));
        peer.start(List.of("--sync-from=" + active.remote()));
        write(pair, 1, 10);
        awaitSerials(replica, numbers(1, 10));
        awaitSerials(peer, numbers(1, 10));
        Waiting.until(PairStage.LIMIT, () -> servers(active).values().stream()
                .allMatch(server -> server.get("lag_records").asLong() == (server.get("role").asText().equals("witness") ? -1 : 0)),
                () -> servers(active) + " at " + active);
        Map<String, JsonNode> servers = servers(active);
        assertEquals("backup", servers.get(pair.backup().name()).get("role").asText());
        assertEquals("witness", servers.get("w").get("role").asText());
        assertEquals(Set.of(pair.backup().name(), "w"), servers.keySet());

        Map<String, JsonNode> atBackup = servers(pair.backup());
        assertEquals("active", atBackup.get(active.name()).get("role").asText(), atBackup::toString);
        awaitPresence(pair.backup(), "w", "present");
        pair.backup().kill();
        awaitPresence(active, pair.backup().name(), "suspected");
        String table = control(active, "understudy/status");
        assertTrue(table.contains("suspected since 20"), table);
    }
}
