package dev.understudy.pair.host;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.relay.host.LocalContents;
import dev.understudy.relay.replication.Staging;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.SnapshotInstallation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the downloads of a {@link PlainBackup} into its file: a small difference as one record, and a large one as a new file. While the contents are dropped
 * or a new file is written, it holds the {@link ServedCopy}, so that a later source or a pair's replication waits for the outcome.
 */
final class BackupContents implements LocalContents {
    private static final Logger LOG = LoggerFactory.getLogger("replication");

    private final DatabaseHost host;
    private final DatabaseFile file;
    private final String source;
    private final Owner owner;
    /** Null for a backup. */
    private final Recorder recorder;
    /** Changed on the writer. */
    private volatile boolean isHolding;

    /** The backup. */
    interface Owner {
        /** Whether the source is not followed any more. Called on the writer. */
        boolean isClosed();

        /** The database is not served for a while. */
        void interrupted();

        /** It cannot be served again. */
        void givenUp(String why);

        /** The contents are the source's again. Called on the writer. */
        void installed(UuidAtom id);
    }

    BackupContents(DatabaseHost host, String source, Owner owner, Recorder recorder) {
        this.recorder = recorder;
        this.host = host;
        this.file = host.file();
        this.source = source;
        this.owner = owner;
    }

    @Override
    public ServedDatabase served() {
        return host.served();
    }

    /** Computes something on the writer, when no other download holds the copy. Fails if the backup has been closed. */
    private <T> CompletableFuture<T> onWriter(Supplier<T> action) {
        Executor writer = isHolding ? task -> host.copy().onWriterAnyway(true, task) : task -> host.copy().onWriter(true, task);
        return CompletableFuture.supplyAsync(() -> {
            if (owner.isClosed()) {
                throw new OvsdbException(ErrorTag.ABORTED, source + " is not followed any more");
            }
            return action.get();
        }, writer);
    }

    private CompletableFuture<Void> runOnWriter(Runnable action) {
        return onWriter(() -> {
            action.run();
            return null;
        });
    }

    /** A conversion keeps the archive continuous. If it fails, the download replaces the file. */
    @Override
    public CompletableFuture<Void> prepare(DatabaseSchema schema) {
        if (recorder == null || schema == served().schema() || recorder.isBlank(served())) {
            return CompletableFuture.completedFuture(null);
        }
        return host.convertCopy(schema).exceptionally(failure -> {
            LOG.warn("{}: cannot convert the copy to the source's schema version {} ({}); replacing it, which leaves a gap in the archive", name(),
                    schema.version(), failure.getCause().getMessage());
            return null;
        });
    }

    @Override
    public CompletableFuture<DatabaseSnapshot> snapshot() {
        return onWriter(() -> host.execution().transactor().releasedContents());
    }

    private CompletableFuture<Void> hold() {
        return runOnWriter(() -> {
            if (!isHolding) {
                isHolding = true;
                host.copy().beginPostponing();
            }
        });
    }

    @Override
    public CompletableFuture<Void> drop() {
        owner.interrupted();
        return hold().thenCompose(_ -> host.dropContents());
    }

    @Override
    public CompletableFuture<Void> settle() {
        return !isHolding ? CompletableFuture.completedFuture(null) : CompletableFuture.runAsync(() -> {
            try {
                if (!host.model().isAvailable()) {
                    host.reloadContents();
                }
            } catch (RuntimeException e) {
                // The copy stays held, so that the server can never become active without its rows.
                owner.givenUp("the download failed, and the file cannot be read again (" + e.getMessage() + "); check the disk, then restart the server");
                return;
            }
            host.awaitOnWriter(() -> {
                isHolding = false;
                host.copy().endPostponing();
            });
        }, task -> Thread.ofPlatform().daemon().name("load-" + name()).start(task));
    }

    @Override
    public CompletableFuture<Void> serveAnew(Database database, UuidAtom id) {
        return hold().thenCompose(_ -> whenNotCompacting()).thenCompose(_ -> onWriter(() -> {
            // No record leads there, so the id must be one that no client or other server knows.
            UuidSource uuids = new RandomUuids();
            Position at = new Position(file.position().lineage(), file.position().index() + 1, UuidAtom.of(uuids.nextHigh(), uuids.nextLow()));
            return file.beginInstall(database, at, comment(), host.dateMs());
        })).thenComposeAsync(installation -> write(installation, database, id), host.readers());
    }

    private CompletableFuture<Void> whenNotCompacting() {
        return host.isCompacting() ? CompletableFuture.runAsync(() -> { }, host::later).thenCompose(_ -> whenNotCompacting())
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> write(SnapshotInstallation installation, Database database, UuidAtom id) {
        return CompletableFuture.runAsync(() -> {
            beginReplacing(Changes.NONE); // The old file is kept in any case.
            installation.write();
        }, Runnable::run).thenCompose(_ -> runOnWriter(() -> {
            try {
                installation.swap(false);
            } finally {
                // The new file is in use even if its name could not be synced.
                if (file.database() == database) {
                    host.dismissClients(TOO_DIFFERENT);
                    host.serveAnother(file.position());
                    owner.installed(id);
                }
            }
        })).whenComplete((_, _) -> installation.close());
    }

    @Override
    public CompletableFuture<Void> replace(Staging staging, UuidAtom id) {
        if (recorder != null && recorder.isBlank(served())) {
            return serveAnew(staging.database(), id);
        }
        beginReplacing(staging.changes());
        return runOnWriter(() -> {
            String comment = file.position().index() == 0 ? comment() : Provenance.NET_CHANGE;
            host.intake().replace(staging.database(), staging.changes(), staging.digest(),
                    dateMs -> recorder != null ? recorder.provenance(dateMs, id, true) : new Provenance(dateMs, "", comment));
            owner.installed(id);
        });
    }

    /** Before the first contents of a source, keeps what was written here and is not so there. */
    private void beginReplacing(Changes changes) {
        // In the words that scripts look for; what clients here see is what differs.
        LOG.info("{}: Monitor reply received. Resetting the database.", name());
        if (!host.facts().isNewMirror()) {
            return;
        }
        if (changes.isPersistent() && changes.tables().stream().flatMap(table -> table.rows().stream()).anyMatch(row -> row.before() != null)) {
            LOG.info("{}: replacing local rows that differ from {}; the previous file is kept as {}", name(), source, host.keepCopy());
        }
        host.facts().save();
    }

    private String comment() {
        return "contents of " + source;
    }

    private String name() {
        return host.served().name();
    }
}
