package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows that each check of a history can fail, and that it accepts what the manual allows. */
class HistoryCheckerTest {
    private static final State ONE = State.INITIAL.after(10);
    private static final State TWO = ONE.after(20);
    private static final State THREE = TWO.after(30);

    private final List<History.Entry> history = new ArrayList<>();
    private long timeMs;

    private void add(Event... events) {
        Stream.of(events).forEach(event -> history.add(new History.Entry(timeMs, event)));
    }

    private void write(long id, State before, long grant) {
        add(new Event.Invoked("w", id), new Event.Acknowledged("w", id, before, grant));
    }

    private void write(long id, State before) {
        write(id, before, Event.UNFENCED);
    }

    private void replica(String connection, boolean isDownload, State state) {
        add(new Event.Replica("m", connection, isDownload, state, state.n(), state.sum()));
    }

    private void health(String first, String second) {
        add(new Event.HealthSample(Map.of("a", first, "b", second)));
    }

    private void expect(Check... checks) {
        List<Violation> violations = HistoryChecker.check(history);
        assertEquals(Set.of(checks), violations.stream().map(Violation::check).collect(Collectors.toSet()), violations.toString());
    }

    @BeforeEach
    void writeTwice() {
        write(10, State.INITIAL);
        write(20, ONE);
    }

    @Test
    void concurrentWritesAndUnknownOutcomesPass() {
        add(new Event.Invoked("x", 40), new Event.Invoked("y", 30), new Event.Invoked("z", 50), new Event.Acknowledged("x", 40, THREE, Event.UNFENCED));
        add(new Event.Dump("a", THREE.after(40), List.of(10L, 20L, 30L, 40L), true));
        expect();
    }

    @Test
    void twoWritesAtOnePositionFail() {
        add(new Event.Invoked("x", 30), new Event.Invoked("y", 40));
        add(new Event.Acknowledged("x", 30, TWO, Event.UNFENCED), new Event.Acknowledged("y", 40, TWO, Event.UNFENCED));
        expect(Check.WRITES);
    }

    @Test
    void aWriteOrderedBeforeOneThatEndedEarlierFails() {
        add(new Event.Invoked("x", 40));
        write(50, THREE.after(40));
        add(new Event.Invoked("y", 30), new Event.Acknowledged("y", 30, TWO, Event.UNFENCED));
        expect(Check.WRITES);
    }

    @Test
    void aWriteAppliedTwiceFails() {
        add(new Event.Invoked("x", 30), new Event.Read("r", THREE));
        write(40, THREE.after(30));
        expect(Check.WRITES);
    }

    @Test
    void aRefusedWriteThatIsReadFails() {
        add(new Event.Invoked("x", 30), new Event.Refused("x", 30, "not allowed"), new Event.Read("r", THREE));
        expect(Check.WRITES);
    }

    @Test
    void aRefusedWriteInTheFinalDatabaseFails() {
        add(new Event.Invoked("x", 30), new Event.Refused("x", 30, "not allowed"), new Event.Dump("a", THREE, List.of(10L, 20L, 30L), true));
        expect(Check.WRITES);
    }

    @Test
    void aWriteMissingOnOneServerFails() {
        add(new Event.Dump("a", TWO, List.of(10L, 20L), true), new Event.Dump("b", ONE, List.of(10L), true));
        expect(Check.WRITES);
    }

    @Test
    void serversThatDifferInAnUnacknowledgedWriteFail() {
        add(new Event.Invoked("x", 30), new Event.Dump("a", THREE, List.of(10L, 20L, 30L), true), new Event.Dump("b", TWO, List.of(10L, 20L), true));
        expect(Check.WRITES);
    }

    @Test
    void aRollbackThatSavesTheDiscardedWritesPasses() {
        add(new Event.RolledBack(ONE));
        write(30, ONE);
        add(new Event.Saved(Set.of(20L)), new Event.Dump("a", ONE.after(30), List.of(10L, 30L), true));
        expect();
    }

    @Test
    void aDiscardedWriteThatIsNotSavedFails() {
        add(new Event.RolledBack(State.INITIAL), new Event.Saved(Set.of(20L)));
        expect(Check.DISCARDS);
    }

