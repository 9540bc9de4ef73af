package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.pair.vote.Succession.Step;
import dev.understudy.pair.vote.SuccessionView.Active;
import dev.understudy.pair.vote.SuccessionView.State;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Servers a and b with a witness w: when b is promoted, and when not. */
class SuccessionTest {
    private static final UuidAtom LINEAGE = UuidAtom.of(1, 1);
    private static final long PAUSE_MS = 10_000;
    private static final Electorate ELECTORATE = Electorate.of("b",
            List.of(new Voter("a", "h", 1), new Voter("b", "h", 2), new Voter("w", "h", 3)), List.of());

    private final Succession succession = new Succession(ELECTORATE, PAUSE_MS);
    private long nowMs = 1_000_000;
    private Register register = register("a", "a", "b");
    private Set<String> missing = Set.of("b", "w");

    private static Register register(String active, String... inSync) {
        TreeSet<ServerId> servers = new TreeSet<>();
        for (String server : inSync) {
            servers.add(new ServerId(server));
        }
        return new Register(1, new Epoch(1, new ServerId(active)), servers, null);
    }

    private static Candidate candidate(String name, long durable) {
        return new Candidate(new ServerId(name), LINEAGE, durable, 0);
    }

    private SuccessionView sight(State state, Active active, Candidate... others) {
        return new SuccessionView(candidate("b", 100), state, register, active, missing, List.of(others), false);
    }

