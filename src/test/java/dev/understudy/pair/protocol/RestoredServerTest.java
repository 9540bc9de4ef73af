package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Rare sequences of restores and compactions that the simulator has found. */
class RestoredServerTest extends ParticipantStage {
    private static final Epoch EPOCH = new Epoch(2, B);

    private Message.Follow restartAsBackup(Register register, long committed) {
        facts = new PersistentFacts(EPOCH, register, Epoch.NONE, new TreeSet<>(), log.at(committed), EPOCH, 1, false, false);
        start(new CommitPolicy.Sync(1));
        take(new Event.Connected(B));
        return said(Message.Follow.class, take(new Event.Lead(B)));
    }

    @Test
    void aBackupThatIsBehindTellsARestoredServerWhatItHeld() {
        log.add(1, 5);
        assertEquals(position(1, 8), restartAsBackup(register(4, 2, B, B).holding(position(1, 8)), 5).told());
    }

    @Test
    void aBackupKeepsWhatARestoredServerHadCommittedWhateverThatSaysLater() {
        log.add(1, 9);
        Message.Follow question = restartAsBackup(register(4, 2, B, A, B).holding(log.at(7)), 3);
        hear(B, new Message.Committed(EPOCH, 5, true, register(5, 2, B, B, C).holding(log.at(5))));
        assertFalse(has(Effect.Cut.class, hear(B, new Message.Common(EPOCH, question.question(), log.at(5), false, List.of()))));
        assertTrue(server.roleStatus(nowMs).isBroken());
    }

    @Test
    void aFullCopyBringsItsAncestrySoThatAnotherMayFollowAtOnce() {
        log.add(1, 5);
        List<Ancestry.Branch> branches = List.of(new Ancestry.Branch(EPOCH, 7, 1, Ancestry.Basis.PROVEN));
        hear(B, new Message.Common(EPOCH, restartAsBackup(register(4, 2, B, B), 5).question(), null, false, branches));
        assertTrue(has(Effect.Install.class, hear(B, new Message.Contents(EPOCH, position(1, 9), "contents"))));
        log.begin(position(1, 9));
        take(new Event.Installed(log.last()));
        assertEquals(branches, facts.ancestry().branches());
    }

    @Test
    void aReplicaThatWasToldAnOutdatedAncestryIsToldToAskAgain() {
        log.add(1, 5);
        Message.Follow question = restartAsBackup(register(4, 2, B, B), 5);
        take(new Event.Connected(C));
        said(Message.Common.class, hear(C, new Message.Follow(EPOCH, 1, List.of(log.last()), true, null)));
        List<Ancestry.Branch> branches = List.of(new Ancestry.Branch(EPOCH, 5, 1, Ancestry.Basis.PROVEN));
        assertTrue(hear(B, new Message.Common(EPOCH, question.question(), log.last(), false, branches))
                .contains(new Effect.Send(C, new Message.AskAgain(EPOCH))));
    }

    @Test
    void aTruncationThatIsRepeatedAfterACrashStillReportsItsLostWrites() {
        log.add(1, 9);
        List<Ancestry.Branch> branches = List.of(new Ancestry.Branch(new Epoch(3, B), 5, 1, Ancestry.Basis.ASSUMED));
        restartAsBackup(register(4, 2, B, A, B), 9);
        facts = facts.withSeen(new Epoch(3, B)).withAncestry(new Ancestry(List.of(), new TreeSet<>(List.of(A, B)), false));
        for (int attempt = 0; attempt < 2; attempt++) {
            start(new CommitPolicy.Sync(1));
            take(new Event.Connected(B));
            long question = said(Message.Follow.class, take(new Event.Lead(B))).question();
            assertTrue(only(Effect.Cut.class, hear(B, new Message.Common(server.epoch(), question, log.at(5), false, branches))).losesWrites());
        }
    }

    @Test
    void aRestoredServerNeverRemembersItsLaterEpochWithoutItsLoss() {
        server = new Participant(new Settings(A, new CommitPolicy.Sync(1), timing, false, InitialRole.FOLLOWER), log, facts, nowMs, 0);
        PersistentFacts saved = only(Effect.SaveFacts.class, hear(B, new Message.Superseded(new Epoch(5, A)))).facts();
        assertEquals(new Epoch(5, A), saved.seen());
        assertTrue(saved.hasLost());
    }

    @Test
    void aBackupThatAsksForWhatWasJustCompactedIsToldToAskAgain() {
        lead(new CommitPolicy.Sync(1));
        join(B);
        Position held = log.last();
        write();
        log.begin(log.last());
        said(Message.AskAgain.class, hear(B, new Message.Start(server.epoch(), false, held)));
    }

    /** The register could not say what such a backup holds, and so would not reveal that it was restored. */
    @Test
    void withAsyncABackupDoesNotComeIntoSyncOnReportsFromBeforeACompaction() {
        lead(new CommitPolicy.Async(100));
        take(new Event.Connected(B));
        hear(B, new Message.Start(server.epoch(), false, log.last()));
        write();
        take(new Event.Durable(log.last()));
        log.begin(log.last());
        assertFalse(has(Effect.Propose.class, take(new Event.Tick())));
        hear(B, new Message.Held(server.epoch(), log.last()));
        assertTrue(has(Effect.Propose.class, take(new Event.Tick())));
    }
}
