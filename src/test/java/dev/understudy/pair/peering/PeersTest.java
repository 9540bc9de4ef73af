package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.ServerId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers in one process, over real sockets, with copies in memory. */
@Tag("long")
class PeersTest {
    @TempDir
    Path directory;

    static void awaitEqual(Site one, Site other) {
        Site.await(other.name + " has what " + one.name + " has", () -> one.copy.last().equals(other.copy.last())
                && other.copy.released == one.copy.last().index());
        assertEquals(one.copy.texts(), other.copy.texts());
    }

    @Test
    void aBackupFollowsAServerThatWasAlone() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            a.copy.add("{\"T\":{\"before\":1}}");
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            for (int i = 0; i < 1000; i++) {
                a.copy.write("{\"T\": {\"" + i + "\":\"\u00e9\"}}");
            }
            awaitEqual(a, b);
            Site.await("all is committed", () -> a.copy.released == a.copy.last().index());
            assertEquals("a", b.status().roleStatus().source().name());
            PeerStatus peer = a.status().peers().getFirst();
            assertEquals(new ServerId("b"), peer.id());
            assertTrue(peer.inSync() && peer.following().isStreaming());
        }
    }

    @Test
    void aComparisonFailsWhenItsConnectionIsReplacedOrLost() throws Exception {
        byte[] question = "{}".getBytes(StandardCharsets.UTF_8);
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            AutoCloseable first = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.isMute = true;
            Function<byte[], CompletableFuture<byte[]>> replaced = b.peers.comparable(Site.DATABASE).get("a");
            CompletableFuture<byte[]> before = replaced.apply(question);
            AutoCloseable second = a.dial(b);
            Site.await("the open question fails", before::isCompletedExceptionally);
            Site.await("a later question fails", replaced.apply(question)::isCompletedExceptionally);

            CompletableFuture<byte[]> lost = b.peers.comparable(Site.DATABASE).get("a").apply(question);
            assertFalse(lost.isDone());
            first.close();
            second.close();
            Site.await("the question fails with its connection", lost::isCompletedExceptionally);
        }
    }

    @Test
    void nothingIsCommittedWithoutTheBackup() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            long before = a.copy.released;
            connection.close();
            Site.await("a notices", () -> a.status().peers().getFirst().address() == null);
            a.copy.write("{}");
            Site.await("a goes on without b", () -> a.copy.released > before && !a.hasInSync("b"));
        }
    }

    @Test
    void aReadErrorOnTheActiveServerIsNotReportedAsABug() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.copy.isUnreadable = true;
            a.copy.write("{}");
            Site.await("a steps down", () -> !a.isActive());
            String state = a.participation.roleStatus().state();
            assertTrue(state.contains("I/O error: read error") && !state.contains("internal error"), state);
        }
    }

    @Test
    void aPromotedBackupIsFollowedByTheOneThatWasActive() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.copy.write("{\"T\":{}}");
            awaitEqual(a, b);
            RequestOutcome outcome = Site.outcome(b.participation.promote(false, "test"));
            assertTrue(outcome.done(), outcome.text());
            Site.await("a follows b", () -> a.role().equals("backup") && a.copy.service instanceof ClientService.Backup);
            b.copy.write("{\"T\":{\"after\":1}}");
            awaitEqual(b, a);
            Site.await("a in sync", () -> b.hasInSync("a"));
        }
    }

    @Test
    void aRefusalThatOnlyAHelloHasSeenIsTakenBack() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            a.failure = "not confirmed";
            b.dial(a);
            Site.await("b knows", () -> b.status().peers().stream().anyMatch(peer -> "not confirmed".equals(peer.refusal())));
            a.failure = null;
            Site.await("b knows that it has ended", () -> {
                a.peers.look();
                return b.status().peers().getFirst().refusal() == null;
            });
        }
    }

    @Test
    void aBackupHearsWhetherTheActiveServerTakesWrites() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.failure = "disk full";
            a.peers.look();
            Site.await("b knows", () -> "disk full".equals(b.status().peers().getFirst().refusal()));
            a.failure = null;
            a.peers.look();
            Site.await("b knows that it does again", () -> b.status().peers().getFirst().refusal() == null);
        }
    }

    @Test
    void aSwitchoverGoesThereAndBack() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.copy.write("{\"T\":{}}");
            RequestOutcome there = Site.outcome(a.participation.switchOver(new ServerId("b")));
            assertTrue(there.done(), there.text());
            Site.await("b active", () -> b.isActive() && b.hasInSync("a"));
            b.copy.write("{\"T\":{\"b\":1}}");
            awaitEqual(b, a);
            RequestOutcome back = Site.outcome(b.participation.switchOver(new ServerId("a")));
            assertTrue(back.done(), back.text());
            Site.await("a active", () -> a.isActive() && a.hasInSync("b"));
            RequestOutcome none = Site.outcome(a.participation.switchOver(new ServerId("c")));
            assertFalse(none.done());
            assertEquals("no switchover: no backup named c is connected; to list the servers, run: understudy status", none.text());
        }
    }

    @Test
    void whoHasNothingInCommonGetsACopy() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 1000), 20_000); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b has a copy", () -> b.copy.installed == 1 && a.hasInSync("b"));
            a.copy.write("{\"T\":{}}");
            Site.await("b has what came after", () -> b.copy.last().equals(a.copy.last()) && b.copy.released == a.copy.last().index());
            assertEquals(20_000, b.copy.database().rowCount(b.copy.database().schema().table("T")));
            var row = b.copy.database().row(b.copy.database().schema().table("T"), dev.understudy.data.value.UuidAtom.of(5, 5));
            assertEquals(dev.understudy.data.value.RealAtom.of(0.1 + 0.2), row.get(b.copy.database().schema().table("T").column("x")));
            assertEquals(1, b.copy.installed);
        }
    }

    @Test
    void twoConnectionsBetweenTwoServersAreAsGoodAsOne() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            AutoCloseable second = a.dial(b);
            Site.await("both connected twice", () -> b.accepted.size() == 1 && a.peers.routes().links().size() == 2 && b.peers.routes().links().size() == 2);
            a.copy.write("{\"T\":{\"1\":1}}");
            awaitEqual(a, b);
            assertTrue(a.peers.routes().link(Site.DATABASE, new ServerId("b")).isDialled());
            assertFalse(b.peers.routes().link(Site.DATABASE, new ServerId("a")).isDialled());
            second.close();
            Site.await("one is left", () -> a.peers.routes().links().size() == 1 && b.peers.routes().links().size() == 1);
            a.copy.write("{\"T\":{\"2\":2}}");
            awaitEqual(a, b);
        }
    }

    @Test
    void aSilentServerLosesItsSpareConnectionToo() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            a.dial(b);
            Site.await("both connected twice", () -> a.peers.routes().links().size() == 2 && b.peers.routes().links().size() == 2);
            a.copy.write("{\"T\":{\"1\":1}}");
            awaitEqual(a, b);
            b.peers.routes().link(Site.DATABASE, new ServerId("a")).connection().setPaused(true);
            a.peers.routes().link(Site.DATABASE, new ServerId("b")).connection().setPaused(true);
            Site.await("the connection that b has made is replaced", () -> a.accepted.size() > 1);
        }
    }

    /** Promotion and replacement both depend on whether a backup is connected to its source. */
    @Test
    void aServerCountsAsConnectedWhileOneConnectionReplacesAnother() throws Exception {
        ServerId source = new ServerId("a");
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Boolean> stayedConnected = CompletableFuture.supplyAsync(() -> {
                while (!isOver.get()) {
                    if (!b.peers.isConnected(Site.DATABASE, source) || b.peers.routes().linksInUse(Site.DATABASE).size() != 1) {
                        return false;
                    }
                }
                return true;
            });
            try {
                for (int round = 0; round < 50; round++) {
                    AutoCloseable preferred = a.dial(b);
                    Site.await("two connections", () -> b.peers.routes().links().size() == 2);
                    preferred.close();
                    Site.await("one connection", () -> b.peers.routes().links().size() == 1);
                }
            } finally {
                isOver.set(true);
            }
            assertTrue(stayedConnected.join(), "b took its source for disconnected");
        }
    }

    @Test
    void anotherLineageIsReplacedWhenAnOperatorSaysSo() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 5); Site b = Site.backup(directory, "b", Site.start(2, 10), Site.SCHEMA)) {
            b.dialWithoutPart(a);
            Site.await("it says so", () -> b.troubles.stream().anyMatch(trouble -> trouble.contains("has an unrelated history")));
            PeersAdministration pairing = new PeersAdministration(b.peers, () -> List.of("D"), Participation::promote, status -> status);
            String warning = "discards all writes that it lacks";
            assertTrue(Site.outcome(pairing.rejoin("D", PairAdministration.Rejoin.DRY_RUN)).text().contains(warning));
            RequestOutcome outcome = Site.outcome(pairing.rejoin("D", PairAdministration.Rejoin.REPLACE));
            assertTrue(outcome.done(), outcome.text());
            assertEquals(1, b.copy.installed);
            Site.await("b in sync", () -> a.hasInSync("b"));
            assertTrue(Site.outcome(pairing.rejoin("D", PairAdministration.Rejoin.DRY_RUN)).text().contains(warning));
        }
    }

    @Test
    void aRejoinThatDependsOnTheRoleIsRefusedBeforeThereIsOne() throws Exception {
        try (Site b = Site.backup(directory, "b")) {
            b.participation = b.unstartedParticipation("D");
            PeersAdministration pairing = new PeersAdministration(b.peers, () -> List.of("D"), Participation::promote, status -> status);
            for (PairAdministration.Rejoin how : List.of(PairAdministration.Rejoin.DRY_RUN, PairAdministration.Rejoin.REPLACE)) {
                assertEquals(new RequestOutcome(false, "replication is still starting; try again"), Site.outcome(pairing.rejoin("D", how)));
            }
            b.participation = null;
        }
    }

    @Test
    void aMemberThatWasPromotedMeanwhileIsBelieved() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync, and knows", () -> a.isActive() && a.hasInSync("b") && b.hasInSync("b"));
            connection.close();
            Site.await("a goes on without b", () -> !a.hasInSync("b"));
            a.copy.write("{\"T\":{\"lost\":1}}");
            RequestOutcome refused = Site.outcome(b.participation.promote(false, "test"));
            assertTrue(refused.done(), "b does not know that it was left out: " + refused.text());
            b.copy.write("{\"T\":{\"new\":1}}");
            b.dial(a);
            Site.await("a gives way", () -> a.role().equals("backup"));
            awaitEqual(b, a);
            assertEquals(1, a.copy.discarded);
        }
    }

    @Test
    void recordsThatAreNotWhatTheyShouldBeBreakTheCopy() throws Exception {
        try (Site b = Site.backup(directory, "b"); Site elsewhere = Site.backup(directory, "x"); Site a = Site.active(directory, "a")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            long before = b.copy.last().index();
            PeerLink link = a.peers.routes().link("D", new ServerId("b"));
            String at = new String(MessageWriter.position(new dev.understudy.data.json.JsonWriter(), b.copy.last()).toByteArray(), StandardCharsets.UTF_8);
            String next = at.replace("," + before + ",", "," + (before + 1) + ",");
            link.send(("{\"id\":null,\"method\":\"understudy.records\",\"params\":[\"D\",[1,\"a\"]," + at + ","
                    + next + ",0,[{\"T\":{}}]]}").getBytes(StandardCharsets.UTF_8));
            Site.await("b says so", () -> b.status().roleStatus().state().contains("failed verification"));
            assertTrue(b.status().roleStatus().state().contains("record " + (before + 1)), b.status().roleStatus().state());
            assertEquals(before, b.copy.last().index());
            assertTrue(a.isActive());
        }
    }

    @Test
    void aServerIsNotItsOwnSource() throws Exception {
        try (Site a = Site.active(directory, "a")) {
            a.dial(a);
            Site.await("it says so", () -> a.troubles.contains("refused: Self replicating is not allowed: the source is this server itself"));
        }
    }

    @Test
    void anotherLineageIsNotFollowed() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 0); Site b = Site.backup(directory, "b", Site.start(2, 10), Site.SCHEMA)) {
            b.dial(a);
            Site.await("it says so", () -> b.troubles.stream().anyMatch(trouble -> trouble.contains("has an unrelated history")));
            assertEquals(0, b.copy.installed);
            assertEquals("none", a.role());
        }
    }

    @Test
    void aTroubleEndsWhenItsRemoteAnswersUnderAnotherName() throws Exception {
        try (Site b = Site.backup(directory, "b", Site.start(1, 10), Site.SCHEMA)) {
            try (Site before = Site.active(directory, "before", Site.start(2, 10), 0)) {
                b.dial(before);
                Site.await("b reports it", () -> !b.peers.troubled(Site.DATABASE).isEmpty());
            }
            try (Site after = Site.active(directory, "after", Site.start(1, 10), 0)) {
                Files.deleteIfExists(directory.resolve("before"));
                Files.createSymbolicLink(directory.resolve("before"), directory.resolve("after"));
                Site.await("b in sync", () -> after.hasInSync("b"));
                assertEquals(List.of(), b.peers.troubled(Site.DATABASE));
            }
        }
    }

    @Test
    void aNewcomerTakesACopyWhateverItsHistory() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 5); Site b = Site.backup(directory, "b", Site.start(2, 10), Site.SCHEMA)) {
            b.newcomer = true;
            b.dialWithoutPart(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(1, b.copy.installed);
            assertEquals(List.of(), a.troubles);
        }
    }

    @Test
    void aNewcomerOfTheSameHistoryGoesOnFromThere() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 0); Site b = Site.backup(directory, "b", Site.start(1, 10), Site.SCHEMA)) {
            b.newcomer = true;
            b.dialWithoutPart(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(0, b.copy.installed);
        }
    }

    @Test
    void aReplacementRequestedDuringTheHandshakeReachesTheSource() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 5), 3); Site b = Site.backup(directory, "b", Site.start(2, 5), Site.SCHEMA)) {
            b.raw(a, connection -> {
                ConnectionHandler link = PeerConnection.greet(b.peers, Site.DATABASE, connection, plain -> null, trouble -> { });
                b.peers.replace(Site.DATABASE);
                return link;
            });
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(1, b.copy.installed);
        }
    }

    /** An announcement describes the database twice: for the other side, and then to decide whether the two can share it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aReplacementRequestedDuringAnotherAnnouncementIsNotUndoneByIt(int description) throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 5), 3); Site b = Site.backup(directory, "b", Site.start(2, 5), Site.SCHEMA)) {
            a.participation(Site.DATABASE, false);
            Site.await("a is active", a::isActive);
            b.dial(a);
            Site.await("b is refused", () -> !b.troubles.isEmpty());
            AtomicInteger descriptions = new AtomicInteger();
            b.whileDescribing = () -> {
                if (descriptions.incrementAndGet() == description) {
                    b.peers.replace(Site.DATABASE);
                }
            };
            b.peers.announce();
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(1, b.copy.installed);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aDatabaseMayBeRemovedDuringAnAnnouncement(int finds) throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            b.findsLeft.set(finds);
            b.peers.announce();
            b.peers.announce();
            Site.await("b stops sharing it", () -> !b.peers.isConnected(Site.DATABASE, new ServerId("a")));
        }
    }

    @Test
    void whoHasAnotherSchemaGetsACopy() throws Exception {
        try (Site a = Site.active(directory, "a");
                Site b = Site.backup(directory, "b", Site.start(2, 0), Site.SCHEMA.replace("1.0.0", "2.0.0"))) {
            b.dialWithoutPart(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(1, b.copy.installed);
            assertEquals("1.0.0", b.copy.database().schema().version());
            a.copy.write("{\"T\":{}}");
            Site.await("b has what came after", () -> b.copy.last().equals(a.copy.last()));
        }
    }
}
