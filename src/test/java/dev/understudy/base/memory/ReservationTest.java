package dev.understudy.base.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReservationTest {
    private static final long KB = 1024;

    private final MemoryBudget budget = new MemoryBudget(1_000 * KB);

    @Test
    void aRefusalNamesTheWorkTheSizesAndTheRemedy() {
        Reservation page = budget.reserve("the page", 300 * KB);
        Reservation plan = budget.reserve("the plan", 500 * KB);
        assertEquals("the plan needs at least 600 kB of memory, but the server has only 580 kB free; "
                + "try again when other work has released its 300 kB, or give the server " + MemoryBudget.LARGER_HEAP,
                assertThrows(NoRoomException.class, () -> plan.grow(100 * KB)).getMessage());
        assertEquals(500 * KB, plan.bytes());
        page.close();
        plan.grow(100 * KB);
        plan.shrink(200 * KB);
        assertEquals(400 * KB, budget.usedBytes());
        plan.close();
        assertFalse(plan.tryGrow(1));
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void aPartEndsWithItsWholeAtTheLatest() {
        Reservation plan = budget.reserve("the plan", 100 * KB);
        Reservation attempt = plan.part();
        Reservation text = attempt.part();
        text.resize(300 * KB);
        assertEquals(400 * KB, plan.bytes());
        attempt.close();
        assertFalse(text.tryGrow(1));
        text.close();
        assertEquals(100 * KB, budget.usedBytes());
    }

    @Test
    void cachesAreDroppedOnlyIfThatMakesRoom() {
        Account cache = budget.open();
        budget.setCacheDropper(() -> cache.set(Use.CACHES, 0));
        assertTrue(cache.tryCache(500 * KB));
        Reservation plan = budget.reserve("the plan");
        assertFalse(plan.tryGrow(900 * KB));
        assertEquals(500 * KB, cache.bytes());
        assertTrue(plan.tryGrow(800 * KB));
        assertEquals(0, cache.bytes());
    }

    @Test
    void littleWorkFitsBesideAFullBudget() {
        budget.open().add(Use.HISTORY, 1_000 * KB);
        Reservation page = budget.reserve("the page", 100 * KB);
        assertFalse(page.tryGrow(100 * KB));
    }
}
