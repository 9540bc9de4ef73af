package dev.understudy.relay.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.relay.replication.CopyTerms;
import dev.understudy.relay.replication.PartwiseStaging;
import dev.understudy.relay.replication.Staging;
import dev.understudy.relay.replication.TableUpdates;
import dev.understudy.serve.transact.OldContents;
import dev.understudy.serve.transact.RandomUuids;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * One download of a source's contents, loaded part by part beside those that are served. Unchanged rows are shared, and the served contents are dropped if
 * the others do not fit. The steps run one after another on a pool, and never block it: in a recording it is the I/O loop. One caller at a time.
 */
final class Download {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final LocalContents local;
    private final MemoryBudget budget;
    private final Executor readers;
    private final Reservation reservation;
    /** The last step. After a failure, the later ones fail too without running. */
    private CompletableFuture<Void> last;
    private volatile boolean isAbandoned;
    // Used by the steps.
    private PartwiseStaging staging;
    private Predecessor predecessor;
    private OldContents old;
    private boolean isDropped;

    /** The contents would not fit into the heap even without the old ones. */
    static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooLargeException(long limitBytes) {
            super("they need more than the " + (limitBytes >> 20) + " MiB of memory that this server has for them; give it " + MemoryBudget.LARGER_HEAP);
        }
    }

    /** @param previous the {@link #end} of the download before */
    Download(CompletableFuture<Void> previous, DatabaseSchema schema, CopyTerms terms, LocalContents local, MemoryBudget budget, Executor readers) {
        this.local = local;
        this.budget = budget;
        this.readers = readers;
        this.reservation = budget.reserve("the download of " + schema.name());
        this.last = previous;
        then(() -> local.prepare(schema));
        then(() -> local.snapshot().thenAcceptAsync(served -> {
            old = new OldContents(served);
            predecessor = new Predecessor(served, reservation, () -> { }); // The step that notices it makes room.
            staging = new PartwiseStaging(schema, new RandomUuids(), predecessor);
            staging.keep(served, terms);
        }, readers));
    }

    private CompletableFuture<Void> then(Supplier<CompletableFuture<Void>> step) {
        last = last.thenComposeAsync(_ -> isAbandoned ? DONE : step.get(), readers);
        return last;
    }

    /** Completes when the rows are loaded. */
    CompletableFuture<Void> add(TableUpdates rows) {
        return then(() -> {
            staging.add(rows);
            long limitBytes = SourceLimits.downloadBytes(budget) - Math.max(0, budget.bytes(Use.DATA) - local.served().dataBytes());
            if (staging.footprintBytes() > limitBytes) {
                throw new TooLargeException(Math.max(0, limitBytes));
            } else if (isDropped || !predecessor.isDropped()) {
                return DONE;
            }
            isDropped = true;
            return local.drop().thenRunAsync(old::awaitCollection, task -> Thread.ofPlatform().daemon().name("old-contents").start(task));
        });
    }

    /** Completes when the rows that were added are served. */
    CompletableFuture<Void> install(UuidAtom id) {
        return then(() -> {
            Database database = staging.finish();
            if (isDropped || database.schema() != local.served().schema()) {
                return local.serveAnew(database, id);
            }
            return local.snapshot().thenComposeAsync(served -> {
                Staging ready = Staging.of(served, database);
                // The history would keep the difference whatever its size, and a backup would encode it as one record.
                long differenceBytes = Footprint.retainedBy(ready.changes()) + Math.max(0, ready.digest().growthBytes());
                return differenceBytes > budget.partMinBytes() ? local.serveAnew(database, id) : local.replace(ready, id);
            }, readers);
        });
    }

    /** Skips the steps that have not begun, and frees the memory. Completes, never exceptionally, when another download may begin. */
    CompletableFuture<Void> end() {
        isAbandoned = true;
        return last.exceptionally(_ -> null).thenCompose(_ -> {
            staging = null;
            predecessor = null;
            old = null;
            reservation.close();
            return local.settle();
        }).exceptionally(_ -> null);
    }
}
