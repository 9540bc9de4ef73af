package dev.understudy.pair.protocol;

import static dev.understudy.pair.protocol.ParticipantStage.A;
import static dev.understudy.pair.protocol.ParticipantStage.B;
import static dev.understudy.pair.protocol.ParticipantStage.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Manual promotions among several participants, on ordered links that a test can delay. */
class ResignationTest {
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
                case Effect.AppendFork _, Effect.Append _ -> mailbox.add(new Event.Durable(log.last()));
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

    private void kill(ServerId id) {
        List.copyOf(nodes.keySet()).stream().filter(other -> links.containsKey(new Link(id, other))).forEach(other -> disconnect(id, other));
        nodes.remove(id);
    }

    private void stop(ServerId id) {
        nodes.get(id).run(new Event.Stop());
        deliver();
        kill(id);
    }

    private boolean promotes(ServerId id) {
        nodes.get(id).run(PROMOTE);
        pass(2_500);
        return nodes.get(id).server.role() == RoleStatus.Role.ACTIVE;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatStopsResignsWithEveryAcknowledgedWrite(boolean isAsync) {
        policy = isAsync ? new CommitPolicy.Async(16) : policy;
        begin(A, B);
        Node a = nodes.get(A);
        a.write(3);
        stop(A);
        assertTrue(promotes(B));
        assertTrue(nodes.get(B).log.holds(a.log.at(a.server.released())));
    }

    @Test
    void aKilledServerDoesNot() {
        begin(A, B);
        kill(A);
        assertFalse(promotes(B));
    }

    @Test
    void aResignationOutlastsASpareConnectionAndTheDeathOfADemotedServer() {
        begin(A, B);
        nodes.get(A).run(new Event.Demote());
        deliver();
        disconnect(A, B);
        connect(A, B);
        kill(A);
        assertTrue(promotes(B));
    }

    @Test
    void aResignationCountsIfItCrossesTheCommand() {
        begin(A, B);
        nodes.get(A).run(new Event.Stop());
        assertTrue(promotes(B));
    }

    @Test
    void aStandbyThatWasDroppedWithoutItsKnowledgeLearnsItFromTheResignation() {
        begin(A, B);
        delayed.addAll(List.of(new Link(A, B), new Link(B, A)));
        pass(2_500);
        assertTrue(nodes.get(A).acknowledges());
        links.get(new Link(A, B)).clear();
        delayed.clear();
        stop(A);
        assertFalse(promotes(B));
    }

    @Test
    void aServerThatRestartsResumesAndItsResignationNoLongerCounts() {
        begin(A, B);
        Node a = nodes.get(A);
        stop(A);
        a.boot();
        pass(5_000);
        connect(A, B);
        pass(500);
        assertTrue(a.acknowledges());
        disconnect(A, B);
        assertTrue(a.acknowledges());
        kill(A);
        assertFalse(promotes(B));
    }

    @Test
    void aLateResignationDoesNotCountAfterTheNextConfirmation() {
        begin(A, B);
        Node a = nodes.get(A);
        a.run(new Event.Stop());
        Message late = links.get(new Link(A, B)).getLast();
        kill(A);
        a.boot();
        connect(A, B);
        pass(500);
        nodes.get(B).run(new Event.Received(A, assertInstanceOf(Message.Resigned.class, late)));
        disconnect(A, B);
        assertTrue(a.acknowledges());
        assertFalse(promotes(B));
    }

    @Test
    void anActiveServerThatIsAskedAcknowledgesNothingUntilTheCandidateConfirmsItsEpoch() {
        begin(A, B);
        Node a = nodes.get(A);
        delayed.add(new Link(A, B));
        nodes.get(B).run(PROMOTE);
        deliver();
        disconnect(A, B);
        pass(10_000);
        assertFalse(a.acknowledges());
        delayed.clear();
        connect(A, B);
        pass(500);
        assertTrue(a.acknowledges());
        assertEquals(new Epoch(2, A), a.server.epoch());
    }

    /** Two servers may have a spare connection, on which an old request can still arrive. */
    @Test
    void aLateConfirmationDoesNotCancelAResignation() {
        begin(A, B);
        Node a = nodes.get(A);
        disconnect(A, B);
        connect(A, B);
        Message late = links.get(new Link(B, A)).getFirst();
        disconnect(A, B);
        connect(A, B);
        pass(100);
        nodes.get(B).run(PROMOTE);
        a.run(new Event.Received(B, links.get(new Link(B, A)).poll()));
        delayed.add(new Link(B, A));
        deliver();
        disconnect(A, B);
        a.run(new Event.Connected(B), new Event.Received(B, late), new Event.Disconnected(B));
        assertTrue(nodes.get(B).acknowledges());
        assertFalse(a.acknowledges());
    }

    /** Later effects wait for the thread that saves the facts, which a stalled disk blocks. */
    @Test
    void theResignationLeavesBeforeTheServerStepsDown() {
        begin(A, B);
        nodes.get(B).run(PROMOTE);
        List<Effect> effects = nodes.get(A).hear(B, links.get(new Link(B, A)).poll());
        ParticipantStage.said(Message.Resigned.class,
                effects.stream().takeWhile(effect -> !(effect instanceof Effect.Serve || effect instanceof Effect.SaveFacts)).toList());
    }

    @Test
    void theActiveServerIsNotDisturbedWhileAnotherStandbyIsSilent() {
        begin(A, B, C);
        delayed.add(new Link(C, B));
        nodes.get(B).run(PROMOTE);
        pass(1_000);
        assertEquals(RoleStatus.Role.ACTIVE, nodes.get(A).server.role());
        delayed.clear();
        pass(500);
        assertTrue(nodes.get(B).acknowledges());
    }

    @Test
    void twoStandbysWithAResignationEachAreNotBothPromoted() {
        begin(A, B, C);
        stop(A);
        nodes.get(C).run(PROMOTE);
        assertFalse(promotes(B) && nodes.get(C).server.role() == RoleStatus.Role.ACTIVE);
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
    void aFailureAfterTheProposalDoesNotReleaseTheActiveServer() {
        begin(A, B);
        Node a = nodes.get(A);
        Node b = nodes.get(B);
        delayed.add(new Link(A, B));
        b.run(PROMOTE);
        deliver();
        // The failure enters the mailbox behind the answer to the read, and so before the answer to the proposal.
        b.take(new Event.Received(A, links.get(new Link(A, B)).poll())).forEach(b::carryOut);
        b.run(new Event.Failed("the disk has failed"));
        delayed.clear();
        pass(1_000);
        assertFalse(a.acknowledges(), "b finishes its promotion after a restart");
        disconnect(A, B);
        b.boot();
        connect(A, B);
        pass(3_000);
        assertTrue(b.acknowledges());
    }

    @Test
    void aCandidateThatFailsEarlierReleasesIt() {
        begin(A, B);
        delayed.add(new Link(A, B));
        nodes.get(B).run(PROMOTE);
        deliver();
        nodes.get(B).run(new Event.Failed("the disk has failed"));
        delayed.clear();
        pass(5_000);
        assertTrue(nodes.get(A).acknowledges());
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
}
