package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Servers that kept their names and lost what they had: an empty disk, or an older copy. */
class LostCopyTest extends ParticipantStage {
    private static final Epoch EPOCH = new Epoch(2, B);

    private void assertNotPromoted(Register current, String why) {
        take(new Event.Promote(false, "operator"));
        List<Effect> effects = take(new Event.Answered(current, nowMs));
        if (has(Effect.ReadRegister.class, effects)) {
            // It had proposed something because of an earlier value, and was refused.
            effects = take(new Event.Answered(current, nowMs));
        }
        String said = effects.toString();
        assertTrue(only(Effect.Say.class, effects).text().contains(why), said);
        assertFalse(has(Effect.Propose.class, effects), said);
        take(new Event.Promote(true, "operator"));
        assertTrue(has(Effect.Propose.class, take(new Event.Answered(current, nowMs))), "force is of no use");
    }

    /** Begins to follow B, whose log is the same up to a position. */
    private List<Effect> follow(Position common) {
        take(new Event.Connected(B));
        Message.Follow question = said(Message.Follow.class, take(new Event.Lead(B)));
        return hear(B, new Message.Common(EPOCH, question.question(), common, false, List.of()));
    }

    @Test
    void whoHasLessThanItRemembersIsNotPromotedWithoutForce() {
        log.add(1, 9);
        Position had = log.last();
        log.cut(5);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B), Epoch.NONE, new TreeSet<>(), had, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertTrue(take(new Event.Tick()).toString().contains("an older copy or a different database"));
        assertTrue(facts.hasLost());
        assertNotPromoted(register(4, 2, B, A, B), "this server has lost records");
    }

    @Test
    void whoRemembersNothingOfTheReignInWhichItWasInSyncIsNotPromotedWithoutForce() {
        start(new CommitPolicy.Sync(1));
        assertNotPromoted(register(4, 2, B, A, B), "this server has lost records");
        assertTrue(facts.hasLost());
    }

    @Test
    void whoLacksWhatTheRegisterSaysThatAllInSyncHaveIsNotPromotedWithoutForce() {
        log.add(1, 9);
        Register present = register(4, 2, B, A, B).holding(log.last());
        log.cut(5);
        facts = new PersistentFacts(EPOCH, register(3, 2, B, A, B), Epoch.NONE, new TreeSet<>(), log.last(), Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertNotPromoted(present, "this server has lost records");
    }

    @Test
    void whoLackedWhatTheRegisterSaysThatAllInSyncHaveIsNotPromotedBeforeItHasCaughtUp() {
        log.add(1, 9);
        Register present = register(4, 2, B, A, B).holding(log.at(7));
        List<Record> rest = log.read(5, 9);
        log.cut(5);
        facts = new PersistentFacts(EPOCH, register(3, 2, B, B), Epoch.NONE, new TreeSet<>(), log.last(), Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        follow(log.last());
        hear(B, new Message.Committed(EPOCH, 9, true, present));
        hear(B, new Message.Records(EPOCH, log.last(), rest.subList(0, 3), 9));
        take(new Event.Durable(log.last()));
        assertEquals(8, log.last().index());
        take(new Event.Disconnected(B));
        assertNotPromoted(present, "this server has lost records");
    }

    @Test
    void whoRemembersToHaveHadMoreThanThereIsIsNotPromotedWithoutForce() {
        log.add(1, 9);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B).holding(log.at(7)), Epoch.NONE, new TreeSet<>(), log.at(5), Epoch.NONE, 1, false, false);
        log.cut(5);
        start(new CommitPolicy.Sync(1));
        take(new Event.Tick());
        assertTrue(facts.hasLost());
    }

    @Test
    void whoLacksWhatItHadWhenItWasHandedOverToIsNotPromotedWithoutForce() {
        log.add(1, 9);
        Position end = log.last();
        log.cut(5);
        facts = new PersistentFacts(new Epoch(1, B), register(2, 1, B, A, B), Epoch.NONE, new TreeSet<>(), log.last(), Epoch.NONE, 1, false, false);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, InitialRole.BACKUP), log, facts, nowMs, 0);
        take(new Event.Connected(B));
        hear(B, new Message.HandOver(new Epoch(2, A), register(3, 2, A, A, B).holding(end), end));
        assertNotPromoted(server.register(), "this server has lost records");
    }

    @Test
    void whoIsPromotedRightAfterItsStartHasWhatTheRegisterSaysThatAllInSyncHave() {
        log.add(1, 9);
        Register present = register(4, 2, B, A, B).holding(log.at(7));
        facts = new PersistentFacts(EPOCH, register(3, 2, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Answered(present, nowMs));
        assertEquals(log.at(7), only(Effect.Propose.class, take(new Event.Promote(false, "operator"))).next().held());
    }

    @Test
    void whoIsPromotedRightAfterItsStartHasWhatItRemembers() {
        log.add(1, 9);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B), Epoch.NONE, new TreeSet<>(), log.at(7), Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertEquals(log.at(7), only(Effect.Propose.class, take(new Event.Promote(false, "operator"))).next().held());
    }

    @Test
    void whomTheRegisterCallsActiveSaysOnceThatItHasNotWhatItHadThen() {
        log.add(1, 9);
        Register present = register(4, 2, A, A).holding(log.last());
        log.cut(5);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, InitialRole.REGISTERED), log, facts, nowMs, 0);
        assertTrue(only(Effect.Say.class, take(new Event.Answered(present, nowMs))).text().contains("this server has lost records"));
        assertTrue(service.toString().contains("broken: not active again"), service::toString);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        assertEquals(List.of(), take(new Event.Answered(present, nowMs)));
        take(new Event.Promote(true, "operator"));
        assertTrue(has(Effect.Propose.class, take(new Event.Answered(present, nowMs))), "force is of no use");
    }

    @Test
    void whoHasCaughtUpMayBePromotedAgain() {
        log.add(1, 5);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, true);
        start(new CommitPolicy.Sync(1));
        follow(log.last());
        Position end = position(1, 6);
        hear(B, new Message.Committed(EPOCH, 6, true, register(4, 2, B, A, B)));
        take(new Event.Durable(log.last()));
        assertTrue(facts.hasLost());
        hear(B, new Message.Records(EPOCH, log.last(), List.of(new Record(end)), 6));
        take(new Event.Durable(end));
        assertFalse(facts.hasLost());
        assertTrue(has(Effect.Propose.class, take(new Event.Promote(false, "operator"))));
    }

    @Test
    void whoHasWhatTheActiveServerKnowsToBeCommittedAfterItsOwnRestartHasNotCaughtUpYet() {
        log.add(1, 5);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B), Epoch.NONE, new TreeSet<>(), null, Epoch.NONE, 1, false, true);
        start(new CommitPolicy.Sync(1));
        follow(log.last());
        hear(B, new Message.Committed(EPOCH, 5, false, register(4, 2, B, A, B)));
        take(new Event.Durable(log.last()));
        assertTrue(facts.hasLost(), "more may have been acknowledged");
        hear(B, new Message.Committed(EPOCH, 5, true, register(4, 2, B, A, B)));
        assertFalse(facts.hasLost());
    }

    @Test
    void anActiveServerThatHasStartedAgainIsNotSureWhatItHadCommitted() {
        log.add(1, 9);
        facts = new PersistentFacts(new Epoch(1, A), register(2, 1, A, A, B), new Epoch(1, A), new TreeSet<>(), log.at(3), Epoch.NONE, 1, false, false);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, InitialRole.ACTIVE), log, facts, nowMs, 0);
        take(new Event.Tick());
        take(new Event.Durable(log.last()));
        take(new Event.Connected(B));
        assertEquals(new Message.Committed(server.epoch(), 3, false, server.register()),
                said(Message.Committed.class, hear(B, new Message.Follow(server.epoch(), 1, List.of(log.last()), false, null))));
        hear(B, new Message.Start(server.epoch(), false, log.last()));
        assertEquals(new Message.Committed(server.epoch(), 9, true, server.register()),
                said(Message.Committed.class, hear(B, new Message.Held(server.epoch(), log.last()))));
    }

    @Test
    void anAnswerToWhatWasAskedBeforeTheDiskWasPutBackDoesNotCount() {
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        long early = said(Message.Follow.class, take(new Event.Lead(B))).question();
        log.add(1, 9);
        facts = PersistentFacts.NONE;
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        long late = said(Message.Follow.class, take(new Event.Lead(B))).question();
        assertNotEquals(early, late);
    }

    /** A server whose file was replaced by an older copy, and which was active in the latest epoch. */
    private void startWithAnOlderFile(InitialRole beginning, ServerId... inSync) {
        log.add(1, 9);
        Position had = log.last();
        log.cut(5);
        facts = new PersistentFacts(new Epoch(4, A), register(7, 4, A, inSync), new Epoch(4, A), new TreeSet<>(), had, Epoch.NONE, 1, false, false);
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), Timeouts.DEFAULT, false, beginning), log, facts, nowMs, 0);
    }

    @Test
    void anOlderFileIsWhatAServerServesThatStandsAlone() {
        startWithAnOlderFile(InitialRole.STANDALONE, A);
        take(new Event.Tick());
        Register next = only(Effect.Propose.class, take(new Event.Answered(register(7, 4, A, A), nowMs))).next();
        assertEquals(new Epoch(5, A), next.epoch(), "who has more puts it aside when it returns");
    }

    @Test
    void anOlderFileIsNotServedWhileAnotherServerIsInSync() {
        startWithAnOlderFile(InitialRole.STANDALONE, A, B);
        assertTrue(take(new Event.Tick()).toString().contains("stays a backup although it is configured as active"));
    }

    @Test
    void anActiveServerWithAnOlderFileStaysABackup() {
        startWithAnOlderFile(InitialRole.ACTIVE, A);
        assertTrue(take(new Event.Tick()).toString().contains("stays a backup although it is configured as active"));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aBackupThatComesBackWithLessIsLeftOutAtOnceHoweverStrict() {
        lead(new CommitPolicy.SyncStrict(1));
        join(B);
        log.add(1, 3);
        take(new Event.Written(log.last()));
        take(new Event.Durable(log.last()));
        hear(B, new Message.Held(server.epoch(), log.last()));
        take(new Event.Disconnected(B));
        take(new Event.Connected(B));
        hear(B, new Message.Start(server.epoch(), false, log.at(1)));
        Register next = only(Effect.Propose.class, take(new Event.Tick())).next();
        assertEquals(new TreeSet<>(List.of(A)), next.inSync());
        take(new Event.Answered(next, nowMs));
        assertFalse(has(Effect.Release.class, write()));
        assertFalse(has(Effect.Release.class, take(new Event.Durable(log.last()))), "nothing is acknowledged without a backup");
        hear(B, new Message.Held(server.epoch(), log.last()));
        Register again = only(Effect.Propose.class, take(new Event.Tick())).next();
        assertEquals(new TreeSet<>(List.of(A, B)), again.inSync());
        assertEquals(log.last().index(), only(Effect.Release.class, take(new Event.Answered(again, nowMs))).index());
    }

    /** It was converted while it was down. What it had on disk before was not committed, as another backup was missing. */
    @Test
    void whatABackupHadCountsNoMoreOnceItAsksForACopy() {
        lead(new CommitPolicy.SyncStrict(1));
        join(B);
        join(C);
        take(new Event.Disconnected(C));
        nowMs += Timeouts.DEFAULT.graceMs();
        write();
        take(new Event.Durable(log.last()));
        hear(B, new Message.Held(server.epoch(), log.last()));
        Register withoutC = only(Effect.Propose.class, take(new Event.Tick())).next();
        assertEquals(new TreeSet<>(List.of(A, B)), withoutC.inSync());
        take(new Event.Disconnected(B));
        take(new Event.Connected(B));
        assertTrue(has(Effect.SendCopy.class, hear(B, new Message.Copy(server.epoch(), false))));
        assertFalse(has(Effect.Release.class, take(new Event.Answered(withoutC, nowMs))), "only this server has the last write");
        hear(B, new Message.Start(server.epoch(), false, log.at(log.last().index() - 1)));
        assertEquals(log.last().index(), only(Effect.Release.class, hear(B, new Message.Held(server.epoch(), log.last()))).index());
    }

    @Test
    void theRegisterSaysHowFarABackupHadComeThatIsGoneAndStaysInSync() {
        lead(new CommitPolicy.SyncStrict(1));
        join(B);
        write();
        take(new Event.Durable(log.last()));
        hear(B, new Message.Held(server.epoch(), log.last()));
        take(new Event.Disconnected(B));
        nowMs += Timeouts.DEFAULT.graceMs();
        Register next = only(Effect.Propose.class, take(new Event.Tick())).next();
        assertEquals(new TreeSet<>(List.of(A, B)), next.inSync());
        assertEquals(log.last(), next.held());
    }

    /** An upgrade: nothing was written while the backup was down, and the conversion of its file is a record that no other server has. */
    @Test
    void aConversionWhileABackupWasDownIsNothingThatItsActiveServerHasLost() {
        log.add(1, 5);
        facts = new PersistentFacts(EPOCH, register(4, 2, B, A, B), Epoch.NONE, new TreeSet<>(), log.last(), EPOCH, 1, false, false);
        log.begin(position(2, 6));
        start(new CommitPolicy.Sync(1));
        take(new Event.Durable(log.last()));
        assertTrue(has(Effect.Send.class, follow(null)), "it asks for a copy");
        assertTrue(has(Effect.Install.class, hear(B, new Message.Contents(EPOCH, position(1, 5), "contents"))), service::toString);
    }

    /** An active server that has just started does not know yet how much it had committed. */
    @Test
    void whoTookACopyOfLessThanItHadIsNotPromotedBeforeItHasCaughtUp() {
        log.add(1, 9);
        Register inSync = register(4, 2, B, A, B);
        facts = new PersistentFacts(EPOCH, inSync, Epoch.NONE, new TreeSet<>(), log.last(), EPOCH, 1, false, false);
        log.begin(position(2, 10));
        start(new CommitPolicy.Sync(1));
        follow(null);
        hear(B, new Message.Contents(EPOCH, position(1, 7), "contents"));
        log.begin(position(1, 7));
        take(new Event.Installed(log.last()));
        assertNotPromoted(inSync, "this server has lost records");
    }

    @Test
    void aBackupKeepsWhatItsActiveServerHasLostOfItsOwnReign() {
        log.add(1, 9);
        Register register = register(4, 2, B, A, B).holding(log.at(7));
        facts = new PersistentFacts(EPOCH, register, Epoch.NONE, new TreeSet<>(), log.last(), Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        List<Effect> effects = follow(log.at(5));
        assertFalse(has(Effect.Cut.class, effects), effects::toString);
        assertTrue(service.toString().contains("broken: b lacks committed writes that this server has"), service::toString);
        take(new Event.Rejoin(true));
        effects = hear(B, new Message.Contents(EPOCH, log.at(5), "contents"));
        assertTrue(has(Effect.Install.class, effects), "a person has said so");
    }

    @Test
    void aServerThatLacksANotedPositionIsNotPromotedWithoutForce() {
        timing = timing.withNotes(true);
        log.add(1, 9);
        Register noted = register(4, 2, B, A, B).holding(log.last());
        log.cut(5);
        facts = new PersistentFacts(EPOCH, noted.holding(log.last()), Epoch.NONE, new TreeSet<>(), log.last(), Epoch.NONE, 1, false, false);
        start(new CommitPolicy.Sync(1));
        assertNotPromoted(noted, "this server has lost records");
    }

    @Test
    void periodicNotesKeepTheVersion() {
        timing = timing.withNotes(true);
        lead(new CommitPolicy.Sync(1));
        Register promoted = server.register();
        write();
        take(new Event.Durable(log.last()));
        nowMs += timing.heldKnownMs();
        Register note = only(Effect.Propose.class, take(new Event.Tick())).next();
        assertEquals(promoted.holding(log.last()), note);
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        take(new Event.Answered(note, nowMs));
        assertEquals(note, facts.register());
        nowMs += timing.heldKnownMs();
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
    }
}
