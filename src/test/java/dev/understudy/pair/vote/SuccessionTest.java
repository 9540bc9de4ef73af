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
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Servers a and b with a witness w: when b is promoted, and when not. */
class SuccessionTest {
    private static final UuidAtom LINEAGE = UuidAtom.of(1, 1);
    private static final long PAUSE_MS = 10_000;
    private static final Electorate ELECTORATE = Electorate.of("b",
            List.of(new Voter("a", "h", 1), new Voter("b", "h", 2), new Voter("w", "h", 3)), List.of());
    private static final Map<String, Boolean> ALL_MISS = Map.of("b", true, "w", true);

    private final Succession succession = new Succession(ELECTORATE, PAUSE_MS);
    private long nowMs = 1_000_000;
    private Register register = register("a", "a", "b");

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
        return new SuccessionView(candidate("b", 100), state, register, active, List.of(others), false);
    }

    /** Time passes with nothing else to be seen; the questions are answered alike. */
    private List<Step> pass(long ms, SuccessionView sight, Map<String, Boolean> answers) {
        List<Step> steps = new ArrayList<>();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 50) {
            steps.addAll(succession.look(sight, nowMs));
            for (Step step : List.copyOf(steps)) {
                if (step instanceof Step.Ask(long question, ServerId active)) {
                    steps.remove(step);
                    succession.answered(question, answers, nowMs + 20);
                    steps.addAll(succession.look(sight, nowMs + 20));
                }
            }
        }
        return steps;
    }

    private void settle() {
        assertEquals(List.of(), pass(PAUSE_MS + 1_000, sight(State.READY, Active.PRESENT), ALL_MISS));
    }

    @Test
    void whenTheActiveServerEndsTheBackupIsPromotedAtOnce() {
        settle();
        List<Step> steps = succession.look(sight(State.READY, Active.GONE), nowMs);
        Step.Ask ask = assertInstanceOf(Step.Ask.class, steps.getFirst());
        assertEquals(new ServerId("a"), ask.active());
        succession.answered(ask.question(), ALL_MISS, nowMs + 5);
        assertEquals(List.of(new Step.Promote("a is down, as a majority of 3 voters confirms")), succession.look(sight(State.READY, Active.GONE), nowMs + 5));
    }

    @Test
    void theOthersMayTakeTheirTimeToFindOut() {
        settle();
        SuccessionView silent = sight(State.READY, Active.SILENT);
        List<Step> asked = succession.look(silent, nowMs);
        long question = assertInstanceOf(Step.Ask.class, asked.getFirst()).question();
        for (long end = nowMs + Succession.ANSWER_LIMIT_MS - 100; nowMs < end; nowMs += 50) {
            assertEquals(List.of(), succession.look(silent, nowMs), "nothing is asked while an answer may come");
        }
        succession.answered(question, ALL_MISS, nowMs);
        assertInstanceOf(Step.Promote.class, succession.look(silent, nowMs).getFirst());
    }

    private void change(long epoch) {
        register = new Register(epoch, new Epoch(epoch, new ServerId("a")), register.inSync(), null);
        assertEquals(List.of(), pass(100, sight(State.READY, Active.PRESENT), ALL_MISS));
    }

    @Test
    void anActiveServerThatFallsSilentSoonIsReplacedAllTheSame() {
        settle();
        change(2);
        assertInstanceOf(Step.Promote.class, pass(100, sight(State.READY, Active.SILENT), ALL_MISS).getFirst());
    }

    @Test
    void afterTwoChangesASilentServerIsLeftSomeTime() {
        settle();
        change(2);
        change(3);
        List<Step> early = pass(PAUSE_MS - 1_000, sight(State.READY, Active.SILENT), ALL_MISS);
        assertEquals(1, early.size());
        assertInstanceOf(Step.Say.class, early.getFirst());
        assertInstanceOf(Step.Promote.class, pass(1_500, sight(State.READY, Active.SILENT), ALL_MISS).getFirst());
    }

    @Test
    void afterTwoChangesOneThatHasEndedIsReplacedAtOnce() {
        settle();
        change(2);
        change(3);
        assertEquals(1, pass(500, sight(State.READY, Active.GONE), ALL_MISS).size());
    }

    @Test
    void oneWhoSeesItIsEnoughToKeepIt() {
        settle();
        assertEquals(List.of(), pass(20_000, sight(State.READY, Active.SILENT), Map.of("b", true, "w", false)));
        assertEquals(List.of(), pass(20_000, sight(State.READY, Active.SILENT), Map.of("b", true)), "the witness does not answer");
    }

    @Test
    void aBackupThatReachesItAfterAllDoesNotTakeItsPlace() {
        settle();
        assertEquals(List.of(), pass(5_000, sight(State.READY, Active.SILENT), Map.of("b", false, "w", true, "a", true)));
    }

    @Test
    void anAnswerFromBeforeItCameBackDoesNotCount() {
        settle();
        List<Step> steps = succession.look(sight(State.READY, Active.GONE), nowMs);
        long question = ((Step.Ask) steps.getFirst()).question();
        succession.look(sight(State.READY, Active.PRESENT), nowMs + 1);
        succession.answered(question, ALL_MISS, nowMs + 2);
        assertInstanceOf(Step.Ask.class, succession.look(sight(State.READY, Active.GONE), nowMs + 3).getFirst(), "asked anew");
    }

    @Test
    void anAnswerDoesNotCountForWhoWasPromotedMeanwhile() {
        settle();
        long question = ((Step.Ask) succession.look(sight(State.READY, Active.GONE), nowMs).getFirst()).question();
        succession.answered(question, ALL_MISS, nowMs + 1);
        register = new Register(2, new Epoch(2, new ServerId("c")), new TreeSet<>(List.of(new ServerId("b"), new ServerId("c"))), null);
        assertEquals(List.of(), succession.look(sight(State.READY, Active.PRESENT), nowMs + 2));
    }

    @Test
    void aPromotionThatWasRefusedIsAskedForAgainAtOnceWhenTheRegisterHasChanged() {
        settle();
        assertEquals(1, pass(100, sight(State.READY, Active.GONE), ALL_MISS).size());
        assertEquals(List.of(), pass(1_000, sight(State.READY, Active.GONE), ALL_MISS), "it may be under way");
        register = new Register(2, register.epoch(), register.inSync(), null);
        assertEquals(1, pass(100, sight(State.READY, Active.GONE), ALL_MISS).size());
    }

    @Test
    void whoIsNotInSyncOrUnfitIsNotPromoted() {
        settle();
        assertEquals(List.of(), pass(5_000, sight(State.UNFIT, Active.GONE), ALL_MISS));
        register = register("a", "a", "c");
        assertEquals(List.of(), pass(5_000, sight(State.READY, Active.GONE), ALL_MISS));
    }

    @Test
    void theBetterCandidateGoesFirst() {
        register = register("a", "a", "b", "c");
        settle();
        assertEquals(List.of(), pass(Succession.TURN_MS - 50, sight(State.READY, Active.GONE, candidate("c", 101)), ALL_MISS));
        assertEquals(1, pass(200, sight(State.READY, Active.GONE, candidate("c", 101)), ALL_MISS).size());
    }

    @Test
    void theWorseCandidateIsNotWaitedFor() {
        register = register("a", "a", "b", "c");
        settle();
        assertEquals(1, pass(100, sight(State.READY, Active.GONE, candidate("c", 99)), ALL_MISS).size());
    }

    @Test
    void aServerThatWasHeldUpDoesNotBelieveWhatItMissed() {
        settle();
        nowMs += Succession.PAUSE_LIMIT_MS + 3_000;
        assertEquals(List.of(), pass(Succession.SETTLE_MS - 50, sight(State.READY, Active.GONE), ALL_MISS));
        assertEquals(1, pass(200, sight(State.READY, Active.GONE), ALL_MISS).size());
    }

    @Test
    void anActiveServerThatReportsItsFailureIsReplacedWithoutAWait() {
        settle();
        assertEquals(List.of(new Step.Promote("a reports that it has failed")), pass(100, sight(State.READY, Active.UNFIT), Map.of()));
    }

    @Test
    void aServerThatResignedIsReplaced() {
        settle();
        assertEquals(List.of(), pass(Succession.RESIGNED_LIMIT_MS - 100, sight(State.READY, Active.RESIGNED), Map.of()));
        assertEquals(List.of(new Step.Promote("a is not active any more")), pass(500, sight(State.READY, Active.RESIGNED), Map.of()));
    }

    @Test
    void aPromotionThatIsStuckIsCalledOffWhenThereIsSomebodyToFollow() {
        settle();
        assertEquals(1, pass(500, sight(State.READY, Active.GONE), ALL_MISS).size());
        assertEquals(List.of(), pass(20_000, sight(State.PROMOTING, Active.SILENT), ALL_MISS));
        assertEquals(new Step.GiveUp(), pass(100, sight(State.PROMOTING, Active.PRESENT), ALL_MISS).getFirst());
    }

    @Test
    void theFirstActiveServerIsTheOneWithMostAmongAll() {
        register = Register.NONE;
        assertEquals(List.of(), pass(60_000, sight(State.READY, Active.PRESENT), Map.of()), "not everybody is there");
        assertEquals(List.of(), pass(10_000, complete(candidate("c", 101)), Map.of()));
        assertTrue(pass(100, complete(candidate("c", 100)), Map.of()).contains(new Step.Begin()));
    }

    @Test
    void amongCopiesOfDifferentHistoriesAPersonChooses() {
        register = Register.NONE;
        List<Step> steps = pass(10_000, complete(new Candidate(new ServerId("c"), UuidAtom.of(2, 2), 50, 0)), Map.of());
        assertEquals(1, steps.size());
        assertInstanceOf(Step.Say.class, steps.getFirst());
    }

    private SuccessionView complete(Candidate... others) {
        return new SuccessionView(candidate("b", 100), State.READY, register, Active.PRESENT, List.of(others), true);
    }
}
