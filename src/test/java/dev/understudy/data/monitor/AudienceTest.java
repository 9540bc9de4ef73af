package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which monitors a commit touches. */
class AudienceTest {
    private final TheatreDatabase db = new TheatreDatabase();
    private final QueuedThreads threads = new QueuedThreads();
    private final Audience audience = new Audience(db.monitors, threads);
    private final List<Integer> woken = new ArrayList<>();
    private final List<Integer> due = new ArrayList<>();

    private Monitor watch(int value) {
        return watch(value, db.moment());
    }

    private Monitor watch(int value, HistorySnapshot moment) {
        Monitor monitor = db.open(MonitorMethod.MONITOR_COND_SINCE,
                "['P','m',{'T':{'columns':['a','b'],'where':[['a','==',%d],['a','==',-1]]}},'%s']".formatted(value, UuidAtom.ZERO));
        monitor.begin(moment);
        monitor.join(audience, () -> due.add(value), () -> woken.add(value));
        monitor.keepUp();
        return monitor;
    }

    private List<Integer> wake() {
        woken.clear();
        audience.takeDue().forEach(Runnable::run);
        return woken;
    }

    @Test
    void aCommitWakesOnlyTheMonitorsThatSeeItsRows() {
        List<Monitor> monitors = IntStream.range(0, 1_000).mapToObj(this::watch).toList();
        db.commit(now -> now.insert("T", 1, "a", "7"));
        assertEquals(List.of(7), wake());
        monitors.get(7).flush(audience.place());
        db.commit(now -> now.update("T", 1, "a", "8"));
        assertEquals(List.of(7, 8), wake());
        db.commit(now -> now.update("T", 1, "o", "1"));
        assertEquals(List.of(), wake(), "nobody watches that column");
    }

    @Test
    void theRowsOfACommonClauseAreEncodedOnceForDifferentViews() {
        Monitor one = watch(1);
        Monitor other = watch(2);
        db.commit(now -> now.insert("T", 1, "a", "-1", "b", "'" + "x".repeat(100) + "'"));
        audience.advance();
        Comparator<byte[]> byLength = Comparator.comparingInt(piece -> piece.length);
        assertSame(Collections.max(one.flush(audience.place()).pieces(), byLength), Collections.max(other.flush(audience.place()).pieces(), byLength));
    }

    @Test
    void differentViewsThatSeeTheSameRowsShareOneUpdate() {
        Monitor one = watch(1);
        Monitor other = watch(2);
        db.commit(now -> now.insert("T", 1, "a", "-1"));
        audience.advance();
        assertSame(one.flush(audience.place()).pieces(), other.flush(audience.place()).pieces());
    }

    @Test
    void aClientWithoutUpdatesGetsTheCurrentIdNowAndThen() {
        Monitor monitor = watch(1);
        Commit unseen = db.commit(now -> now.insert("T", 1, "a", "2"));
        audience.refreshIds();
        assertEquals(List.of(), wake(), "it has just begun");
        audience.refreshIds();
        assertEquals(List.of(1), wake());
        Update refresh = monitor.flush(audience.place());
        assertEquals(unseen.id(), refresh.lastId());
        assertTrue(Expectation.parse(TestSink.textOf(refresh)).isEmpty());
        audience.refreshIds();
        audience.refreshIds();
        assertEquals(List.of(), wake(), "nothing has been committed since");
    }

    @Test
    void withoutMembersItKeepsNoHistory() {
        watch(1).close();
        assertNull(audience.place());
    }

    @Test
    void aSessionLearnsWhichOfItsMonitorsAreDue() {
        List<Monitor> monitors = IntStream.range(0, 1_000).mapToObj(this::watch).toList();
        due.clear();
        db.commit(now -> now.insert("T", 1, "a", "7"));
        audience.advance();
        assertEquals(List.of(7), due);
        assertEquals(List.of(monitors.get(7)), monitors.stream().filter(Monitor::isDue).toList());
        monitors.get(7).flush(audience.place());
        assertTrue(monitors.stream().noneMatch(Monitor::isDue));
    }

    @Test
    void aVeryLargeUpdateIsLeftToAnotherThread() {
        Monitor monitor = watch(1);
        db.commit(now -> IntStream.range(0, 20_000).forEach(row -> now.insert("T", row, "a", "1")));
        Update update = monitor.flush(audience.advance());
        assertEquals(0, update.sizeBytes(), "nothing is encoded yet");
        assertEquals(20_000, Expectation.parse(TestSink.textOf(update)).get("T").size());
    }

    @Test
    void manyMonitorsShareAVeryLargeUpdateFromAnotherThread() {
        List<Monitor> monitors = IntStream.range(0, 10).mapToObj(i -> watch(i == 0 ? 3 : 1)).toList();
        HistorySnapshot before = db.moment();
        db.commit(now -> IntStream.range(0, 20_000).forEach(row -> now.insert("T", row, "a", "" + (1 + row % 2))));
        assertEquals(List.of(), wake(), "the loop has encoded nothing");
        Monitor newcomer = watch(2, before);
        Monitor hurried = monitors.getLast();
        hurried.fallBehind();
        assertEquals(10_000, rowCount(hurried.flush(db.history.head())));

        threads.runAll();
        assertEquals(10, wake().size());
        Commit head = db.history.head();
        Update shared = monitors.get(1).flush(head);
        assertSame(shared, monitors.get(2).flush(head));
        assertEquals(10_000, rowCount(shared));
        assertEquals(10_000, rowCount(newcomer.flush(head)));
        assertNull(hurried.flush(head));
        assertNull(monitors.getFirst().flush(head));
    }

    private static int rowCount(Update update) {
        return Expectation.parse(TestSink.textOf(update)).get("T").size();
    }
}
