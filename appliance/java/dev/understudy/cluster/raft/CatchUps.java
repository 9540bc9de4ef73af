package dev.understudy.cluster.raft;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Keeps a leader's compactions and the members that catch up out of each other's way. A compaction removes the log that follows the last snapshot. A member
 * that is being sent that snapshot would then need the next one, and on a slow network it might never get any further. Any thread may call.
 */
final class CatchUps {
    private final Set<LeaderAppender> behind = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> compaction = CompletableFuture.completedFuture(null);

    /** Whether an appender's member answers, and lacks more than one message brings. */
    void setBehind(LeaderAppender appender, boolean isBehind) {
        if (isBehind) {
            behind.add(appender);
        } else {
            behind.remove(appender);
        }
    }

    boolean isAnyBehind() {
        return !behind.isEmpty();
    }

    /** The caller completes the result when the compaction is over. One at a time. */
    CompletableFuture<Void> beginCompaction() {
        compaction = new CompletableFuture<>();
        return compaction;
    }

    /** The one that is under way, or else the last one. */
    Future<?> compaction() {
        return compaction;
    }
}
