package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The rules of docs/failover-protocol.md, one story each. The simulator looks for what nobody thought of; this says what is meant. */
class ParticipantTest extends ParticipantStage {
    @Test
    void aBackupWhoseDiskWasFullFollowsAgainOnceThereIsSpace() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        take(new Event.Lead(B));
        take(new Event.Failed("no space left on device"));
        assertTrue(server.roleStatus(nowMs).isBroken());
        nowMs += 60_000;
        take(new Event.Tick());
        take(new Event.Promote(false, "test"));
        assertEquals(RoleStatus.Role.BACKUP, server.role(), "it would fail again");
        said(Message.Follow.class, take(new Event.Recovered()));
        assertFalse(server.roleStatus(nowMs).isBroken());
    }

    /** Records behind the answer would leave a gap in its log, so it would compare again and again. */
    @Test
    void aBackupThatComparesGetsNoRecordsUntilItAsksForThem() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        Position held = log.last();
        said(Message.Records.class, write());
        said(Message.Common.class, hear(B, new Message.Follow(server.epoch(), 1, List.of(held), false, null)));
        assertFalse(has(Effect.Send.class, write()));
        Message.Records records = said(Message.Records.class, hear(B, new Message.Start(server.epoch(), false, held)));
        assertEquals(held, records.before());
        assertEquals(2, records.entries().size());
        said(Message.Records.class, write());
    }

    @Test
    void aSilentBackupOfAnIdlePairStaysOutOfSyncUntilItAnswers() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        nowMs += timing.answerLimitMs();
        take(new Event.Answered(only(Effect.Propose.class, take(new Event.Tick())).next(), nowMs));
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        hear(B, new Message.Held(server.epoch(), log.last()));
        assertTrue(only(Effect.Propose.class, take(new Event.Tick())).next().inSync().contains(B));
    }

    @Test
    void whoeverStartsIsABackup() {
        facts = new PersistentFacts(new Epoch(4, A), register(7, 4, A, A, B), new Epoch(4, A), new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Tick());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void rule5AServerIsActiveOnlyWhenItsForkIsOnDisk() {
        start(new CommitPolicy.Sync(1));
        assertTrue(has(Effect.ReadRegister.class, take(new Event.Promote(false, "test"))));
        Register next = only(Effect.Propose.class, take(new Event.Answered(register(1, 1, B, A, B), nowMs))).next();
        assertEquals(register(2, 2, A, A).holding(log.last()), next);
        assertTrue(has(Effect.AppendFork.class, take(new Event.Answered(next, nowMs))));
        assertEquals(RoleStatus.Role.PROMOTING, server.role());
        take(new Event.Durable(log.at(0)));
        assertEquals(RoleStatus.Role.PROMOTING, server.role());
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void rule5WhoIsNotInSyncIsNotPromoted() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Promote(false, "test"));
        List<Effect> effects = take(new Event.Answered(register(1, 1, B, B, C), nowMs));
        assertTrue(only(Effect.Say.class, effects).text().contains("it may lack acknowledged writes"), effects.toString());
        assertFalse(has(Effect.Propose.class, effects));
        take(new Event.Promote(true, "a person"));
        assertTrue(has(Effect.Propose.class, take(new Event.Answered(register(1, 1, B, B, C), nowMs))));
    }

    @Test
    void rule5ASuccessorProposesAtOnceAndGivesWayToWhateverHappenedMeanwhile() {
        facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertEquals(register(4, 2, A, A).holding(log.last()), only(Effect.Propose.class, take(new Event.Succeed("test"))).next());
        assertEquals(RoleStatus.Role.PROMOTING, server.role());
        assertFalse(has(Effect.Propose.class, take(new Event.Answered(register(4, 1, B, A, B, C), nowMs))), "still in sync, but not asked for now");
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        Register next = only(Effect.Propose.class, take(new Event.Succeed("again"))).next();
        assertEquals(register(5, 2, A, A).holding(log.last()), next);
        assertTrue(has(Effect.AppendFork.class, take(new Event.Answered(next, nowMs))));
    }

    @Test
    void forceHelpsASuccessorWhoseRegisterIsLost() {
        facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Succeed("test"));
        assertFalse(has(Effect.ReadRegister.class, take(new Event.Answered(Register.NONE, nowMs))));
        take(new Event.Promote(true, "an operator"));
        only(Effect.ReadRegister.class, take(new Event.Answered(Register.NONE, nowMs)));
        assertEquals(1, only(Effect.Propose.class, take(new Event.Answered(Register.NONE, nowMs))).next().version());
    }

    @Test
    void rule5ASuccessorMustBeInSyncAsFarAsItKnows() {
        facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, B, C), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertFalse(has(Effect.Propose.class, take(new Event.Succeed("test"))));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void rule1AWriteIsReleasedWhenEveryServerInSyncHasItOnDisk() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        assertFalse(has(Effect.Release.class, write()));
        assertFalse(has(Effect.Release.class, take(new Event.Durable(log.last()))));
        assertEquals(log.last().index(), only(Effect.Release.class, hear(B, new Message.Held(server.epoch(), log.last()))).index());
    }

    /** All in sync had it on disk, and so did this server; but a copy took the place of its log since, and it is being sent that again. */
    @Test
    void rule1WhatIsSentAgainIsNotOnDiskBecauseItOnceWas() {
        for (boolean hasLost : new boolean[] {false, true}) {
            facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, hasLost);
            start(new CommitPolicy.Sync(1));
            take(new Event.Lead(B));
            hear(B, new Message.Committed(new Epoch(1, B), 0, true, register(4, 1, B, A, B).holding(log.last())));
            assertEquals(hasLost ? 0 : log.last().index(), server.roleStatus(nowMs).durable());
        }
    }

    @Test
    void rule1AsyncIsBoundedByTheMaximumLag() {
        lead(new CommitPolicy.Async(2));
        join(B);
        long begin = log.last().index();
        assertEquals(begin + 1, only(Effect.Release.class, write()).index());
        assertEquals(begin + 2, only(Effect.Release.class, write()).index());
        assertFalse(has(Effect.Release.class, write()));
    }

    /** A process that was stopped finds writes when it wakes up, and perhaps another server was promoted meanwhile. */
    @Test
    void rule1AsyncCountsOnlyWhileTheRegisterConfirmsTheReign() {
        timing = Timeouts.DEFAULT.withLease(3_000);
        lead(new CommitPolicy.Async(10));
        join(B);
        assertTrue(has(Effect.Release.class, write()));
        nowMs += 3_000;
        assertFalse(has(Effect.Release.class, write()));
        assertTrue(has(Effect.Release.class, take(new Event.Answered(server.register(), nowMs))));
    }

    @Test
    void rule1AReportOfAnotherHistoryDoesNotCount() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        write();
        take(new Event.Durable(log.last()));
        assertFalse(has(Effect.Release.class, hear(B, new Message.Held(server.epoch(), position(7, log.last().index())))));
    }

    @Test
    void rule3ASilentBackupIsLeftOutOnlyAfterTheRegisterSaysSo() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        write();
        take(new Event.Durable(log.last()));
        nowMs += Timeouts.DEFAULT.answerLimitMs();
        List<Effect> effects = take(new Event.Tick());
        Register next = only(Effect.Propose.class, effects).next();
        assertEquals(new TreeSet<>(List.of(A)), next.inSync());
        assertFalse(has(Effect.Release.class, effects));
        assertTrue(has(Effect.Release.class, take(new Event.Answered(next, nowMs))));
    }

    @Test
    void rule3ABackupIsNotBlamedForAPauseOfTheActiveServer() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        write();
        nowMs += 2 * timing.answerLimitMs();
        take(new Event.Paused(2 * timing.answerLimitMs()));
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        take(new Event.Disconnected(B));
        nowMs += timing.graceMs();
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        nowMs += timing.answerLimitMs();
        assertEquals(Set.of(A), only(Effect.Propose.class, take(new Event.Tick())).next().inSync());
    }

    @Test
    void rule3StrictKeepsItsBackupAndRefuses() {
        lead(new CommitPolicy.SyncStrict(1));
        assertEquals(new ClientService.Refusing(new Epoch(2, A), "0 of 1 backups in sync, and the commit policy sync-strict requires them", false), service);
        join(B);
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
        take(new Event.Disconnected(B));
        nowMs += 10 * Timeouts.DEFAULT.answerLimitMs();
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        assertEquals(new ClientService.Refusing(new Epoch(2, A), "0 of 1 backups in sync, and the commit policy sync-strict requires them", false), service);
    }

    @Test
    void rule4WhileAProposalIsUnderWayBothValuesCount() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        take(new Event.Connected(C));
        hear(C, new Message.Start(server.epoch(), false, log.last()));
        hear(C, new Message.Held(server.epoch(), log.last()));
        Register next = only(Effect.Propose.class, take(new Event.Tick())).next();
        write();
        take(new Event.Durable(log.last()));
        assertFalse(has(Effect.Release.class, hear(B, new Message.Held(server.epoch(), log.last()))));
        assertTrue(has(Effect.Release.class, hear(C, new Message.Held(server.epoch(), log.last()))));
        assertFalse(has(Effect.Release.class, take(new Event.Answered(next, nowMs))));
    }

    @Test
    void rule4ABackupCountsWhenItHasWhatAnEarlierReignAcknowledged() {
        log.add(1, 5);
        facts = new PersistentFacts(new Epoch(1, B), register(1, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        hear(B, new Message.HandOver(new Epoch(2, A), register(2, 2, A, A, B), log.last()));
        take(new Event.Durable(log.last()));
        assertEquals(RoleStatus.Role.ACTIVE, server.role());
        take(new Event.Connected(C));
        hear(C, new Message.Start(server.epoch(), false, log.at(3)));
        hear(C, new Message.Held(server.epoch(), log.at(3)));
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        hear(C, new Message.Held(server.epoch(), log.last()));
        assertEquals(register(3, 2, A, A, B, C).holding(log.first()), only(Effect.Propose.class, take(new Event.Tick())).next());
    }

    @Test
    void whoAsksToFollowAServerThatIsBeingPromotedIsAnsweredOnceItIsActive() {
        facts = new PersistentFacts(new Epoch(1, B), register(1, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        hear(B, new Message.HandOver(new Epoch(2, A), register(2, 2, A, A, B), log.last()));
        assertFalse(has(Effect.Send.class, hear(B, new Message.Follow(new Epoch(2, A), 7, List.of(log.first()), false, null))));
        assertEquals(new Message.Common(new Epoch(2, A), 7, log.first(), false, facts.ancestry().branches()),
                said(Message.Common.class, take(new Event.Durable(log.last()))));
    }

    @Test
    void replicasThatAreGoneAreForgottenAfterATimeAndWhoCountsIsNot() {
        lead(new CommitPolicy.SyncStrict(1));
        join(B);
        take(new Event.Connected(C));
        hear(C, new Message.Start(server.epoch(), true, log.last()));
        take(new Event.Disconnected(B));
        take(new Event.Disconnected(C));
        assertEquals(2, server.roleStatus(nowMs).followers().size());
        nowMs += 3_600_000;
        take(new Event.Tick());
        assertEquals(List.of(B), server.roleStatus(nowMs).followers().stream().map(FollowerStatus::id).toList());
    }

    @Test
    void rule5AnOldSwitchoverIsNotBelieved() {
        facts = new PersistentFacts(new Epoch(2, A), register(3, 2, A, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertFalse(has(Effect.AppendFork.class, hear(B, new Message.HandOver(new Epoch(2, A), register(2, 2, A, A), log.last()))));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** As on a machine that is busy with something else. */
    @Test
    void aSourceThatIsAlwaysSlowIsFollowedAllTheSame() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        List<Effect> effects = take(new Event.Lead(B));
        long delayMs = 3 * timing.retryMs();
        TreeMap<Long, Message.Follow> questions = new TreeMap<>();
        while (nowMs < 20 * delayMs) {
            if (effects.stream().anyMatch(effect -> effect instanceof Effect.Send(ServerId to, Message.Start start))) {
                return;
            }
            if (effects.stream().anyMatch(effect -> effect instanceof Effect.Send(ServerId to, Message.Follow question))) {
                questions.put(nowMs + delayMs, said(Message.Follow.class, effects));
            }
            nowMs += 50;
            Message.Follow due = questions.remove(nowMs);
            effects = due == null ? take(new Event.Tick())
                    : hear(B, new Message.Common(new Epoch(1, B), due.question(), due.probes().getLast(), false, List.of()));
        }
        throw new AssertionError("asks for ever");
    }

    /** As a record of many megabytes over a slow link. */
    @Test
    void aRecordThatTakesLongIsWaitedFor() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        said(Message.Start.class, hear(B, new Message.Common(server.epoch(), question.question(), log.last(), false, List.of())));
        int reports = 0;
        for (long end = nowMs + 5 * timing.answerLimitMs(); nowMs < end; nowMs += 50) {
            for (Effect effect : take(nowMs % 100 == 0 ? new Event.Arriving(B) : new Event.Tick())) {
                assertFalse(effect instanceof Effect.Send(ServerId to, Message.Follow again), "asks again");
                reports += effect instanceof Effect.Send(ServerId to, Message.Held held) ? 1 : 0;
            }
        }
        assertTrue(reports > 5, "the source hears nothing meanwhile");
        nowMs += timing.answerLimitMs();
        said(Message.Follow.class, take(new Event.Tick()));
    }

    @Test
    void rule6ALaterReignDeposesAndIsRemembered() {
        lead(new CommitPolicy.Sync(1));
        hear(B, new Message.Superseded(new Epoch(3, B)));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        assertEquals(new Epoch(3, B), facts.seen());
        assertTrue(service instanceof ClientService.Backup, service.toString());
    }

    @Test
    void rule6AnEarlierReignIsRefusedAndToldWhy() {
        lead(new CommitPolicy.Sync(1));
        Message.Superseded answer = said(Message.Superseded.class, hear(B, new Message.Held(new Epoch(1, B), log.last())));
        assertEquals(new Epoch(2, A), answer.epoch());
    }

    @Test
    void rule7TheSurplusIsPutAside() {
        log.add(1, 200);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        int common = 137;
        List<Effect> effects = List.of();
        while (!has(Effect.Cut.class, effects)) {
            Position known = question.probes().stream().filter(probe -> probe.index() <= common).reduce((one, other) -> other).orElseThrow();
            effects = hear(B, new Message.Common(new Epoch(2, B), question.question(), known, false, List.of()));
            if (!has(Effect.Cut.class, effects)) {
                question = said(Message.Follow.class, effects);
            }
        }
        assertEquals(log.at(common), only(Effect.Cut.class, effects).end());
        log.cut(common);
        question = said(Message.Follow.class, take(new Event.Cut(log.last())));
        effects = hear(B, new Message.Common(new Epoch(2, B), question.question(), log.last(), false, List.of()));
        assertEquals(log.last(), said(Message.Start.class, effects).from());
    }

    @Test
    void rule7WhatWasCutDoesNotCountAsOnDisk() {
        log.add(1, 3);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        Position before = log.last();
        hear(B, new Message.Common(new Epoch(2, B), question.question(), log.at(1), false, List.of()));
        log.cut(1);
        question = said(Message.Follow.class, take(new Event.Cut(log.last())));
        hear(B, new Message.Common(new Epoch(2, B), question.question(), log.last(), false, List.of()));
        hear(B, new Message.Records(new Epoch(2, B), log.last(), List.of(new Record(position(2, 2)), new Record(position(2, 3))), 0));
        Message.Held held = said(Message.Held.class, take(new Event.Durable(before)));
        assertTrue(held.upTo().index() <= 1, held.toString());
        assertEquals(log.last(), said(Message.Held.class, take(new Event.Durable(log.last()))).upTo());
    }

    @Test
    void aFollowerReportsWhatIsOnDiskBeforeItShowsWhatIsCommitted() {
        log.add(1, 1);
        facts = new PersistentFacts(new Epoch(2, B), register(1, 2, B, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        hear(B, new Message.Common(new Epoch(2, B), question.question(), log.last(), false, List.of()));
        hear(B, new Message.Records(new Epoch(2, B), log.last(), List.of(new Record(position(2, 2))), 2));
        List<Effect> effects = take(new Event.Durable(log.last()));
        int reported = effects.indexOf(new Effect.Send(B, said(Message.Held.class, effects)));
        assertTrue(reported < effects.indexOf(only(Effect.Release.class, effects)), effects.toString());
    }

    @Test
    void rule7AnotherLineageIsLeftAlone() {
        log.add(1, 3);
        facts = new PersistentFacts(new Epoch(2, B), register(1, 2, B, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        hear(B, new Message.Common(new Epoch(2, B), question.question(), null, false, List.of()));
        Position foreign = new Position(UuidAtom.of(0, 99), 8, UuidAtom.of(5, 8));
        List<Effect> effects = hear(B, new Message.Contents(new Epoch(2, B), foreign, "contents"));
        assertFalse(has(Effect.Install.class, effects));
        assertTrue(service.toString().contains("lineage"), service.toString());
    }

    @Test
    void rule8AnErrorLeavesABrokenBackup() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        take(new Event.Lead(B));
        take(new Event.Failed("no space left on device"));
        assertEquals(new ClientService.Backup("broken: no space left on device"), service);
        assertFalse(has(Effect.ReadRegister.class, take(new Event.Promote(false, "test"))));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aSwitchoverDrainsAndHandsOver() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        write();
        take(new Event.Durable(log.last()));
        take(new Event.SwitchOver(B));
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service);
        assertFalse(has(Effect.Propose.class, hear(B, new Message.Held(server.epoch(), log.last()))));
        Register next = only(Effect.Propose.class, take(new Event.Drained(log.last()))).next();
        assertEquals(register(4, 3, B, A, B).holding(log.last()), next);
        List<Effect> effects = take(new Event.Answered(next, nowMs));
        assertEquals(next, said(Message.HandOver.class, effects).register());
        assertEquals(log.last(), said(Message.Start.class, effects).from(), "follows at once");
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        nowMs += Timeouts.DEFAULT.retryMs();
        List<Effect> again = take(new Event.Tick());
        assertEquals(next, said(Message.HandOver.class, again).register());
        assertEquals(log.last(), said(Message.Follow.class, again).probes().getLast(), "compares after all");
    }

    @Test
    void whoIsCutOffWhileHandingOverSendsItsClientsAwayAndStillHandsOver() {
        timing = Timeouts.DEFAULT.withLease(3_000);
        lead(new CommitPolicy.Sync(1));
        join(B);
        take(new Event.SwitchOver(B));
        Register next = only(Effect.Propose.class, take(new Event.Drained(log.last()))).next();
        nowMs += timing.leaseMs();
        take(new Event.Tick());
        assertTrue(service instanceof ClientService.Refusing refusing && refusing.mayBeDeposed(), service.toString());
        assertEquals(RoleStatus.Condition.WAITING, server.roleStatus(nowMs).condition(), "the switchover is still open");
        take(new Event.Answered(server.register(), nowMs));
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service, "no write may come, since the proposal may be accepted");
        assertEquals(next, said(Message.HandOver.class, take(new Event.Answered(next, nowMs))).register());
    }

    @Test
    void whoIsCutOffWhileBeingPromotedSendsItsClientsAway() {
        timing = Timeouts.DEFAULT.withLease(3_000);
        for (Event asked : List.of(new Event.Succeed("test"), new Event.Promote(true, "test"))) {
            facts = new PersistentFacts(new Epoch(1, B), register(3, 1, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
            start(new CommitPolicy.Sync(1));
            take(asked);
            nowMs += timing.leaseMs() - timing.retryMs();
            take(new Event.Tick());
            assertEquals(new ClientService.Backup("being promoted", false), service, asked.toString());
            nowMs += timing.retryMs();
            take(new Event.Tick());
            assertEquals(new ClientService.Backup("being promoted", true), service, asked.toString());
        }
    }

    @Test
    void aSwitchoverWaitsForABackupThatBeginsAnewOverAnotherConnection() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        take(new Event.Disconnected(B));
        take(new Event.SwitchOver(B));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service, "there is nobody to hand over to");
        take(new Event.Connected(B));
        take(new Event.SwitchOver(B));
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service);
        assertFalse(has(Effect.Propose.class, take(new Event.Drained(log.last()))));
        assertEquals(B, only(Effect.Propose.class, hear(B, new Message.Start(server.epoch(), false, log.last()))).next().epoch().active());
    }

    @Test
    void aSwitchoverIsCalledOffInTime() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        write();
        take(new Event.SwitchOver(B));
        nowMs += Timeouts.DEFAULT.switchoverLimitMs();
        take(new Event.Tick());
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }
}
