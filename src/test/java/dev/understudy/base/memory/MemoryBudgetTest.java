package dev.understudy.base.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(1_000);
    private final List<String> disconnected = new ArrayList<>();

    private Account client(String name, long bytes) {
        Account account = budget.open(reason -> disconnected.add(name));
        account.setClient(true);
        account.add(Use.REQUESTS, bytes);
        return account;
    }

    @Test
    void cachesGoFirstThenClientsAreThrottledThenTheHeaviestIsDisconnected() {
        Account cache = budget.open();
        budget.setCacheDropper(() -> cache.set(Use.CACHES, 0));
        assertTrue(cache.tryCache(500));
        assertFalse(cache.tryCache(1));
        Account heavy = client("heavy", 600);
        assertEquals(0, cache.bytes());
        assertFalse(heavy.isThrottled());
        Account light = client("light", 300);
        assertTrue(heavy.isThrottled());
        assertEquals(List.of(), disconnected);
        light.add(Use.REPLIES, 200);
        assertEquals(List.of("heavy"), disconnected);
        heavy.add(Use.REQUESTS, -600);
        assertEquals(500, budget.usedBytes());
    }

    @Test
    void anotherServerOutlastsLighterClients() {
        client("server", 450).setClient(false);
        client("heavy", 400);
        client("light", 200);
        assertEquals(List.of("heavy"), disconnected);
    }

    @Test
    void lightClientsDoNotPayForTheServersOwnMemory() {
        client("light", 100);
        budget.open().add(Use.HISTORY, 2_000);
        assertEquals(List.of(), disconnected);
    }

    @Test
    void aRequestDisplacesOnlyAHeavierClient() {
        client("heavy", 600);
        assertFalse(budget.makeRoom(700));
        assertEquals(List.of(), disconnected);
        assertTrue(budget.makeRoom(500));
        assertEquals(List.of("heavy"), disconnected);
    }

    @Test
    void sharedTextCountsOnceUntilItsLastHolderIsDone() {
        SharedMemory text = new SharedMemory(600);
        Account first = client("first", 0);
        Account second = client("second", 0);
        first.add(text, 600);
        second.add(text, 100);
        first.close();
        assertEquals(600, budget.usedBytes());
        second.add(text, -100);
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void theBudgetIsWhatTheDataLeavesAndFitsIntoDirectMemory() {
        budget.open().add(Use.DATA, 600);
        assertEquals(400, budget.limitBytes());
        budget.open().add(Use.DATA, 600);
        assertEquals(150, budget.limitBytes());
        assertEquals(800, MemoryBudget.of(1L << 30, 1_000).limitBytes());
    }
}
