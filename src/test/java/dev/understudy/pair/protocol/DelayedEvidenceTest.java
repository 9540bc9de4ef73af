package dev.understudy.pair.protocol;

import static dev.understudy.pair.protocol.ParticipantStage.A;
import static dev.understudy.pair.protocol.ParticipantStage.B;
import static dev.understudy.pair.protocol.ParticipantStage.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Manual promotions among several participants, on ordered links that a test can delay. */
class DelayedEvidenceTest {
    private static final Event PROMOTE = new Event.Promote(false, "operator");

    private record Link(ServerId from, ServerId to) {}

    private final Map<ServerId, Node> nodes = new TreeMap<>();
    private final Map<Link, ArrayDeque<Message>> links = new LinkedHashMap<>();
    private final Set<Link> delayed = new HashSet<>();
    private CommitPolicy policy = new CommitPolicy.Sync(1);
    private long timeMs = 10_000;

    private final class Node extends ParticipantStage {
        final ServerId id;
        final ArrayDeque<Event> mailbox = new ArrayDeque<>();
        boolean isDiskHung;

        Node(ServerId id) {
            this.id = id;
        }

        void boot() {
            server = new Participant(new Settings(id, policy, timing, false, InitialRole.PARTNER), log, facts, timeMs, 1_800_000_000_000L);
            nodes.put(id, this);
            run(new Event.Durable(log.last()));
        }

        void run(Event... events) {
            mailbox.addAll(List.of(events));
            while (!mailbox.isEmpty()) {
                nowMs = timeMs;
                take(mailbox.poll()).forEach(this::carryOut);
            }
        }

        private void carryOut(Effect effect) {
            switch (effect) {
                case Effect.ReadRegister _ -> mailbox.add(new Event.Answered(server.register(), timeMs));
                case Effect.Propose(Register next) -> mailbox.add(new Event.Answered(next, timeMs));
                case Effect.Serve(ClientService.Draining _) -> mailbox.add(new Event.Drained(log.last()));
                case Effect.AppendFork _, Effect.Append _ when !isDiskHung -> mailbox.add(new Event.Durable(log.last()));
                case Effect.Send(ServerId to, Message message) when links.containsKey(new Link(id, to)) -> links.get(new Link(id, to)).add(message);
                default -> { }
            }
        }

        void write(int records) {
            log.add(100 + id.name().charAt(0), records);
            run(new Event.Written(log.last()), new Event.Durable(log.last()));
        }

        /** Returns whether a client's write is acknowledged within a second. */
        boolean acknowledges() {
            if (!(service instanceof ClientService.Active)) {
                return false;
            }
            write(1);
            long index = log.last().index();
            pass(1_000);
            return server.role() == RoleStatus.Role.ACTIVE && server.released() >= index;
        }
    }

    private Node create(ServerId id, ServerId... inSync) {
        Register register = ParticipantStage.register(3, 2, A, inSync);
        Node node = new Node(id);
        node.log.add(1, 5);
        node.facts = new PersistentFacts(register.epoch(), register, register.epoch(), new TreeSet<>(register.inSync()), node.log.last(), register.epoch(), 1,
                false, false);
        node.boot();
        return node;
    }

    /** Server a is active, and the others follow it in sync. */
    private void begin(ServerId... ids) {
        for (ServerId id : ids) {
            create(id, ids);
        }
        for (int i = 0; i < ids.length; i++) {
            for (int j = i + 1; j < ids.length; j++) {
                connect(ids[i], ids[j]);
            }
        }
        pass(3_000);
        assertTrue(nodes.get(A).acknowledges());
    }

    private void connect(ServerId one, ServerId other) {
        links.put(new Link(one, other), new ArrayDeque<>());
        links.put(new Link(other, one), new ArrayDeque<>());
        nodes.get(one).run(new Event.Connected(other));
        nodes.get(other).run(new Event.Connected(one));
    }

    private void disconnect(ServerId one, ServerId other) {
        links.remove(new Link(one, other));
        links.remove(new Link(other, one));
        nodes.get(one).run(new Event.Disconnected(other));
        nodes.get(other).run(new Event.Disconnected(one));
    }

