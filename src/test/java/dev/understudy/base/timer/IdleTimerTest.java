package dev.understudy.base.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The periods of a timer, on a clock that the test advances. */
class IdleTimerTest {
    private record Task(long atMs, Runnable action) {}

    private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atMs));
    private final AtomicLong nowMs = new AtomicLong();
    private final List<Long> runsMs = new ArrayList<>();
    private final IdleTimer timer = new IdleTimer((delayMs, action) -> tasks.add(new Task(nowMs.get() + delayMs, action)), 100, 1_000, longestMs -> {
        assertTrue(runsMs.isEmpty() || nowMs.get() - runsMs.getLast() <= longestMs, "a run that is on time never looks like a pause");
        runsMs.add(nowMs.get());
    });

    /** Returns how often the task ran. */
    private int pass(long ms) {
        int before = runsMs.size();
        long endMs = nowMs.get() + ms;
        while (!tasks.isEmpty() && tasks.element().atMs <= endMs) {
            nowMs.set(tasks.element().atMs);
            tasks.remove().action.run();
        }
        nowMs.set(endMs);
        return runsMs.size() - before;
    }

    @Test
    void itSlowsDownWhileNothingHappensAndSpeedsUpAtOnce() {
        timer.start();
        assertEquals(IdleTimer.BUSY_MS / 100, pass(IdleTimer.BUSY_MS));
        assertEquals(10, pass(10_950));
        timer.stir();
        timer.stir();
        assertEquals(30, pass(3_000));
        timer.stir();
        assertEquals(IdleTimer.BUSY_MS / 100 + 2, pass(IdleTimer.BUSY_MS + 2_000));
        timer.close();
        timer.stir();
        assertEquals(0, pass(10_000));
    }
}
