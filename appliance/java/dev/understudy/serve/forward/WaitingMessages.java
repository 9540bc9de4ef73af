package dev.understudy.serve.forward;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.HeapRegions;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.net.wire.WireLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Charges the messages of other servers while they wait for a database's writer. The sender repeats a message that stays unanswered, so a long one is dropped
 * while too much waits. Thread-safe.
 */
public final class WaitingMessages {
    /** A dropped message is refused only after this time, or its next repeat would come at once. */
    private static final int REFUSE_AFTER_MS = 1_000;

    private final Account waiting;
    private final Executor writer;

    public WaitingMessages(MemoryBudget budget, Executor writer) {
        this.waiting = budget.open();
        this.writer = writer;
    }

    /** Answers a message on the writer. */
    public CompletableFuture<byte[]> answer(byte[] message, Supplier<byte[]> answer) {
        long bytes = message.length + HeapRegions.wastedBytes(message.length);
        if (bytes > WireLimits.THROTTLED_BYTES && waiting.bytes() > waiting.budget().partBytes()) {
            return CompletableFuture.supplyAsync(() -> {
                throw new RejectedExecutionException("too many messages wait for the writer");
            }, CompletableFuture.delayedExecutor(REFUSE_AFTER_MS, TimeUnit.MILLISECONDS, Runnable::run));
        }
        waiting.add(Use.WORK, bytes);
        return CompletableFuture.supplyAsync(() -> {
            waiting.add(Use.WORK, -bytes);
            return answer.get();
        }, writer);
    }
}