    private void deliver() {
        for (boolean isBusy = true; isBusy;) {
            isBusy = false;
            for (Link link : List.copyOf(links.keySet())) {
                if (!delayed.contains(link) && nodes.containsKey(link.to()) && !links.get(link).isEmpty()) {
                    nodes.get(link.to()).run(new Event.Received(link.from(), links.get(link).poll()));
                    isBusy = true;
                }
            }
        }
    }

    private void pass(long ms) {
        deliver();
        for (long end = timeMs + ms; timeMs < end;) {
            timeMs += 50;
            nodes.values().forEach(node -> node.run(new Event.Tick()));
            deliver();
        }
    }

    /** Ends a's process, which loses what it has not delivered, and tries to promote b. */
    private void endAndPromote() {
        Node b = nodes.get(B);
        nodes.remove(A);
        links.clear();
        b.isDiskHung = false;
        b.run(new Event.Disconnected(A), new Event.Ended(A), new Event.Durable(b.log.last()), new Event.Recovered(), PROMOTE);
    }

    private void assertPromotionLoses(long records) {
        long lacking = nodes.get(A).server.released() - nodes.get(B).log.last().index();
        endAndPromote();
        assertEquals(RoleStatus.Role.ACTIVE, nodes.get(B).server.role());
        assertEquals(records, Math.max(0, lacking));
    }

    /** Server a has dropped b and gone on, but b does not know. */
    private void assertEndIsNoEvidence() {
        assertTrue(nodes.get(A).server.released() > nodes.get(B).log.last().index());
        assertEquals(Set.of(A, B), nodes.get(B).server.register().inSync());
        endAndPromote();
        pass(PromotingRole.ASKING_LIMIT_MS);
        assertEquals(RoleStatus.Role.BACKUP, nodes.get(B).server.role());
    }

    private void silence() {
        delayed.addAll(List.of(new Link(A, B), new Link(B, A)));
    }

    /** Lets b receive one message every 200 ms. */
    private void trickle(int messages) {
        for (int message = 0; message < messages; message++) {
            pass(200);
            nodes.get(B).run(new Event.Received(A, links.get(new Link(A, B)).poll()));
        }
        deliver();
    }

