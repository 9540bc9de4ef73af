package dev.understudy.serve.forward;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.concurrent.CompletableFuture;

/** What forwarding needs of the server that holds a database. Thread-safe, and no method blocks. */
public interface Endpoint {
    /** How long to wait before a message is sent again. */
    int RETRY_MS = 10;

    /** The name by which other servers address this one. */
    String id();

    /** Distinguishes this start of the server from all others. */
    String origin();

    /** Sends a message. The result always completes. If it fails, the message may still have arrived. */
    CompletableFuture<byte[]> ask(String server, byte[] message);

    /** Runs an action on the database's writer, between batches. */
    void run(Runnable action);

    /** The same after {@link #RETRY_MS}. */
    void later(Runnable action);

    /** A monotonic clock. */
    long nowMs();

    MemoryBudget budget();

    ServedDatabase served();

    /** The length of the longest request or reply that a message may carry, with any heap. */
    default long limitBytes() {
        return Long.MAX_VALUE;
    }

    /** The same with this server's heap, as it is used now. */
    default long memoryLimitBytes() {
        return limitBytes();
    }

    default void transact(PendingTransaction transaction) {
        served().model().transact(transaction, null);
    }

    default void cancel(PendingTransaction transaction) {
        served().model().cancel(transaction, null);
    }
}
