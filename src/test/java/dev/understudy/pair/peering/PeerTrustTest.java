package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.protocol.Event;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.ServerId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom a server believes, and what the others can change. The servers are those of {@link PeersTest}. */
@Tag("long")
class PeerTrustTest {
    @TempDir
    Path directory;

    /** It may have been promoted while the two could not speak, and this server was never told where it is. */
    @Test
    void aMemberIsKnownAgainByItsKeyAndNotByItsName() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site elsewhere = Site.backup(directory, "x")) {
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b") && b.hasInSync("b"));
            connection.close();
            Site.await("a goes on without b", () -> !a.hasInSync("b"));
            Stranger mallory = stranger(a, elsewhere, "b")[0];
            mallory.send("{'id':null,'method':'understudy.superseded','params':['D',[9,'b']]}");
            mallory.send("{'id':null,'method':'understudy.follow','params':['D',[1,'a'],7,true,[" + ZERO + "],null,false]}");
            Site.await("it is answered as a replica", () -> mallory.heard.stream().anyMatch(text -> text.contains("understudy.common")));
            assertTrue(a.isActive());
            mallory.connection.close(CloseReason.local("enough"));
            Site.outcome(b.participation.promote(true, "test"));
            b.dial(a);
            Site.await("a gives way to the true one", () -> a.role().equals("backup"));
        }
    }

    /** Nobody else can tell it from a stranger, but a copy with everything that was acknowledged makes it a backup like any other. */
    @Test
    void aMemberThatHasLostItsDiskAndItsKeyIsBelievedOnceItIsInSync() throws Exception {
        try (Site a = Site.active(directory, "a")) {
            try (Site before = Site.backup(directory, "b")) {
                before.dial(a);
                Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            }
            Site.await("a goes on without b", () -> !a.hasInSync("b"));
            try (Site b = Site.backup(directory, "b")) {
                b.key = "another";
                AutoCloseable connection = b.dial(a);
                Site.await("b in sync", () -> a.hasInSync("b") && b.hasInSync("b"));
                connection.close();
                assertTrue(Site.outcome(b.participation.promote(true, "test")).done());
                b.dial(a);
                Site.await("a gives way", () -> a.role().equals("backup"));
            }
        }
    }

    /** Both use the connection that "a" has made, on which "b" alone would take it for a stranger. */
    @Test
    void whomThisServerWasToldToFollowIsBelievedOnEveryConnection() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            a.dial(b);
            Site.await("b has heard of a", () -> b.peers.routes().links().size() == 1);
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertFalse(b.peers.routes().link(Site.DATABASE, new ServerId("a")).isDialled());
        }
    }

    /** Somebody who speaks our protocol without being one of us. */
    private static final class Stranger implements ConnectionHandler {
        final List<String> heard = new CopyOnWriteArrayList<>();
        final Connection connection;

        Stranger(Connection connection, String hello) {
            this.connection = connection;
            send(hello);
        }

        void send(String text) {
            connection.send(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void onMessage(Connection from, JsonRpcMessage message) {
            heard.add(new String(message.text(), StandardCharsets.UTF_8));
        }

        @Override
        public void onClosed(Connection from, CloseReason reason) {
            heard.add("closed");
        }
    }

    private static final String ZERO = "['00000000-0000-0001-0000-000000000001',0,'00000000-0000-0001-0000-000000000000']";

    private static String hello(String server, String position) {
        return "{'id':1,'method':'understudy.hello','params':[{'protocol':3,'server':'" + server + "','instance':'i','key':'k','databases':{'D':{'position':"
                + position + ",'schema':'s','version':'','epoch':[9,'" + server + "'],'role':'active'}}}]}";
    }

    private Stranger[] stranger(Site a, Site from, String name) {
        Stranger[] made = new Stranger[1];
        String schema = SchemaSum.of(a.find("D").schema());
        // The connector reconnects, and each connection gets another stranger.
        from.raw(a, connection -> {
            Stranger next = new Stranger(connection, hello(name, ZERO).replace("'schema':'s'", "'schema':'" + schema + "'"));
            made[0] = made[0] == null ? next : made[0];
            return next;
        });
        Site.await("hello is answered", () -> made[0] != null && !made[0].heard.isEmpty());
        return made;
    }

    @Test
    void aStrangerDeposesNobody() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site elsewhere = Site.backup(directory, "x")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            Stranger mallory = stranger(a, elsewhere, "mallory")[0];
            for (String message : List.of("superseded','params':['D',[9,'mallory']]}",
                    "follow','params':['D',[9,'mallory'],1,false,[" + ZERO + "],null,false]}",
                    "committed','params':['D',[9,'mallory'],0,true,[9,[9,'mallory'],['mallory'],null]]}",
                    "hand_over','params':['D',[1,'a'],[9,[2,'a'],['a'],null]," + ZERO + "]}")) {
                mallory.send("{'id':null,'method':'understudy." + message);
            }
            mallory.send("{'id':null,'method':'understudy.follow','params':['D',[1,'a'],7,true,[" + ZERO + "],null,false]}");
            Site.await("but it may follow", () -> mallory.heard.stream().anyMatch(text -> text.contains("understudy.common")));
            a.copy.write("{\"T\":{}}");
            PeersTest.awaitEqual(a, b);
            assertTrue(a.isActive());
            assertEquals(1, a.participation.roleStatus().epoch().number());
        }
    }

    @Test
    void aQuestionWithoutPositionsCostsOnlyItsConnection() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site elsewhere = Site.backup(directory, "x")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            Stranger replica = stranger(a, elsewhere, "r")[0];
            replica.send("{'id':null,'method':'understudy.follow','params':['D',[1,'a'],1,true,[],null,false]}");
            Site.await("it is disconnected", () -> replica.heard.contains("closed"));
            a.copy.write("{\"T\":{}}");
            PeersTest.awaitEqual(a, b);
            assertTrue(a.isActive());
        }
    }

    @Test
    void aServerWithAnOldProtocolOrWithoutAKeyIsRefused() throws Exception {
        try (Site a = Site.active(directory, "a"); Site elsewhere = Site.backup(directory, "x")) {
            Map.of(hello("b", ZERO).replace("'protocol':3", "'protocol':2"), "older protocol", hello("b", ZERO).replace("'key':'k',", ""), "no key")
                    .forEach((hello, error) -> {
                        Stranger[] made = new Stranger[1];
                        elsewhere.raw(a, connection -> made[0] = new Stranger(connection, hello));
                        Site.await("hello is answered", () -> made[0] != null && !made[0].heard.isEmpty());
                        assertTrue(made[0].heard.getFirst().contains(error), made[0].heard.toString());
                    });
            assertEquals("none", a.role());
        }
    }

    @Test
    void aNameThatNoServerCanHaveEndsTheConnection() throws Exception {
        try (Site a = Site.active(directory, "a"); Site elsewhere = Site.backup(directory, "x")) {
            for (String name : List.of("x: echo forged #", "y\\nforged", "z\\u001b[7m", "b@replica", "n".repeat(2_000), "")) {
                assertEquals("closed", stranger(a, elsewhere, name)[0].heard.getFirst(), name);
            }
            assertEquals("none", a.role());
        }
    }

    @Test
    void whoFallsSilentIsGivenUp() throws Exception {
        try (Site a = Site.active(directory, "a"); Site elsewhere = Site.backup(directory, "x")) {
            Stranger replica = stranger(a, elsewhere, "r")[0];
            Site.await("a is active", a::isActive);
            replica.send("{'id':null,'method':'understudy.start','params':['D',[1,'a'],true," + ZERO + "]}");
            replica.send("{'id':null,'method':'understudy.held','params':['D',[1,'a']," + ZERO + "]}");
            Site.await("it is disconnected", () -> replica.heard.contains("closed"));
        }
    }

    @Test
    void aReplicaWithoutTheGroupsSecretFollowsWithoutATrace() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site r = Site.replica(directory, "r");
                Site x = Site.backup(directory, "x")) {
            a.membership = PretendersTest.group("secret");
            b.membership = a.membership;
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            r.dial(a);
            a.copy.write("{\"T\":{}}");
            PeersTest.awaitEqual(a, r);
            x.dial(a);
            Site.await("x is told", () -> x.troubles.stream().anyMatch(trouble -> trouble.contains("only a replica")));
            assertEquals(List.of(new ServerId("b")), a.status().peers().stream().map(PeerStatus::id).toList());
            assertEquals(List.of(new ServerId("b")), a.participation.roleStatus().followers().stream().map(FollowerStatus::id).toList());
        }
    }

    @Test
    void aPeerWithoutTheGroupsSecretDoesNotMakeAStandaloneDatabaseBeginAnEpoch() throws Exception {
        try (Site a = Site.active(directory, "a"); Site elsewhere = Site.backup(directory, "x")) {
            a.membership = PretendersTest.group("secret");
            Stranger[] made = new Stranger[1];
            elsewhere.raw(a, connection -> made[0] = new Stranger(connection, hello("r", ZERO).replace("'active'", "'replica'")));
            Site.await("it is refused", () -> made[0] != null && made[0].heard.stream().anyMatch(text -> text.contains(Peers.ONLY_REPLICA)));
            assertEquals("none", a.role());
        }
    }

    @Test
    void anUnknownPeerLeavesNoFindingAndIsForgottenWhenItDisconnects() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 5); Site r = Site.replica(directory, "r");
                Site unrelated = Site.backup(directory, "x", Site.start(2, 10), Site.SCHEMA)) {
            AutoCloseable connection = r.dial(a);
            Site.await("r follows", () -> a.isActive() && !a.participation.roleStatus().followers().isEmpty());
            unrelated.dialWithoutPart(a);
            Site.await("x is told", () -> unrelated.troubles.stream().anyMatch(trouble -> trouble.contains("has an unrelated history")));
            connection.close();
            Site.await("a lists no other server", () -> a.peers.routes().links().size() == 1 && a.status().peers().isEmpty());
        }
    }

    /** With sync-strict the backup's name stays in sync while it is away, so only its new key shows that it is another server. */
    @Test
    void aBackupThatIsRebuiltByAFullCopyJoinsAlthoughItsNameIsInSync() throws Exception {
        try (Site a = Site.active(directory, "a", Site.start(1, 10), 5)) {
            try (Site before = Site.backup(directory, "b")) {
                before.dial(a);
                Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
                a.participation.tell(new Event.Policy(new CommitPolicy.SyncStrict(1)));
            }
            try (Site b = Site.backup(directory, "b", Site.start(2, 10), Site.SCHEMA)) {
                b.key = "another";
                b.newcomer = true;
                b.dialWithoutPart(a);
                Site.await("b has a copy", () -> b.copy.installed == 1 && a.hasInSync("b") && b.hasInSync("b"));
            }
        }
    }

    /** Without each other's keys, both would stay active. */
    @Test
    void twoBackupsRecognizeEachOtherAlthoughTheyHaveNeverMet() throws Exception {
        try (Site b = Site.backup(directory, "b"); Site c = Site.backup(directory, "c")) {
            try (Site a = Site.active(directory, "a")) {
                b.dial(a);
                c.dial(a);
                Site.await("b knows c", () -> b.hasInSync("b") && c.hasInSync("c")
                        && b.partnerKeys().recognizes(new ServerId("c"), PeerIdentity.fingerprint(c.key)));
            }
            assertTrue(Site.outcome(b.participation.promote(true, "test")).done());
            assertTrue(Site.outcome(c.participation.promote(true, "test")).done());
            Site.outcome(c.participation.demote());
            assertTrue(Site.outcome(c.participation.promote(true, "a later epoch")).done());
            c.dial(b);
            Site.await("b gives way", () -> b.role().equals("backup") && c.isActive());
        }
    }

    @Test
    void aDeposedServerDoesNotPassOnOutdatedKeys() throws Exception {
        ServerId c = new ServerId("c");
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            a.partnerKeys().remember(c, "old");
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync", () -> b.hasInSync("b") && b.partnerKeys().recognizes(c, "old"));
            connection.close();
            Site.await("they are apart", () -> b.peers.routes().links().isEmpty());
            assertTrue(Site.outcome(b.participation.promote(true, "test")).done());
            b.partnerKeys().remember(c, "new");
            b.dial(a);
            Site.await("a follows b, and learns the key", () -> a.role().equals("backup") && a.partnerKeys().recognizes(c, "new"));
            assertTrue(b.partnerKeys().recognizes(c, "new"));
        }
    }

    @Test
    void aReplicaThatHasAuthenticatedIsRememberedWhenItIsGone() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.replica(directory, "b")) {
            a.membership = PretendersTest.group("secret");
            b.membership = a.membership;
            AutoCloseable connection = b.dial(a);
            Site.await("b follows", () -> a.isActive() && !a.participation.roleStatus().followers().isEmpty());
            connection.close();
            a.copy.write("{}");
            Site.await("b is shown as gone", () -> a.participation.roleStatus().followers().stream()
                    .anyMatch(one -> !one.isStreaming() && one.lagRecords() > 0));
        }
    }

    @Test
    void aBackupWithAnotherKeyJoinsAsANewOneAlthoughItsNameIsInSync() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b") && b.hasInSync("b"));
            a.participation.tell(new Event.Policy(new CommitPolicy.SyncStrict(1)));
            connection.close();
            Site.await("b is gone", () -> a.peers.routes().links().isEmpty());
            long version = a.participation.roleStatus().register().version();
            b.key = "another";
            b.dial(a);
            Site.await("b has left and joined", () -> a.hasInSync("b") && a.participation.roleStatus().register().version() >= version + 2
                    && a.partnerKeys().recognizes(new ServerId("b"), PeerIdentity.fingerprint("another")));
            a.copy.write("{\"T\":{}}");
            PeersTest.awaitEqual(a, b);
        }
    }
}