    @Test
    void asyncKeepsItsBoundOnADeadLinkUntilTheStandbyCanHaveNoEvidence() {
        policy = new CommitPolicy.Async(16);
        begin(A, B);
        silence();
        Node a = nodes.get(A);
        a.write(100);
        pass(1_500);
        assertEquals(Set.of(A), a.server.register().inSync());
        assertEquals(nodes.get(B).log.last().index() + 16, a.server.released());
        pass(500);
        assertEquals(a.log.last().index(), a.server.released());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void asyncKeepsItsBoundWhileTheNoticeOfADropIsQueuedBehindRecords(boolean isPromotionEarly) {
        policy = new CommitPolicy.Async(16);
        begin(A, B);
        delayed.add(new Link(A, B));
        IntStream.range(0, 100).forEach(_ -> nodes.get(A).write(1));
        trickle(30);
        if (isPromotionEarly) {
            nodes.get(B).run(PROMOTE);
            deliver();
        }
        assertPromotionLoses(16);
    }

    @Test
    void asyncLeavesASlowStandbyBehindOnceThatKnows() {
        policy = new CommitPolicy.Async(16);
        begin(A, B);
        delayed.add(new Link(A, B));
        Node a = nodes.get(A);
        a.write(20);
        pass(50);
        IntStream.range(0, 100).forEach(_ -> a.write(1));
        trickle(8);
        assertEquals(Set.of(A), nodes.get(B).server.register().inSync());
        assertEquals(a.log.last().index(), a.server.released());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyWithABadDiskMayHaveMissedItsDrop(boolean isHung) {
        begin(A, B);
        nodes.get(B).isDiskHung = isHung;
        nodes.get(B).run(isHung ? new Event.Tick() : new Event.Failed("no space left on device"));
        nodes.get(A).write(isHung ? 1 : 0);
        pass(1_700);
        silence();
        nodes.get(A).write(1);
        pass(500);
        assertEndIsNoEvidence();
    }

    @Test
    void soMayOneThatHasReceivedALongMessage() {
        begin(A, B);
        delayed.add(new Link(A, B));
        IntStream.range(0, 20).forEach(_ -> nodes.get(A).write(1));
        for (int step = 0; step < 30; step++) {
            nodes.get(B).run(new Event.Arriving(A));
            pass(100);
        }
        trickle(15);
        assertEndIsNoEvidence();
    }

    /** As after a conversion. The heartbeats that arrive between the parts of the copy are old. */
    @Test
    void soMayOneThatWaitsForAFullCopy() {
        begin(A, B);
        Node a = nodes.get(A);
        delayed.add(new Link(A, B));
        a.run(new Event.Installed(a.log.last()));
        nodes.get(B).run(new Event.Rejoin(true));
        a.write(1);
        pass(1_500);
        assertEquals(Set.of(A, B), a.server.register().inSync());
        trickle(5);
        assertEndIsNoEvidence();
    }

    @Test
    void aWithdrawnRequestForACopyLeavesTheEvidence() {
        begin(A, B);
        nodes.get(B).run(new Event.Rejoin(true), new Event.Rejoin(false));
        pass(3_000);
        assertPromotionLoses(0);
    }

    @Test
    void aDelayThatCausedNoDropLeavesTheEvidence() {
        begin(A, B);
        Node b = nodes.get(B);
        b.isDiskHung = true;
        nodes.get(A).write(1);
        pass(1_500);
        b.run(new Event.Durable(b.log.last()));
        deliver();
        assertPromotionLoses(0);
    }

    @Test
    void aStandbyThatHasJustReconnectedIsNotDroppedWhileItCanHaveEvidence() {
        begin(A, B);
        disconnect(A, B);
        pass(300);
        delayed.add(new Link(B, A));
        connect(A, B);
        deliver();
        silence();
        nodes.get(A).write(1);
        pass(900);
        assertPromotionLoses(0);
    }

    @Test
    void aLateAnswerOfARestartedServerIsNoEvidence() {
        begin(A, B);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        disconnect(A, B);
        a.boot();
        pass(2_500);
        delayed.add(new Link(A, B));
        connect(A, B);
        pass(2_000);
        assertTrue(a.acknowledges(), "a has resumed, and has dropped b");
        b.run(PROMOTE);
        delayed.clear();
        pass(2_500);
        assertEquals(RoleStatus.Role.BACKUP, b.server.role(), "b lacks an acknowledged write");
    }

    @Test
    void theEndOfAServerThatHasHandedOverIsNoEvidenceForAThirdOne() {
        begin(A, B, C);
        Node b = nodes.get(B);
        delayed.add(new Link(A, C));
        nodes.get(A).run(new Event.SwitchOver(C));
        nodes.remove(A);
        deliver();
        b.run(new Event.Disconnected(A), new Event.Ended(A), PROMOTE);
        pass(2_500);
        assertEquals(RoleStatus.Role.BACKUP, b.server.role());
        delayed.clear();
        pass(1_000);
        assertTrue(nodes.get(C).acknowledges());
    }

    @Test
    void aServerThatIsDroppingAStandbyDoesNotConfirmIt() {
        begin(A, B);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        delayed.add(new Link(B, A));
        pass(1_700);
        links.get(new Link(B, A)).clear(); // As if b had been paused, and had not sent these reports.
        timeMs += 300;
        b.run(PROMOTE);
        // The question and a second tick are in the mailbox before the register's answer to the first tick.
        a.nowMs = timeMs;
        List<Effect> proposal = a.take(new Event.Tick());
        a.run(new Event.Received(B, links.get(new Link(B, A)).poll()));
        timeMs += 250;
        a.run(new Event.Tick());
        proposal.forEach(a::carryOut);
        a.run();
        deliver();
        assertTrue(a.acknowledges());
        assertFalse(b.acknowledges());
    }

    @Test
    void syncStrictIsNoEvidenceOnceAThirdServerHasJoined() {
        policy = new CommitPolicy.SyncStrict(1);
        begin(A, B);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        disconnect(A, B);
        create(C, A, B);
        connect(A, C);
        pass(3_000);
        assertTrue(a.acknowledges());
        b.run(PROMOTE);
        pass(2_500);
        assertEquals(RoleStatus.Role.BACKUP, b.server.role(), "b lacks an acknowledged write");
    }

    @Test
    void aHandOverWaitsForAThirdServerThatHasJustDisconnected() {
        begin(A, B, C);
        Node b = nodes.get(B);
        disconnect(A, B);
        delayed.add(new Link(A, C));
        nodes.get(A).run(new Event.SwitchOver(C));
        nodes.remove(A);
        b.run(new Event.Ended(A), PROMOTE);
        delayed.add(new Link(B, C));
        nodes.get(C).run(new Event.Received(B, links.get(new Link(B, C)).poll()));
        delayed.add(new Link(C, B));
        b.run(new Event.Received(C, links.get(new Link(C, B)).poll()));
        delayed.remove(new Link(A, C));
        deliver();
        disconnect(B, C);
        pass(1_000);
        assertTrue(b.acknowledges());
        assertFalse(nodes.get(C).acknowledges());
    }

    @Test
    void aFailureAfterTheProposalDoesNotReleaseTheActiveServer() {
        begin(A, B);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        b.run(PROMOTE);
        deliver();
        a.run(new Event.Tick());
        delayed.add(new Link(A, B));
        pass(250);
        delayed.add(new Link(B, A));
        // The failure enters the mailbox behind the answer to the read, and so before the answer to the proposal.
        b.nowMs = timeMs;
        b.take(new Event.Received(A, links.get(new Link(A, B)).poll())).forEach(b::carryOut);
        b.run(new Event.Failed("the disk has failed"));
        while (!links.get(new Link(B, A)).isEmpty()) {
            a.run(new Event.Received(B, links.get(new Link(B, A)).poll()));
        }
        disconnect(A, B);
        delayed.clear();
        pass(1_000);
        assertFalse(a.acknowledges(), "b finishes its promotion after a restart");
        b.boot();
        connect(A, B);
        pass(3_000);
        assertTrue(b.acknowledges());
    }

    @Test
    void aSuccessorThatMissedTheHandOverCanBePromoted() {
        begin(A, B, C);
        Node c = nodes.get(C);
        delayed.add(new Link(A, C));
        nodes.get(A).run(new Event.SwitchOver(C));
        nodes.remove(A);
        deliver();
        c.run(new Event.Disconnected(A), new Event.Ended(A), PROMOTE);
        pass(2_500);
        assertTrue(c.acknowledges(), "c saw a end, and has every record");
    }

    @Test
    void aPromotionThatFailsAfterTheLinkBrokeReleasesTheActiveServer() {
        begin(A, B);
        nodes.get(B).run(PROMOTE);
        deliver();
        disconnect(A, B);
        nodes.get(B).run(new Event.Failed("the disk has failed"));
        connect(A, B);
        pass(10_000);
        assertTrue(nodes.get(A).acknowledges(), "b is connected, and is a backup");
    }

    @Test
    void aForcedEpochReleasesNoWriteThatSyncStrictHolds() {
        policy = new CommitPolicy.SyncStrict(1);
        begin(A, B);
        Node a = nodes.get(A);
        long released = a.server.released();
        delayed.add(new Link(A, B));
        assertFalse(a.acknowledges());
        disconnect(A, B);
        a.run(new Event.Promote(true, "operator"));
        pass(1_000);
        assertTrue(a.server.epoch().number() > 2);
        assertEquals(released, a.server.released());
        delayed.clear();
        connect(A, B);
        pass(1_000);
        assertTrue(a.acknowledges());
    }

    @Test
    void theAdvisedForceOverridesTheCandidatesEpochWithSyncStrict() {
        policy = new CommitPolicy.SyncStrict(1);
        begin(A, B, C);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        b.run(PROMOTE);
        deliver();
        delayed.addAll(List.of(new Link(B, A), new Link(B, C)));
        pass(300);
        assertEquals(RoleStatus.Role.ACTIVE, b.server.role());
        disconnect(A, B);
        disconnect(B, C);
        delayed.clear();
        nodes.remove(B);
        pass(5_000);
        assertTrue(a.server.roleStatus(timeMs).state().endsWith("run here: understudy promote --force"));
        a.run(new Event.Promote(true, "operator"));
        pass(5_000);
        assertTrue(a.acknowledges());
        b.boot();
        connect(A, B);
        connect(B, C);
        pass(5_000);
        assertTrue(a.acknowledges(), "the forced server stays active");
    }
}
