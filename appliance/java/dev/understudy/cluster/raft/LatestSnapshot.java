package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/**
 * Decides which snapshot is a member's latest. Two writers compete for it: the member's own compaction, and a snapshot from the leader, which replaces the
 * whole directory. Both change the directory only through this object. Thread-safe; {@link #get} never blocks.
 */
final class LatestSnapshot {
    private volatile SingleFileSnapshotInfo latest;

    /** Null when there is none. */
    SingleFileSnapshotInfo get() {
        return latest;
    }

    /**
     * Publishes the result of a compaction, unless a later snapshot has arrived meanwhile.
     *
     * @param rename puts the file into place
     * @return whether it was published
     */
    synchronized boolean publish(long index, DiskWatch.Io<SingleFileSnapshotInfo> rename) throws IOException {
        if (latest != null && latest.getIndex() > index) {
            return false;
        }
        latest = rename.call();
        return true;
    }

    /**
     * Runs something that may replace the directory.
     *
     * @param find returns the latest snapshot in the directory
     */
    synchronized <T> T replace(DiskWatch.Io<T> replacement, DiskWatch.Io<SingleFileSnapshotInfo> find) throws IOException {
        try {
            return replacement.call();
        } finally {
            latest = find.call();
        }
    }
}
