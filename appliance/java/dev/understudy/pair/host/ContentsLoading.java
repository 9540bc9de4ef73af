package dev.understudy.pair.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.serve.transact.OldContents;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.record.Position;
import java.util.function.Function;

/**
 * One load of contents that take the place of those that are served: {@link #load} beside the writer, then {@link #show} on it. Clients stay and see the
 * difference if the memory has room for it. Otherwise the served contents go first, and clients are disconnected. Nothing else may change the database
 * meanwhile. Must be closed.
 */
final class ContentsLoading implements AutoCloseable {
    private final DatabaseHost host;
    private final MemoryBudget budget;
    private final Reservation reservation;
    private Database contents;
    /** Null if clients cannot be sent a difference. */
    private Changes difference;
    private ChangeDigest digest;
    private boolean isTooDifferent;

    ContentsLoading(DatabaseHost host) {
        this.host = host;
        this.budget = host.budget();
        this.reservation = budget.reserve("the new contents");
    }

    /** Waits for the writer. After an exception the served contents may have been dropped. */
    Database load(Function<Predecessor, Database> source) {
        Predecessor predecessor = predecessor(served());
        contents = source.apply(predecessor);
        if (!predecessor.isDropped() && contents.schema() == host.served().schema()) {
            compare();
        }
        return contents;
    }

    private Predecessor predecessor(DatabaseSnapshot served) {
        OldContents old = new OldContents(served);
        return new Predecessor(served, reservation, () -> {
            host.dropContents().join();
            old.awaitCollection();
        });
    }

    private DatabaseSnapshot served() {
        return host.onWriter(() -> host.execution().transactor().releasedContents()).join();
    }

    /** The history keeps its last commit whatever the size, and monitors encode it, so a large difference is not published. */
    private void compare() {
        Changes changes = DatabaseReplacement.ready(served(), contents);
        ChangeDigest ofChanges = ChangeDigest.of(changes);
        isTooDifferent = Footprint.retainedBy(changes) + Math.max(0, ofChanges.growthBytes()) > budget.partMinBytes();
        if (!isTooDifferent) {
            difference = changes;
            digest = ofChanges;
        }
    }

    /**
     * Serves the contents, which the file must have by now.
     *
     * @param provenance as in {@link ServedDatabase#replaced}
     */
    void show(Position at, Provenance provenance) {
        if (difference != null) {
            host.copy().show(contents, at, difference, digest, provenance);
            return;
        }
        if (isTooDifferent) {
            ServedDatabase old = host.served();
            old.dropContents(new Database(old.schema(), new RandomUuids()));
            if (!old.monitors().snapshots().isEmpty()) {
                // Slow readers would keep the old rows in memory, and nothing would charge them any more.
                host.dismissClients("database " + old.name() + " has new contents");
            }
        }
        host.serveAnother(at);
    }

    @Override
    public void close() {
        contents = null;
        difference = null;
        digest = null;
        reservation.close();
    }
}