    /** Time passes with nothing else to be seen. */
    private List<Step> pass(long ms, SuccessionView sight) {
        List<Step> steps = new ArrayList<>();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 50) {
            steps.addAll(succession.look(sight, nowMs));
        }
        return steps;
    }

    private void settle() {
        assertEquals(List.of(), pass(PAUSE_MS + 1_000, sight(State.READY, Active.PRESENT)));
    }

    @Test
    void whenTheActiveServerEndsTheBackupIsPromotedAtOnce() {
        settle();
        assertEquals(List.of(new Step.Promote("a is down, as a majority of 3 voters confirms")), succession.look(sight(State.READY, Active.GONE), nowMs));
    }

    private void change(long epoch) {
        register = new Register(epoch, new Epoch(epoch, new ServerId("a")), register.inSync(), null);
        assertEquals(List.of(), pass(100, sight(State.READY, Active.PRESENT)));
    }

    @Test
    void anActiveServerThatFallsSilentSoonIsReplacedAllTheSame() {
        settle();
        change(2);
        assertInstanceOf(Step.Promote.class, pass(100, sight(State.READY, Active.SILENT)).getFirst());
    }

    @Test
    void afterTwoChangesASilentServerIsLeftSomeTime() {
        settle();
        change(2);
        change(3);
        List<Step> early = pass(PAUSE_MS - 1_000, sight(State.READY, Active.SILENT));
        assertEquals(1, early.size());
        assertInstanceOf(Step.Say.class, early.getFirst());
        assertInstanceOf(Step.Promote.class, pass(1_500, sight(State.READY, Active.SILENT)).getFirst());
    }

    @Test
    void afterTwoChangesOneThatHasEndedIsReplacedAtOnce() {
        settle();
        change(2);
        change(3);
        assertEquals(1, pass(500, sight(State.READY, Active.GONE)).size());
    }

    @Test
    void oneWhoSeesItIsEnoughToKeepIt() {
        settle();
        missing = Set.of("b");
        assertEquals(List.of(), pass(20_000, sight(State.READY, Active.SILENT)));
        missing = Set.of("b", "replica");
        assertEquals(List.of(), pass(20_000, sight(State.READY, Active.SILENT)), "only voters count");
        missing = Set.of("b", "w");
        assertInstanceOf(Step.Promote.class, succession.look(sight(State.READY, Active.SILENT), nowMs).getFirst());
    }

    @Test
    void aBackupThatReachesItAfterAllDoesNotTakeItsPlace() {
        settle();
        missing = Set.of("w", "a");
        assertEquals(List.of(), pass(5_000, sight(State.READY, Active.SILENT)));
    }

    @Test
    void aPromotionThatWasRefusedIsAskedForAgainAtOnceWhenTheRegisterHasChanged() {
        settle();
        assertEquals(1, pass(100, sight(State.READY, Active.GONE)).size());
        assertEquals(List.of(), pass(1_000, sight(State.READY, Active.GONE)), "it may be under way");
        register = new Register(2, register.epoch(), register.inSync(), null);
        assertEquals(1, pass(100, sight(State.READY, Active.GONE)).size());
    }

    @Test
    void whoIsNotInSyncOrUnfitIsNotPromoted() {
        settle();
        assertEquals(List.of(), pass(5_000, sight(State.UNFIT, Active.GONE)));
        register = register("a", "a", "c");
        assertEquals(List.of(), pass(5_000, sight(State.READY, Active.GONE)));
    }

    @Test
    void theBetterCandidateGoesFirst() {
        register = register("a", "a", "b", "c");
        settle();
        assertEquals(List.of(), pass(Succession.TURN_MS - 50, sight(State.READY, Active.GONE, candidate("c", 101))));
        assertEquals(1, pass(200, sight(State.READY, Active.GONE, candidate("c", 101))).size());
    }

    @Test
    void theWorseCandidateIsNotWaitedFor() {
        register = register("a", "a", "b", "c");
        settle();
        assertEquals(1, pass(100, sight(State.READY, Active.GONE, candidate("c", 99))).size());
    }

    @Test
    void aServerThatWasHeldUpDoesNotBelieveWhatItMissed() {
        settle();
        nowMs += Succession.PAUSE_LIMIT_MS + 3_000;
        assertEquals(List.of(), pass(Succession.SETTLE_MS - 50, sight(State.READY, Active.GONE)));
        assertEquals(1, pass(200, sight(State.READY, Active.GONE)).size());
    }

    @Test
    void anActiveServerThatReportsItsFailureIsReplacedWithoutAWait() {
        settle();
        assertEquals(List.of(new Step.Promote("a reports that it has failed")), pass(100, sight(State.READY, Active.UNFIT)));
    }

    @Test
    void aServerThatResignedIsReplaced() {
        settle();
        assertEquals(List.of(), pass(Succession.RESIGNED_LIMIT_MS - 100, sight(State.READY, Active.RESIGNED)));
        assertEquals(List.of(new Step.Promote("a is not active any more")), pass(500, sight(State.READY, Active.RESIGNED)));
    }

    @Test
    void aPromotionThatIsStuckIsCalledOffWhenThereIsSomebodyToFollow() {
        settle();
        assertEquals(1, pass(500, sight(State.READY, Active.GONE)).size());
        assertEquals(List.of(), pass(20_000, sight(State.PROMOTING, Active.SILENT)));
        assertEquals(new Step.GiveUp(), pass(100, sight(State.PROMOTING, Active.PRESENT)).getFirst());
    }

    @Test
    void theFirstActiveServerIsTheOneWithMostAmongAll() {
        register = Register.NONE;
        assertEquals(List.of(), pass(60_000, sight(State.READY, Active.PRESENT)), "not everybody is there");
        assertEquals(List.of(), pass(10_000, complete(candidate("c", 101))));
        assertTrue(pass(100, complete(candidate("c", 100))).contains(new Step.Begin()));
    }

    @Test
    void amongCopiesOfDifferentHistoriesAPersonChooses() {
        register = Register.NONE;
        List<Step> steps = pass(10_000, complete(new Candidate(new ServerId("c"), UuidAtom.of(2, 2), 50, 0)));
        assertEquals(1, steps.size());
        assertInstanceOf(Step.Say.class, steps.getFirst());
    }

    private SuccessionView complete(Candidate... others) {
        return new SuccessionView(candidate("b", 100), State.READY, register, Active.PRESENT, Set.of(), List.of(others), true);
    }
}
