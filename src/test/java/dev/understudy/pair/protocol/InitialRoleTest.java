package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How servers start, what they pass on, how much they send, and who is the best of several. */
class InitialRoleTest extends ParticipantStage {
    private Participant startAs(InitialRole beginning) {
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, beginning), log, facts, nowMs, 0);
        return server;
    }

    @Test
    void aPlainServerBecomesActiveWhileItsWritersWait() {
        log.add(1, 3);
        facts = PersistentFacts.alone(log.last());
        startAs(InitialRole.ACTIVE);
        Effect.Serve serve = only(Effect.Serve.class, take(new Event.Tick()));
        assertEquals(new ClientService.Draining(new Epoch(1, A)), serve.service());
        assertEquals(3, server.released());
        Register next = only(Effect.Propose.class, take(new Event.Answered(Register.NONE, nowMs))).next();
        assertFalse(has(Effect.AppendFork.class, take(new Event.Answered(next, nowMs))));
        assertTrue(has(Effect.AppendFork.class, take(new Event.Drained(log.last()))));
        take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(1, A)), service);
    }

    @Test
    void aRestartContinuesTheOwnReign() {
        log.add(1, 5);
        facts = new PersistentFacts(new Epoch(4, A), register(7, 4, A, A), new Epoch(4, A), new TreeSet<>(), log.at(2), Epoch.NONE, 1, false, false);
        startAs(InitialRole.ACTIVE);
        List<Effect> effects = take(new Event.Durable(log.last()));
        assertEquals(new ClientService.Active(new Epoch(4, A)), service);
        assertEquals(5, only(Effect.Release.class, effects).index());
        assertFalse(has(Effect.AppendFork.class, effects));
    }

    @Test
    void aRestartDoesNotUndoAPromotion() {
        facts = new PersistentFacts(new Epoch(5, B), register(8, 5, B, A, B), new Epoch(4, A), new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        startAs(InitialRole.ACTIVE);
        assertTrue(take(new Event.Tick()).toString().contains("b was promoted in epoch 5/b"));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** Whatever the options say: a script may repeat at each start what was right at the first. */
    @ParameterizedTest
    @EnumSource(InitialRole.class)
    void aBackupStaysOneAfterARestart(InitialRole beginning) {
        facts = new PersistentFacts(new Epoch(5, B), register(8, 5, B, A, B), Epoch.NONE, new TreeSet<>(List.of(A, B)), null, Epoch.NONE, 1, false, false);
        startAs(beginning);
        take(new Event.Tick());
        nowMs += 2 * PromotingRole.ASKING_LIMIT_MS;
        take(new Event.Tick());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        assertInstanceOf(ClientService.Backup.class, service);
    }

    /** A server that was active in epoch 2, with B in sync. */
    private void restart(InitialRole beginning) {
        log.add(1, 5);
        facts = new PersistentFacts(new Epoch(2, A), register(3, 2, A, A, B), new Epoch(2, A), new TreeSet<>(List.of(A, B)), log.last(), Epoch.NONE, 1, false,
                false);
        startAs(beginning);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACTIVE", "STANDALONE", "PARTNER"})
    void whoWasActiveAsksTheOthersWhileItsWritersWait(InitialRole beginning) {
        restart(beginning);
        take(new Event.Tick());
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service);
        assertEquals(new Epoch(2, A), said(Message.Follow.class, take(new Event.Connected(B))).epoch());
        ask(B, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACTIVE", "STANDALONE", "PARTNER"})
    void whoWasActiveServesReadsAndWaitsWhenNobodyAnswers(InitialRole beginning) {
        restart(beginning);
        nowMs += PromotingRole.ASKING_LIMIT_MS - 1;
        take(new Event.Tick());
        assertEquals(new ClientService.Draining(new Epoch(2, A)), service);
        nowMs++;
        take(new Event.Tick());
        nowMs += 3_600_000;
        take(new Event.Tick());
        assertInstanceOf(ClientService.Backup.class, service);
        String state = server.roleStatus(nowMs).state();
        assertTrue(state.contains("takes no writes until b answers") && state.endsWith("understudy promote --force"), state);
        take(new Event.Connected(B));
        ask(B, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACTIVE", "STANDALONE", "PARTNER"})
    void whoWasActiveAndIsToldOfNobodyLooksForTheOthersWhereItFoundOne(InitialRole beginning) {
        restart(InitialRole.FOLLOWER);
        take(new Event.Reached(new TreeSet<>(List.of("tcp:b"))));
        startAs(beginning);
        List<Effect> effects = take(new Event.Tick());
        assertEquals(beginning == InitialRole.STANDALONE, effects.contains(new Effect.Seek(new TreeSet<>(List.of("tcp:b")))), effects::toString);
    }

    @Test
    void whoWasActiveIsABackupWhenTheOtherWasPromotedMeanwhile() {
        restart(InitialRole.ACTIVE);
        take(new Event.Connected(B));
        hear(B, new Message.Superseded(new Epoch(3, B)));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        take(new Event.Tick());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** The server and all that it remembers were put back to an earlier state. */
    @Test
    void whoLacksWhatItHadCommittedStaysABackup() {
        restart(InitialRole.ACTIVE);
        take(new Event.Connected(B));
        List<Effect> effects = hear(B, new Message.Follow(new Epoch(2, A), 1, List.of(position(1, 9)), false, position(1, 8)));
        assertTrue(effects.toString().contains("promote the server that has them"), effects::toString);
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        take(new Event.Tick());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    /** The power failed, and a record is gone that nobody had acknowledged. */
    @Test
    void whoLacksWhatWasNotCommittedGoesOn() {
        restart(InitialRole.ACTIVE);
        take(new Event.Connected(B));
        hear(B, new Message.Follow(new Epoch(2, A), 1, List.of(position(1, 9)), false, log.last()));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACTIVE", "STANDALONE", "PARTNER", "FOLLOWER", "BACKUP"})
    void aDemotionIsRemembered(InitialRole beginning) {
        restart(InitialRole.ACTIVE);
        ask(B, new Epoch(2, A));
        take(new Event.Demote());
        take(new Event.Drained(log.last()));
        nowMs += Timeouts.DEFAULT.switchoverLimitMs();
        take(new Event.Tick());
        assertTrue(facts.demoted());
        startAs(beginning);
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        ask(B, new Epoch(2, A));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        take(new Event.Promote(false, "operator"));
        long request = questionTo(B, take(new Event.Connected(B)));
        hear(B, new Message.Follow(new Epoch(2, A), request, List.of(log.last()), false, null));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
        assertFalse(facts.demoted());
    }

    @Test
    void whoIsToFollowAServerThatItNeverMetWaitsToBeTold() {
        restart(InitialRole.FOLLOWER);
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        take(new Event.Tick());
        assertInstanceOf(ClientService.Backup.class, service);
        ask(B, new Epoch(2, A));
        assertInstanceOf(ClientService.Backup.class, service);
        take(new Event.Appoint("agent"));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void whoMeetsTheServerThatItIsToFollowGoesOnAndRemembersWhereThatIs() {
        restart(InitialRole.FOLLOWER);
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        take(new Event.Reached(new TreeSet<>(List.of("tcp:b"))));
        assertEquals(new TreeSet<>(List.of("tcp:b")), facts.reached());
        assertInstanceOf(ClientService.Backup.class, service, "that one may be about to say that it was promoted");
        ask(B, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    /** The epoch was this server's own, with another in sync: that one might have been promoted since. */
    private void returnTo(Register last) {
        log.add(1, 1);
        facts = new PersistentFacts(last.epoch(), last, last.epoch(), new TreeSet<>(List.of(A, B, C)), null, Epoch.NONE, 1, false, false);
        startAs(InitialRole.FOLLOWER);
        take(new Event.Connected(B));
        take(new Event.Connected(C));
        take(new Event.Reached(new TreeSet<>(List.of("tcp:b"))));
    }

    private void ask(ServerId from, Epoch epoch) {
        hear(from, new Message.Follow(epoch, 1, List.of(log.last()), false, null));
    }

    @Test
    void whoWasActiveGoesOnWhenAllInSyncKnowOfNoLaterReign() {
        returnTo(register(3, 2, A, A, B, C));
        ask(B, new Epoch(2, A));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        take(new Event.Disconnected(B));
        ask(C, new Epoch(2, A));
        assertEquals(RoleStatus.Role.BACKUP, server.role(), "b may have been promoted meanwhile");
        take(new Event.Connected(B));
        ask(B, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void whoWasActiveStaysABackupWhenAnotherWasPromotedSince() {
        returnTo(register(3, 2, A, A, B, C));
        ask(B, new Epoch(2, A));
        ask(C, new Epoch(3, C));
        ask(B, new Epoch(3, C));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void whoWasActiveIsPromotedWhenNobodyInSyncCanHaveBeen() {
        returnTo(register(3, 2, A, A, B));
        take(new Event.Promote(false, "operator"));
        assertEquals(RoleStatus.Role.PROMOTING, server.role(), "it waits for what b says");
        ask(B, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);

        returnTo(register(4, 2, A, A));
        take(new Event.Promote(false, "operator"));
        assertEquals(RoleStatus.Role.PROMOTING, server.role(), "an operator may have forced another");
        ask(C, new Epoch(2, A));
        assertEquals(new ClientService.Active(new Epoch(2, A)), service);
    }

    @Test
    void whoAsksNobodyGoesByWhatItKnowsNotByAnOldAnswer() {
        facts = new PersistentFacts(new Epoch(3, A), register(8, 3, A, A, B), new Epoch(3, A), new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        startAs(InitialRole.BACKUP);
        take(new Event.Connected(B));
        hear(B, new Message.Committed(new Epoch(4, B), 0, true, register(7, 4, B, B)));
        take(new Event.Promote(true, "operator"));
        Register next = only(Effect.Propose.class, take(new Event.Answered(register(8, 3, A, A, B), nowMs))).next();
        assertEquals(register(8, 5, A, A).holding(log.last()), next);
    }

    @Test
    void notMoreIsUnderWayThanTheWindow() {
        lead(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        Position start = log.last();
        hear(B, new Message.Start(server.epoch(), false, start));
        log.add(1, Participant.WINDOW_RECORDS);
        assertEquals(Participant.WINDOW_RECORDS, said(Message.Records.class, take(new Event.Written(log.last()))).entries().size());
        log.add(1, 3);
        assertFalse(take(new Event.Written(log.last())).toString().contains("Records["));
        assertEquals(3, said(Message.Records.class, hear(B, new Message.Held(server.epoch(), log.at(start.index() + 10)))).entries().size());
    }

    @Test
    void aBackupPassesOnWhatIsCommittedToReplicasOnly() {
        log.add(1, 4);
        facts = PersistentFacts.alone(log.at(2));
        startAs(InitialRole.BACKUP);
        take(new Event.Connected(C));
        assertFalse(has(Effect.Send.class, hear(C, new Message.Follow(Epoch.NONE, 1, List.of(log.at(1)), false, null))));
        Message.Common common = said(Message.Common.class, hear(C, new Message.Follow(Epoch.NONE, 1, List.of(log.at(1)), true, null)));
        assertTrue(common.behind());
        assertEquals(1, said(Message.Records.class, hear(C, new Message.Start(Epoch.NONE, true, log.at(1)))).entries().size());
    }

    @Test
    void candidatesAreOrdered() {
        UuidAtom other = UuidAtom.of(0, 2);
        Candidate most = new Candidate(C, LINEAGE, 9, 0);
        Candidate preferred = new Candidate(B, LINEAGE, 7, 5);
        Candidate less = new Candidate(A, LINEAGE, 7, 1);
        Candidate stranger = new Candidate(A, other, 99, 99);
        List<Candidate> all = new ArrayList<>(List.of(stranger, less, preferred, most));
        all.sort(Candidate.order(LINEAGE));
        assertEquals(List.of(most, preferred, less, stranger), all);
    }
}