    @Test
    void aDuplicateRowFails() {
        add(new Event.Dump("a", TWO.after(20), List.of(10L, 20L, 20L), true));
        expect(Check.WRITES);
    }

    @Test
    void aGarbledLargeValueFails() {
        add(new Event.Dump("a", TWO, List.of(10L, 20L), false));
        expect(Check.WRITES);
    }

    @Test
    void aStaleReadOnAnotherConnectionPasses() {
        add(new Event.Read("r", TWO), new Event.Read("s", ONE));
        expect();
    }

    @Test
    void aReadThatGoesBackwardsFails() {
        add(new Event.Read("r", TWO), new Event.Read("r", ONE));
        expect(Check.READS);
    }

    @Test
    void aReadThatMissesItsOwnWriteFails() {
        add(new Event.Read("w", ONE));
        expect(Check.READS);
    }

    @Test
    void aReadOfAWriteThatWasNeverCommittedFails() {
        add(new Event.Invoked("x", 30), new Event.Read("r", THREE), new Event.Dump("a", TWO, List.of(10L, 20L), true));
        expect(Check.READS);
    }

    @Test
    void grantsInTurnPass() {
        write(30, TWO, 1);
        write(40, THREE, 1);
        write(50, THREE.after(40), 2);
        expect();
    }

    @Test
    void interleavedGrantsFail() {
        write(30, TWO, 1);
        write(40, THREE, 2);
        write(50, THREE.after(40), 1);
        expect(Check.LOCKS);
    }

    @Test
    void aReplicaWithHalfATransactionFails() {
        add(new Event.Invoked("x", 30));
        replica("c", true, new State(3, 30, THREE.sum(), TWO.keys()));
        expect(Check.MONITORS);
    }

    @Test
    void aReplicaThatLacksARowFails() {
        add(new Event.Replica("m", "c", true, TWO, 1, 20));
        expect(Check.MONITORS);
    }

    @Test
    void aResumeThatMovesBackwardsFails() {
        replica("c", true, TWO);
        replica("d", false, ONE);
        expect(Check.MONITORS);
    }

    @Test
    void aDownloadMayGoBackToTheLastIndex() {
        replica("c", true, ONE);
        add(new Event.IndexSeen("m", "c", 5));
        replica("c", false, TWO);
        add(new Event.IndexSeen("m", "d", 5));
        replica("d", true, ONE);
        expect();
    }

    @Test
    void aDownloadFromBeforeTheLastIndexFails() {
        replica("c", true, TWO);
        add(new Event.IndexSeen("m", "c", 5));
        replica("d", true, ONE);
        expect(Check.MONITORS);
    }

    private void reportLowIndexTwice(State state, long intervalMs) {
        add(new Event.IndexSeen("m", "c", 100));
        write(30, TWO);
        add(new Event.LeaderIndex("a", state, 4));
        timeMs += intervalMs;
        add(new Event.LeaderIndex("a", state, 5));
    }

    @Test
    void anIndexThatRestartsFails() {
        reportLowIndexTwice(THREE, 1_000);
        expect(Check.INDEX);
    }

    @Test
    void anIndexThatLagsBrieflyPasses() {
        reportLowIndexTwice(THREE, 100);
        expect();
    }

    @Test
    void theOldIndexOfADeposedLeaderPasses() {
        reportLowIndexTwice(TWO, 1_000);
        expect();
    }

    private void stall(long sampleMs, String secondHealth, long endMs) {
        timeMs = sampleMs;
        health("ok", secondHealth);
        timeMs = endMs;
        write(30, TWO);
    }

    @Test
    void aStallWithAllServersOkFails() {
        stall(6_000, "ok", 12_000);
        expect(Check.HEALTH);
    }

    @Test
    void aStallThatOneServerReportsPasses() {
        stall(6_000, "failed", 12_000);
        expect();
    }

    @Test
    void serversMayBeOkJustBeforeWritesResume() {
        stall(11_000, "ok", 12_000);
        expect();
    }

    @Test
    void pausedWritersAreNoStall() {
        add(new Event.WritersPaused(true));
        stall(6_000, "ok", 12_000);
        expect();
    }
}
