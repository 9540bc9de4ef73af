package dev.understudy.pair.host;

import dev.understudy.base.vlog.EventLog;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.SnapshotInstallation;
import dev.understudy.store.storage.Truncation;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the file of a served copy, or puts another database in its place: what is long beside the database's writer, what is short on it, so that clients are
 * served all the time and see differences only, as far as {@link ContentsLoading} finds room for that. One thing at a time, and not while
 * the file is compacted.
 */
final class CopyRewriting {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final String COMMENT = "copy of the active server's database";

    private final DatabaseHost host;
    private final DatabaseFile file;
    private final ServedCopy copy;
    private volatile boolean running;

    CopyRewriting(DatabaseHost host, DatabaseFile file, ServedCopy copy) {
        this.host = host;
        this.file = file;
        this.copy = copy;
    }

    /** Whether the file is being cut or replaced, or is about to be. Any thread. */
    boolean isRunning() {
        return running;
    }

    /** As {@link dev.understudy.pair.protocol.LocalCopy#cut}. */
    void cut(Position end, boolean losesWrites) {
        begin(() -> goBack(end, () -> putAside(end, losesWrites)));
    }

    /** As {@link dev.understudy.pair.protocol.LocalCopy#install}. */
    void install(Position at, LocalCopy.Contents contents, boolean losesWrites) {
        begin(() -> load(loading -> write(at, loading, loading.load(contents::load), losesWrites), () -> {
            running = false;
            EventLog.tell("resync", "database", host.served().name(), "index", Long.toString(at.index()), "lineage", at.lineage().toString());
            copy.events().installed(at);
        }));
    }

    private void begin(Runnable action) {
        running = true;
        copy.onWriter(true, () -> whenNotCompacted(action));
    }

    private void whenNotCompacted(Runnable action) {
        if (host.isCompacting()) {
            host.later(() -> copy.onWriter(true, () -> whenNotCompacted(action)));
        } else {
            running = true; // Again, since an earlier load may have ended meanwhile.
            guarded(action, () -> { });
        }
    }

    /**
     * Does something long beside the writer, and then something on it.
     *
     * @param work returns what is then to be done on the writer
     * @param cleaning ends what was begun, if any of that fails
     */
    private void beside(Supplier<Runnable> work, Runnable cleaning) {
        try {
            host.readers().execute(() -> guarded(() -> {
                Runnable end = work.get();
                copy.onWriter(true, () -> guarded(end, cleaning));
            }, cleaning));
        } catch (RejectedExecutionException closing) {
            LOG.debug("{}: not rewriting the database file, because the server is shutting down", host.served().name());
            cleaning.run();
        }
    }

    private void guarded(Runnable part, Runnable cleaning) {
        try {
            part.run();
        } catch (RuntimeException | Error e) {
            cleaning.run();
            running = false;
            copy.fail(e);
        }
    }

    /** Brings what is served back to a position, if it has come further. */
    private void goBack(Position end, Runnable next) {
        if (file.applied().index() <= end.index()) {
            next.run();
            return;
        }
        Changes back = file.recede(end);
        if (back != null) {
            copy.show(file.database(), end, back, ChangeDigest.of(back), rollback());
            next.run();
            return;
        }
        load(loading -> {
            Database past = loading.load(predecessor -> file.stateAt(end, predecessor));
            host.awaitOnWriter(() -> {
                file.adopt(past, end);
                loading.show(end, rollback());
            });
        }, next);
    }

    /**
     * Replaces the contents, and lets nothing else touch them meanwhile. A failure leaves the file's contents served, even if they had been dropped.
     *
     * @param work runs beside the writer
     * @param next runs on the writer, unless the work has failed
     */
    private void load(Consumer<ContentsLoading> work, Runnable next) {
        copy.beginPostponing();
        // Not one of the readers, because it may wait for them.
        Thread.ofPlatform().daemon().name("load-" + host.served().name()).start(() -> {
            Runnable end = attempt(work, next);
            try {
                if (!host.model().isAvailable()) {
                    host.reloadContents();
                }
            } catch (RuntimeException e) {
                // All requests stay postponed, so that the server can never become active without its rows.
                copy.events().failed("the new contents could not be installed, and the old ones cannot be read again (" + e.getMessage()
                        + "); check the disk, then restart the server");
                return;
            }
            copy.onWriterAnyway(true, () -> {
                guarded(end, () -> { });
                copy.endPostponing();
            });
        });
    }

    /** Returns what is then to be done on the writer. The new rows are garbage by then if the work has failed. */
    private Runnable attempt(Consumer<ContentsLoading> work, Runnable next) {
        try (ContentsLoading loading = new ContentsLoading(host)) {
            work.accept(loading);
            return next;
        } catch (RuntimeException | Error e) {
            Throwable failure = e instanceof CompletionException ? e.getCause() : e;
            return () -> {
                running = false;
                copy.fail(failure);
            };
        }
    }

    private Provenance rollback() {
        return new Provenance(host.dateMs(), "", Provenance.ROLLBACK);
    }

    private void putAside(Position end, boolean losesWrites) {
        if (file.position().equals(end)) {
            endCut(end);
            return;
        }
        Truncation cutting = file.beginCut(end, "", host.dateMs());
        beside(() -> {
            Truncation.Discarded discarded = cutting.save(losesWrites);
            host.look();
            EventLog.tell("discard", "database", host.served().name(), "records", Long.toString(discarded.count()), "after",
                    Long.toString(end.index()), "file", discarded.file().toString());
            return () -> {
                cutting.finish();
                cutting.close();
                endCut(end);
            };
        }, cutting::close);
    }

    private void endCut(Position end) {
        copy.cutTo(end);
        running = false;
        copy.events().cut(end);
    }

    private void write(Position at, ContentsLoading loading, Database contents, boolean losesWrites) {
        try (SnapshotInstallation installation = host.onWriter(() -> file.beginInstall(contents, at, COMMENT, host.dateMs())).join()) {
            installation.write();
            host.awaitOnWriter(() -> {
                try {
                    installation.swap(losesWrites);
                } finally {
                    // The new file is in use even if its name could not be synced.
                    if (file.database() == contents) {
                        host.look(); // Otherwise this server could be in sync, and "ok", before its health names the old file.
                        loading.show(at, null);
                    }
                }
            });
        }
    }
}
