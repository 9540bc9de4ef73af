package dev.understudy.store.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When background work rests. */
@Timeout(60)
class PaceTest {
    private static final int TURNS = 20;

    /** How often this thread waits while it works for some turns. */
    private static long rests(boolean isAwaited) {
        AtomicInteger turns = new AtomicInteger();
        Pace pace = new Pace(() -> turns.incrementAndGet() > 0 && isAwaited);
        long before = waits();
        while (turns.get() < TURNS) {
            pace.step();
        }
        return waits() - before;
    }

    private static long waits() {
        return ManagementFactory.getThreadMXBean().getThreadInfo(Thread.currentThread().threadId()).getWaitedCount();
    }

    @Test
    void afterEachTurnUnlessSomebodyWaitsForIt() {
        assertTrue(rests(false) > TURNS / 2);
        assertEquals(0, rests(true));
    }
}
