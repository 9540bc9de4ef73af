package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Servers that somebody outside promotes and demotes, with a register that takes its time. */
class AppointedTest extends ParticipantStage {
    private static final CommitPolicy SYNC = new CommitPolicy.Sync(1);

    private void knowingToBeInSync() {
        facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(SYNC);
    }

    /** What this server proposes when it is promoted. */
    private Register promoted(long version, long epoch) {
        return register(version, epoch, A, A).holding(log.last());
    }

    @Test
    void whoKnowsToBeInSyncProposesAtOnce() {
        knowingToBeInSync();
        assertEquals(promoted(4, 2), only(Effect.Propose.class, take(new Event.Promote(false, "test"))).next());
    }

    @Test
    void writersWaitWhileAServerIsPromotedButNotForEver() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service);
        nowMs += Timeouts.DEFAULT.switchoverLimitMs();
        assertTrue(has(Effect.Propose.class, take(new Event.Tick())));
        assertInstanceOf(ClientService.Backup.class, service);
        take(new Event.Answered(promoted(4, 2), nowMs));
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void whoKnewTooLittleAsksAgain() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        assertTrue(has(Effect.ReadRegister.class, take(new Event.Answered(register(4, 1, B, A, B, C), nowMs))));
        assertEquals(promoted(5, 2), only(Effect.Propose.class, take(new Event.Answered(register(4, 1, B, A, B, C), nowMs))).next());
    }

    @Test
    void forceCountsForAPromotionThatIsUnderWay() {
        start(SYNC);
        take(new Event.Promote(false, "test"));
        take(new Event.Promote(true, "a person"));
        assertEquals(promoted(5, 2), only(Effect.Propose.class, take(new Event.Answered(register(4, 1, B, B), nowMs))).next());
    }

    @Test
    void whoKnewARegisterThatIsGoneIsNotPromoted() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        assertTrue(has(Effect.ReadRegister.class, take(new Event.Answered(Register.NONE, nowMs))));
        take(new Event.Answered(Register.NONE, nowMs));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void whoHasBegunARegisterAnewIsPromoted() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        Register first = register(1, 2, A, A);
        assertTrue(has(Effect.ReadRegister.class, take(new Event.Answered(first, nowMs))));
        assertEquals(promoted(2, 3), only(Effect.Propose.class, take(new Event.Answered(first, nowMs))).next());
    }

    @Test
    void whoWasLeftOutMeanwhileIsNotPromoted() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        take(new Event.Answered(register(4, 1, B, B), nowMs));
        assertTrue(only(Effect.Say.class, take(new Event.Answered(register(4, 1, B, B), nowMs))).text().contains("servers in sync: [b]"));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void othersMayHearOfAPromotionFirst() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        hear(B, new Message.Start(new Epoch(2, A), false, log.last()));
        assertEquals(RoleStatus.Role.PROMOTING, server.role());
        take(new Event.Answered(promoted(4, 2), nowMs));
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void othersMayHearOfTheFirstValueFirst() {
        start(SYNC);
        take(new Event.Promote(false, "test"));
        hear(B, new Message.Start(new Epoch(1, A), false, log.last()));
        assertEquals(RoleStatus.Role.PROMOTING, server.role());
        assertEquals(promoted(2, 2), only(Effect.Propose.class, take(new Event.Answered(promoted(1, 1), nowMs))).next());
    }

    @Test
    void anActiveServerOutlivesItsRegister() {
        timing = Timeouts.DEFAULT.withLease(3_000);
        nowMs = 1_000;
        lead(SYNC);
        take(new Event.Answered(Register.NONE, nowMs - 1));
        assertEquals(RoleStatus.Role.ACTIVE, server.role(), "that was before");
        nowMs += 1_000;
        Register first = only(Effect.Propose.class, take(new Event.Answered(Register.NONE, nowMs))).next();
        assertEquals(new ClientService.Draining(new Epoch(3, A)), service);
        assertEquals(register(1, 3, A, A).holding(log.last()), first);
        take(new Event.Drained(log.last()));
        take(new Event.Answered(first, nowMs));
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(3, A)), service);
    }

    /** The register of this active server is emptied, and then says nothing for a lease. */
    private void beCutOffFromAnEmptyRegister() {
        timing = Timeouts.DEFAULT.withLease(3_000);
        lead(SYNC);
        take(new Event.Answered(Register.NONE, nowMs));
        take(new Event.Drained(log.last()));
        nowMs += timing.leaseMs();
        take(new Event.Tick());
    }

    @Test
    void whoCannotFillAnEmptyRegisterSendsItsClientsAway() {
        beCutOffFromAnEmptyRegister();
        assertEquals(new ClientService.Backup("being promoted", true), service);
    }

    @Test
    void whoFoundTheRegisterEmptyDoesNotDeposeAServerThatWasPromotedSince() {
        beCutOffFromAnEmptyRegister();
        List<Effect> effects = take(new Event.Answered(register(1, 3, B, B), nowMs));
        assertFalse(has(Effect.Propose.class, effects), effects::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aDemotedServerWaitsUntilItsBackupHasEverything() {
        lead(SYNC);
        join(B);
        write();
        take(new Event.Durable(log.last()));
        take(new Event.Demote());
        assertInstanceOf(ClientService.Draining.class, service);
        take(new Event.Drained(log.last()));
        assertEquals(RoleStatus.Role.ACTIVE, server.role());
        assertTrue(has(Effect.Release.class, hear(B, new Message.Held(server.epoch(), log.last()))));
        assertInstanceOf(ClientService.Backup.class, service);
        assertTrue(server.register().inSync().contains(B));
    }

    @Test
    void withAsyncToo() {
        lead(new CommitPolicy.Async(100));
        join(B);
        write();
        take(new Event.Demote());
        take(new Event.Drained(log.last()));
        assertEquals(RoleStatus.Role.ACTIVE, server.role());
        hear(B, new Message.Held(server.epoch(), log.last()));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aDemotionDoesNotWaitForEver() {
        lead(SYNC);
        join(B);
        write();
        take(new Event.Demote());
        take(new Event.Drained(log.last()));
        nowMs += Timeouts.DEFAULT.switchoverLimitMs();
        List<Effect> effects = take(new Event.Tick());
        assertFalse(has(Effect.Release.class, effects));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aPromotionThatIsNotAnsweredCanBeCalledOff() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        take(new Event.Demote());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        take(new Event.Answered(promoted(4, 2), nowMs));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        assertEquals(promoted(5, 3), only(Effect.Propose.class, take(new Event.Promote(false, "test"))).next());
    }

    @Test
    void aPromotionThatIsNearlyDoneIsTakenBackInOrder() {
        knowingToBeInSync();
        take(new Event.Promote(false, "test"));
        take(new Event.Answered(promoted(4, 2), nowMs));
        take(new Event.Demote());
        take(new Event.Durable(log.last()));
        take(new Event.Drained(log.last()));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void theStateSaysWhyTheRegisterDoesNotAnswer() {
        lead(SYNC);
        join(B);
        take(new Event.Disconnected(B));
        nowMs += Timeouts.DEFAULT.graceMs();
        assertTrue(has(Effect.Propose.class, take(new Event.Tick())));
        take(new Event.Unanswered("b was not fenced"));
        nowMs += Timeouts.DEFAULT.answerLimitMs();
        assertEquals("writes wait: the failover register does not answer: b was not fenced", server.roleStatus(nowMs).state());
    }
}
