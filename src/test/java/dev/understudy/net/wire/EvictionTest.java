package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.support.pair.Waiting;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budget gives the memory of a disconnected client to others at once, so that memory must really be free. */
@Timeout(60)
class EvictionTest extends OneListener {
    private static final int MESSAGE_MIB = 48;
    private static final long BUDGET_BYTES = 128 << 20;

    @Test
    void anUnfinishedMessageIsFreedWhileTheLoopIsBusy() {
        MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
        restart(new WireLimits(WireLimits.MESSAGE_LIMIT_BYTES, budget, 100));
        CompletableFuture<Void> isBusy = new CompletableFuture<>();
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        try (RawClient client = client()) {
            beginLongMessage(client);
            Waiting.until("the message to be read", () -> budget.bytes(Use.REQUESTS) >= MESSAGE_MIB << 20);
            recorder.connection.execute(() -> {
                isBusy.complete(null);
                mayContinue.join();
            });
            isBusy.join();
            long beforeMib = liveMib();
            budget.open().add(Use.HISTORY, BUDGET_BYTES);
            long freedMib = beforeMib - liveMib();
            assertEquals(1, budget.evictions());
            assertTrue(freedMib > MESSAGE_MIB / 2, "only " + freedMib + " MiB were freed");
        } finally {
            mayContinue.complete(null);
        }
        assertEquals(CloseReason.Kind.FAILURE, recorder.awaitClosed().kind());
    }

    /** A client that is disconnected sends its message again, so the copies would add up. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageThatWaitsForABusyCheckerIsFreed(boolean isEvicted) {
        MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
        restart(new WireLimits(WireLimits.MESSAGE_LIMIT_BYTES, budget, 100));
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        holdCheckers(mayContinue);
        try (RawClient client = client()) {
            sendLongMessage(client, budget);
            long beforeMib = liveMib();
            if (isEvicted) {
                budget.open().add(Use.HISTORY, BUDGET_BYTES);
            } else {
                recorder.connection.close(CloseReason.PROBE);
            }
            recorder.awaitClosed();
            long freedMib = beforeMib - liveMib();
            assertTrue(freedMib > MESSAGE_MIB / 2, "only " + freedMib + " MiB were freed");
        } finally {
            mayContinue.complete(null);
        }
    }

    @Test
    void aCheckedMessageIsFreedWhileTheLoopIsBusy() {
        MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
        restart(new WireLimits(WireLimits.MESSAGE_LIMIT_BYTES, budget, 100));
        CompletableFuture<Void> mayCheck = new CompletableFuture<>();
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        holdCheckers(mayCheck);
        try (RawClient client = client()) {
            sendLongMessage(client, budget);
            recorder.connection.execute(() -> {
                mayCheck.complete(null);
                mayContinue.join();
            });
            holdCheckers(mayContinue).join();
            long beforeMib = liveMib();
            budget.open().add(Use.HISTORY, BUDGET_BYTES);
            long freedMib = beforeMib - liveMib();
            assertTrue(freedMib > MESSAGE_MIB / 2, "only " + freedMib + " MiB were freed");
        } finally {
            mayCheck.complete(null);
            mayContinue.complete(null);
        }
        assertEquals(CloseReason.Kind.FAILURE, recorder.awaitClosed().kind());
    }

    /** Completes when all checkers are held, and so have finished their earlier tasks. */
    private CompletableFuture<Void> holdCheckers(CompletableFuture<Void> end) {
        CompletableFuture<Void> held = new CompletableFuture<>();
        AtomicInteger count = new AtomicInteger();
        for (int i = 0; i < IoLoops.BACKGROUND_THREADS; i++) {
            wire.loops.checkers().execute(() -> {
                if (count.incrementAndGet() == IoLoops.BACKGROUND_THREADS) {
                    held.complete(null);
                }
                end.join();
            });
        }
        return held;
    }

    private void sendLongMessage(RawClient client, MemoryBudget budget) {
        beginLongMessage(client);
        client.send("\"],\"id\":null}");
        Waiting.until("the message to be complete", () -> budget.bytes(Use.REQUESTS) >= 2L * MESSAGE_MIB << 20);
        CompletableFuture.runAsync(() -> { }, recorder.connection.loopExecutor()).join();
    }

    private void beginLongMessage(RawClient client) {
        client.send(notification(0));
        recorder.next();
        recorder.connection.account().setClient(true);
        client.send("{\"method\":\"note\",\"params\":[\"");
        for (int i = 0; i < MESSAGE_MIB; i++) {
            client.send("z".repeat(1 << 20));
        }
    }

    /** The serial collector removes all garbage only in every fourth full collection. */
    private static long liveMib() {
        long leastBytes = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            leastBytes = Math.min(leastBytes, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return leastBytes >> 20;
    }
}
