package dev.understudy.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/** Sees to it that the close of a Ratis server ends. Ratis waits until all that is committed is applied: for ever, if an entry fails meanwhile. */
public final class RatisClosing {
    /** How long a close waits for entries to be applied. The next start applies the rest. */
    private static final int LAST_ENTRIES_LIMIT_MS = 2_000;

    private RatisClosing() {}

    /**
     * Returns when the server is closed.
     *
     * @param close closes it; runs on a thread that nobody interrupts, as that would leave the log half closed
     * @param division null when it has not started
     */
    public static void run(Runnable close, RaftServer.Division division) {
        CompletableFuture<Void> closed = CompletableFuture.runAsync(close, task -> Thread.ofPlatform().daemon().name("raft-close").start(task));
        while (!closed.thenApply(nothing -> true).completeOnTimeout(false, LAST_ENTRIES_LIMIT_MS, TimeUnit.MILLISECONDS).join()) {
            if (division != null) {
                RatisInternals.stopApplying(division);
            }
        }
    }
}
