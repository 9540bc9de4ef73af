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
