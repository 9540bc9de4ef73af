package dev.understudy.net.wire;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Orders the calculations of TLS handshakes when thousands of clients connect at once. In the order of arrival, each handshake would take as long as the whole
 * storm, and time out. So those that have begun go first, and then the newest, whose clients are the least likely to have given up. Thread-safe.
 */
final class HandshakeQueue {
    private final Executor threads;
    private final ArrayDeque<Runnable> begun = new ArrayDeque<>();
    private final ArrayDeque<Runnable> fresh = new ArrayDeque<>();

    HandshakeQueue(Executor threads) {
        this.threads = threads;
    }

    /** Where the calculations of one handshake run. They are skipped once its connection is closed. */
    Executor executor(BooleanSupplier isClosed) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        return calculation -> {
            add(hasBegun.getAndSet(true), () -> {
                if (!isClosed.getAsBoolean()) {
                    calculation.run();
                }
            });
            threads.execute(() -> take().run());
        };
    }

    private synchronized void add(boolean hasBegun, Runnable calculation) {
        (hasBegun ? begun : fresh).addLast(calculation);
    }

    private synchronized Runnable take() {
        return begun.isEmpty() ? fresh.removeLast() : begun.removeFirst();
    }
}
