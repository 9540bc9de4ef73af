package dev.understudy.pair.host;

import dev.understudy.base.vlog.EventLog;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.SnapshotInstallation;
import dev.understudy.store.storage.Truncation;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the file of a served copy, or puts another database in its place: what is long beside the database's writer, what is short on it, so that clients are
 * served all the time and see differences only. One thing at a time, and not while the file is compacted.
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
    void install(Position at, Database contents, boolean losesWrites) {
        begin(() -> install(at, contents, losesWrites, file.beginInstall(contents, at, COMMENT, host.dateMs())));
    }

    private void begin(Runnable action) {
        running = true;
        copy.onWriter(true, () -> whenNotCompacted(action));
    }

    private void whenNotCompacted(Runnable action) {
        if (host.isCompacting()) {
            host.later(() -> copy.onWriter(true, () -> whenNotCompacted(action)));
        } else {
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
            show(file.database(), end, back, ChangeDigest.of(back), rollback());
            next.run();
            return;
        }
        DatabaseSnapshot present = copy.transactor().releasedContents();
        beside(() -> {
            Database past = file.stateAt(end);
            Changes difference = DatabaseReplacement.ready(present, past);
            ChangeDigest digest = ChangeDigest.of(difference);
            return () -> {
                file.adopt(past, end);
                show(past, end, difference, digest, rollback());
                next.run();
            };
        }, () -> { });
    }

    private Provenance rollback() {
        return new Provenance(host.dateMs(), "", Provenance.ROLLBACK);
    }

    /** Serves other contents of the same schema. The provenance is as in {@link dev.understudy.serve.transact.ServedDatabase#replaced}. */
    private void show(Database next, Position at, Changes difference, ChangeDigest digest, Provenance provenance) {
        copy.transactor().replace(next, at.index());
        copy.cameTo(at);
        host.served().replaced(at.id(), difference, digest, true, false, provenance);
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

    private void install(Position at, Database contents, boolean losesWrites, SnapshotInstallation installation) {
        boolean isSameSchema = contents.schema() == host.served().schema();
        DatabaseSnapshot present = copy.transactor().releasedContents();
        beside(() -> {
            Changes difference = isSameSchema ? DatabaseReplacement.ready(present, contents) : Changes.NONE;
            ChangeDigest digest = ChangeDigest.of(difference);
            installation.write();
            return () -> {
                installation.swap(losesWrites);
                installation.close();
                host.look(); // Otherwise this server could be in sync, and "ok", before its health names the old file.
                if (isSameSchema) {
                    show(contents, at, difference, digest, null);
                } else {
                    host.serveAnother(at);
                }
                running = false;
                EventLog.tell("resync", "database", host.served().name(), "index", Long.toString(at.index()), "lineage", at.lineage().toString());
                copy.events().installed(at);
            };
        }, installation::close);
    }
}
