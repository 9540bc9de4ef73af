package dev.understudy.pair.host;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.Syncer;
import java.util.function.Consumer;

/** Tells how far a file has come on stable storage: once after each sync, however much was written meanwhile. Any thread may ask. */
final class SyncedPositions {
    private final Syncer syncer;
    private final Consumer<Position> durable;
    private final Consumer<OvsdbException> failed;
    /** The last position that was written and that no sync has begun for; or null. */
    private Position written;
    /** Whether a sync is under way, or about to be. */
    private boolean syncing;
    private volatile long index = -1;

    /**
     * @param durable told on the syncer's thread that everything up to a position is on stable storage
     * @param failed told there why that cannot be promised
     */
    SyncedPositions(Syncer syncer, Consumer<Position> durable, Consumer<OvsdbException> failed) {
        this.syncer = syncer;
        this.durable = durable;
        this.failed = failed;
    }

    /** Has everything made durable that is written, up to a position. */
    void sync(Position upTo) {
        synchronized (this) {
            written = upTo;
            if (syncing) {
                return;
            }
            syncing = true;
        }
        syncer.sync(new Sync());
    }

    /** The index that the last sync has reached; -1 before the first. */
    long index() {
        return index;
    }

    private synchronized Position takeWritten() {
        Position taken = written;
        written = null;
        return taken;
    }

    /** Whether more was written since the last sync began; otherwise, and after a failure, who writes next asks for a sync. */
    private synchronized boolean goesOn(boolean hasFailed) {
        syncing = written != null && !hasFailed;
        return syncing;
    }

    private final class Sync implements Syncer.Synced {
        private Position reached;

        @Override
        public void begins() {
            reached = takeWritten();
        }

        /** Other servers wait for it, and without an answer this one would give up. */
        @Override
        public boolean isSingle() {
            return true;
        }

        @Override
        public void done(OvsdbException failure) {
            if (failure != null) {
                failed.accept(failure);
            } else if (reached != null) {
                index = reached.index();
                durable.accept(reached);
            }
            if (goesOn(failure != null)) {
                syncer.sync(new Sync());
            }
        }
    }
}
