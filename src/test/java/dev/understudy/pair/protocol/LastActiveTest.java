package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.store.record.LogEntry;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All servers were down. A backup that was in sync is promoted when the one that was active last says that it did not go on without it. */
class LastActiveTest extends ParticipantStage {
    private static final Epoch EPOCH = new Epoch(2, B);

    @BeforeEach
    void restart() {
        log.add(1, 5);
        facts = new PersistentFacts(EPOCH, register(3, 2, B, A, B), Epoch.NONE, new TreeSet<>(List.of(A, B)), log.last(), EPOCH, 1, false, false,
                new TreeSet<>(List.of("tcp:b")), Ancestry.NONE);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, InitialRole.FOLLOWER), log, facts, nowMs, 0);
        take(new Event.Tick());
        take(new Event.Answered(server.register(), nowMs));
    }

    /** B answers with the end of its log and its register. */
    private List<Effect> resign(List<Effect> asked, long end, Register register) {
        return hear(B, new Message.Resigned(EPOCH, questionTo(B, asked), register, position(1, end)));
    }

    private List<Effect> giveUp() {
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        return take(new Event.Tick());
    }

    private void assertPromoted() {
        take(new Event.Answered(server.register(), nowMs));
        Register next = server.register().promoting(A, new TreeSet<>(List.of(A)), EPOCH, log.last());
        assertTrue(has(Effect.AppendFork.class, take(new Event.Answered(next, nowMs))));
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(3, A)), service);
    }

    @Test
    void itIsLookedForWhereItWasFoundAndAsked() {
        assertEquals(new TreeSet<>(List.of("tcp:b")), only(Effect.Seek.class, take(new Event.Promote(false, "operator"))).remotes());
        resign(take(new Event.Connected(B)), 5, register(3, 2, B, A, B));
        assertPromoted();
    }

    @Test
    void whoIsConnectedNeedNotBeLookedFor() {
        take(new Event.Connected(B));
        List<Effect> effects = take(new Event.Promote(false, "operator"));
        assertFalse(has(Effect.Seek.class, effects));
        resign(effects, 5, register(3, 2, B, A, B));
        assertPromoted();
    }

    @Test
    void whoWentOnAloneIsToBePromotedInstead() {
        take(new Event.Connected(B));
        List<Effect> effects = resign(take(new Event.Promote(false, "operator")), 5, register(4, 2, B, B));
        assertTrue(effects.toString().contains("promote b instead"), effects::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** Its disk was replaced, and it was promoted by force. */
    @Test
    void whoHasForgottenIsNotBelieved() {
        take(new Event.Connected(B));
        List<Effect> effects = resign(take(new Event.Promote(false, "operator")), 5, register(2, 2, B, A, B));
        assertTrue(effects.toString().contains("b has older failover state"), effects::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** It has acknowledged what was on its way here when all stopped, or this server's disk is an older one. */
    @Test
    void whatOnlyItHasIsFetchedFirst() {
        take(new Event.Connected(B));
        assertEquals(log.last(), said(Message.Start.class, resign(take(new Event.Promote(false, "operator")), 8, register(3, 2, B, A, B))).from());
        hear(B, new Message.Records(EPOCH, position(1, 5), List.of(new Record(position(1, 6)), new Record(position(1, 7))), 5));
        assertEquals(log.last(), said(Message.Start.class, take(new Event.Durable(log.last()))).from());
        hear(B, new Message.Records(EPOCH, position(1, 7), List.of(new Record(position(1, 8))), 5));
        take(new Event.Durable(log.last()));
        assertPromoted();
        assertEquals(position(1, 8), log.at(8));
    }

    /** Its log was converted, so that only a copy of the whole would do. */
    @Test
    void whoCannotSendWhatOnlyItHasIsToBePromotedInstead() {
        take(new Event.Connected(B));
        resign(take(new Event.Promote(false, "operator")), 8, register(3, 2, B, A, B));
        List<Effect> effects = giveUp();
        assertTrue(effects.toString().contains("promote b instead"), effects::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aHeartbeatIsNoResignation() {
        take(new Event.Connected(B));
        take(new Event.Promote(false, "operator"));
        hear(B, new Message.Committed(EPOCH, 5, true, register(3, 2, B, A, B)));
        giveUp();
        take(new Event.Answered(server.register(), nowMs));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aLaterPromotionIsHeardOf() {
        take(new Event.Connected(B));
        take(new Event.Promote(false, "operator"));
        hear(B, new Message.Superseded(new Epoch(3, C)));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void withoutAnAnswerItStaysABackup() {
        take(new Event.Promote(false, "operator"));
        giveUp();
        List<Effect> effects = take(new Event.Answered(server.register(), nowMs));
        assertTrue(effects.toString().contains("b, which was active last, does not answer"), effects::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        assertFalse(has(Effect.Propose.class, giveUp()));
    }

    @Test
    void forceWaitsForNobody() {
        take(new Event.Promote(false, "operator"));
        take(new Event.Promote(true, "operator"));
        take(new Event.Answered(server.register(), nowMs));
        assertPromoted();
    }

    /** The other side of it. */
    @Test
    void whoWasActiveLastSaysWhoIsInSyncAndSendsWhatItHas() {
        Epoch own = new Epoch(2, A);
        facts = new PersistentFacts(own, register(3, 2, A, A, B), own, new TreeSet<>(List.of(A, B)), position(1, 4), Epoch.NONE, 1, false, false);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, InitialRole.FOLLOWER), log, facts, nowMs, 0);
        take(new Event.Connected(B));
        List<Effect> answer = hear(B, new Message.Follow(own, 1, List.of(position(1, 3)), false, null, true));
        assertEquals(new Message.Resigned(own, 1, register(3, 2, A, A, B), log.last()), said(Message.Resigned.class, answer));
        Message.Records records = said(Message.Records.class, hear(B, new Message.Start(own, false, position(1, 3))));
        assertEquals(List.of(position(1, 4), position(1, 5)), records.entries().stream().map(LogEntry::position).toList());
        assertEquals(List.of(), hear(B, new Message.Start(own, false, log.last())));
    }
}
