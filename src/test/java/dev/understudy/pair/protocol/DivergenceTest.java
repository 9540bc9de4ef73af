package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.pair.protocol.Ancestry.Basis;
import dev.understudy.pair.protocol.Ancestry.Branch;
import dev.understudy.pair.protocol.Divergence.Verdict;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A was active in epoch 1. It has ten records, and knows that eight are committed. B has begun epoch 2 after some of them. */
class DivergenceTest extends ParticipantStage {
    private static final Branch FIRST = new Branch(new Epoch(1, A), 0, 1, Basis.PROVEN);

    private ParticipantState returned(boolean wasInSync, InitialRole role) {
        log.add(1, 10);
        Register own = wasInSync ? register(2, 1, A, A, B) : register(3, 1, A, A);
        facts = new PersistentFacts(new Epoch(2, B), register(4, 2, B, B), own.epoch(), own.inSync(), log.at(8), own.epoch(), 1, false, false)
                .withAncestry(new Ancestry(List.of(FIRST), own.inSync(), false));
        return state(role);
    }

    private ParticipantState state(InitialRole role) {
        return new ParticipantState(new Settings(A, new CommitPolicy.Sync(1), timing, false, role), log, facts, nowMs, 0);
    }

    private static List<Branch> promoted(long parent, Basis basis) {
        return List.of(FIRST, new Branch(new Epoch(2, B), parent, 2, basis));
    }

    @ParameterizedTest
    @CsvSource({
        "8,  PROVEN,  true,  PARTNER,  DISCARD",
        "8,  ASSUMED, true,  PARTNER,  DISCARD",
        "10, LOSSY,   false, PARTNER,  DISCARD",
        "8,  LOSSY,   true,  PARTNER,  DISCARD_WRITES",
        "8,  ASSUMED, false, PARTNER,  DISCARD_WRITES",
        "7,  ASSUMED, true,  PARTNER,  DISCARD_WRITES",
        "7,  LOSSY,   false, EXTERNAL, DISCARD_WRITES",
        "7,  PROVEN,  true,  EXTERNAL, KEEP",
        "8,  PROVEN,  false, PARTNER,  KEEP",
        "8,  PROVEN,  false, EXTERNAL, DISCARD"})
    void aTruncationAndAFullCopyAreJudgedAlike(long parent, Basis basis, boolean wasInSync, InitialRole role, Verdict verdict) {
        Divergence divergence = new Divergence(returned(wasInSync, role), promoted(parent, basis));
        assertEquals(verdict, divergence.onCut(parent));
        assertEquals(verdict, divergence.onCopy(1_000));
    }

    @Test
    void aRestoredServerThatWentOnInTheSameEpochIsFoundOutAfterACompaction() {
        assertEquals(Verdict.KEEP, new Divergence(returned(true, InitialRole.PARTNER), List.of(FIRST, new Branch(FIRST.epoch(), 5, 2, Basis.PROVEN)))
                .onCopy(1_000));
    }

    /** With async, only the register's position tells a restored server from one whose power has failed. */
    @Test
    void aCompactionDoesNotEraseWhatTheRegisterProves() {
        log.add(1, 10);
        Register held = register(4, 1, B, A, B).holding(log.at(6));
        Branch first = new Branch(held.epoch(), 0, 1, Basis.LOSSY);
        facts = new PersistentFacts(held.epoch(), held, Epoch.NONE, held.inSync(), log.at(10), held.epoch(), 1, false, false)
                .withAncestry(new Ancestry(List.of(first), held.inSync(), false));
        log.begin(log.at(10));
        Settings settings = new Settings(A, new CommitPolicy.Async(2), timing, false, InitialRole.PARTNER);
        ParticipantState backup = new ParticipantState(settings, log, facts, nowMs, 0);
        assertEquals(Verdict.KEEP, new Divergence(backup, List.of(first, new Branch(held.epoch(), 5, 2, Basis.LOSSY))).onCopy(20));
    }

    @Test
    void aServerThatWasForcedJustAfterAFullCopyMayLackWrites() {
        assertEquals(Verdict.DISCARD_WRITES, new Divergence(returned(true, InitialRole.PARTNER), List.of(new Branch(new Epoch(2, B), 70, 2, Basis.LOSSY)))
                .onCopy(1_000));
    }

    @Test
    void aConversionWhileTheServerWasDownIsNoWriteAndHidesNone() {
        returned(true, InitialRole.PARTNER);
        log.begin(position(7, 11));
        ParticipantState converted = state(InitialRole.PARTNER);
        converted.nextQuestion();
        facts = converted.remembered();
        assertEquals(Verdict.DISCARD, new Divergence(state(InitialRole.PARTNER), promoted(10, Basis.LOSSY)).onCopy(1_000));
        assertEquals(Verdict.KEEP, new Divergence(state(InitialRole.PARTNER), promoted(7, Basis.PROVEN)).onCopy(1_000));
    }

    @Test
    void whatIsLeftOfAFileThatHasLostRecordsMayHaveBeenAcknowledged() {
        returned(false, InitialRole.PARTNER);
        log.cut(7);
        assertEquals(Verdict.DISCARD_WRITES, new Divergence(state(InitialRole.PARTNER), promoted(5, Basis.LOSSY)).onCut(5));
        assertEquals(Verdict.DISCARD, new Divergence(state(InitialRole.PARTNER), promoted(9, Basis.LOSSY)).onCopy(1_000));
    }

    @Test
    void aForkIsNoWrite() {
        returned(false, InitialRole.PARTNER);
        facts = facts.withCommitted(log.last()).withAncestry(new Ancestry(List.of(FIRST, new Branch(new Epoch(2, A), 9, 3, Basis.ASSUMED))));
        assertEquals(Verdict.DISCARD, new Divergence(state(InitialRole.PARTNER), promoted(9, Basis.ASSUMED)).onCut(9));
    }

    @Test
    void aRewrittenFileSharesLessThanItsIndexSays() {
        returned(true, InitialRole.PARTNER);
        assertEquals(10, state(InitialRole.PARTNER).lastShared());
        log.begin(position(7, 11));
        assertEquals(10, state(InitialRole.PARTNER).lastShared());
        facts = facts.withLoss(true);
        assertEquals(0, state(InitialRole.PARTNER).lastShared());
    }

    @Test
    void theOldestBranchesAreForgottenAndAnInterruptedForceIsNot() {
        Ancestry ancestry = Ancestry.NONE;
        for (long parent : LongStream.rangeClosed(0, Ancestry.LIMIT).toArray()) {
            ancestry = ancestry.with(new Branch(FIRST.epoch(), parent, parent, Basis.LOSSY));
        }
        List<Branch> branches = ancestry.with(new Branch(new Epoch(2, A), Ancestry.LIMIT, 0, Basis.PROVEN)).branches();
        assertEquals(1, branches.getFirst().parent());
        assertEquals(new Branch(new Epoch(2, A), Ancestry.LIMIT, 0, Basis.LOSSY), branches.getLast());
    }
}
