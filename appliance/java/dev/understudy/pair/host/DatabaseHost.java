package dev.understudy.pair.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.HeldSnapshots;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ReleaseGate;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.serve.transact.Transactor;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.store.disk.CutTail;
import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.Fork;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RowCounts;
import dev.understudy.store.record.StoredRecords;
import dev.understudy.store.storage.CompactionPolicy;
import dev.understudy.store.storage.Compactor;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.FileOptions;
import dev.understudy.store.storage.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a database that is served from a file: opens the file, compacts it when it is time, and closes it. */
public final class DatabaseHost implements AutoCloseable {
    /** How often it is looked whether the file is to be compacted. */
    private static final int COMPACTION_LOOK_SECONDS = 5;
    /** How often a file whose sync has failed is checked for whether it can be written again. */
    private static final int REWRITE_CHECK_MS = 1_000;
    /** How often it is looked whether files that keep what was put aside are old. */
    private static final int KEPT_LOOK_MINUTES = 60;
    /** How long a conversion or compaction waits for the end of another compaction before it looks again. */
    private static final int RETRY_MS = 20;
    /** How long a conversion waits for transactions that came before it to be committed, while those that come after it wait. */
    private static final int CONVERSION_WAIT_LIMIT_MS = 5_000;
    /** With less room on the disk than this nobody is to become active here. */
    private static final int ROOM_MIN_BYTES = 16 << 20;
    /** How long a close waits for the transaction that is being executed. */
    private static final int CLOSE_LIMIT_SECONDS = 5;
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    private final Path path;
    private final Path directory;
    private final DatabaseFile file;
    private volatile ServedDatabase served;
    private volatile ActiveBackup model;
    /** The service that was last requested. It outlasts the {@link #model}, which another thread may be replacing. */
    private volatile ClientService requested = new ClientService.Active(Epoch.NONE);
    private volatile SourceIntake intake;
    private volatile PairForwarding forwarding;
    /** Whether the file is being closed; used on the writer. */
    private boolean closed;
    private final Execution.Means means;
    private final Syncer syncer;
    private final Compactor compactor;
    private final HeldSnapshots snapshots;
    private final ServedCopy copy;
    private final HostedIndex index;
    private final CompactionPolicy policy;
    private final ServerOptions options;
    private final UuidSource uuids;
    private final WorkerThreads threads;
    private final LongSupplier clockMs;
    private final Runnable onCompacted;
    private final DatabaseOwner owner;
    private final FactsFile facts;
    /** Why replication waits for the facts to be saved; or null. */
    private volatile String saveFailure;
    private final OfflineChange offline;
    /** The promotions in a file that was opened without facts, oldest first. */
    private final List<Fork> forks;
    /** What {@link #look} found. */
    private volatile boolean isGone;
    private volatile boolean hasRoom = true;
    private volatile List<Path> discarded;
    private volatile CutTail damage;
    private final List<ScheduledFuture<?>> looks = new CopyOnWriteArrayList<>();
    private final WriterReviews reviews;

    private DatabaseHost(Path path, ServerOptions options, FileLocks locks, WorkerThreads threads, LongSupplier clockMs, Runnable onCompacted,
            DatabaseOwner owner) {
        this.path = path;
        this.directory = FilePaths.directory(FilePaths.followLinks(path));
        this.onCompacted = onCompacted;
        this.owner = owner;
        this.options = options;
        this.uuids = new RandomUuids(options.tape());
        this.threads = threads;
        this.clockMs = clockMs;
        this.facts = FactsFile.open(path, new LocalDisk());
        HistoryLimits recent = new HistoryLimits(History.TRANSACTIONS_LIMIT, Math.min(History.SIZE_LIMIT_BYTES, threads.budget().partMinBytes()));
        FileOptions fileOptions = FileOptions.readWrite(locks, recent, uuids)
                .upTo(facts.facts() == null ? Long.MAX_VALUE : facts.facts().committedIndex());
        this.file = DatabaseFile.open(path, options.columnDiff() ? fileOptions : fileOptions.withoutColumnDiffs());
        try {
            this.offline = OfflineChange.find(path, file, facts, options.tape()::dateMs);
        } catch (OvsdbException e) {
            file.close();
            throw e;
        }
        this.forks = facts.facts() == null ? List.copyOf(file.forks()) : List.of();
        String name = file.database().schema().name();
        this.means = threads.means("writer-" + name, clockMs);
        this.syncer = options.tape().isLive() ? Syncer.start(file) : Syncer.immediate(file);
        this.snapshots = new HeldSnapshots(threads.budget(), () -> copy().resume());
        this.reviews = new WriterReviews(threads.timer(), review -> model.execute(review, null));
        this.copy = new ServedCopy(this, file);
        this.index = new HostedIndex(this, clockMs, threads.administration(), () -> owner.connectedChanged(served));
        serve(history());
        this.compactor = new Compactor(file, options.tape().isLive() ? task -> model.execute(task, null) : null, System::nanoTime);
        this.policy = new CompactionPolicy(clockMs.getAsLong(), DatabaseHost::below);
        this.discarded = file.discarded();
        if (facts.facts() != null) {
            copy.beginAsBackup();
        }
        looks.add(threads.timer().scheduleWithFixedDelay(() -> model.execute(this::compactIfDue, null), COMPACTION_LOOK_SECONDS, COMPACTION_LOOK_SECONDS,
                TimeUnit.SECONDS));
        if (options.tape().isLive()) {
            looks.add(threads.timer().scheduleWithFixedDelay(this::rewriteIfFailed, REWRITE_CHECK_MS, REWRITE_CHECK_MS, TimeUnit.MILLISECONDS));
            Runnable tidying = () -> file.tidyKept(options.tape().dateMs());
            looks.add(threads.timer().scheduleWithFixedDelay(() -> threads.administration().execute(tidying), 1, KEPT_LOOK_MINUTES, TimeUnit.MINUTES));
        }
    }

    WriterReviews reviews() {
        return reviews;
    }

    /**
     * Opens a file and makes a database to be served of it.
     *
     * @param onCompacted called, on any thread, after each compaction of the file
     * @throws OvsdbException when the file cannot be used, or what is remembered of its part among copies
     */
    public static DatabaseHost open(Path path, ServerOptions options, FileLocks locks, WorkerThreads threads, LongSupplier clockMs,
            Runnable onCompacted, DatabaseOwner owner) {
        return new DatabaseHost(path, options, locks, threads, clockMs, onCompacted, owner);
    }

    /** Makes what serves the database as the file has it now. */
    private void serve(History history) {
        facts.setSchema(file.database().schema().text());
        served = new ServedDatabase(file.database().schema(), history, threads.budget());
        FileJournal journal = new FileJournal(file, syncer, uuids, options.tape()::dateMs, served.timings().write(), options.archive() != null,
                () -> copy().syncedIndex());
        model = new ActiveBackup(file.database(), this, journal, served, options.durability() == Durability.ALWAYS, means);
        served.serve(model);
        index.shown(file.applied().index());
        served.beforeCommit(() -> index.shown(shownRecord()));
        intake = new SourceIntake(file, journal, model.execution().transactor(), served);
    }

    private History history() {
        History history = new History(file.historyStart().id());
        file.history().forEach(entry -> history.replay(entry.position().id(), entry.changes(), entry.provenance()));
        return history;
    }

    private static long below(long bound) {
        return ThreadLocalRandom.current().nextLong(bound);
    }

    /** Whether the database is that of a file, by whatever name. */
    public boolean isOf(Path other) {
        try {
            return path.equals(other) || Files.isSameFile(path, other);
        } catch (IOException missing) {
            return false;
        }
    }

    public ServedDatabase served() {
        return served;
    }

    /** The model that serves the database now. */
    ActiveBackup model() {
        return model;
    }

    DatabaseFile file() {
        return file;
    }

    public Syncer syncer() {
        return syncer;
    }

    /** The time that records tell, in ms since 1970. */
    long dateMs() {
        return options.tape().dateMs();
    }

    /** Where work is done whose length grows with the database. */
    Executor readers() {
        return threads.encoders();
    }

    MemoryBudget budget() {
        return threads.budget();
    }

    HeldSnapshots snapshots() {
        return snapshots;
    }

    /** Computes something on the writer, with nothing half done. Fails once the file is closed. */
    <T> CompletableFuture<T> onWriter(Supplier<T> action) {
        return CompletableFuture.supplyAsync(() -> {
            if (closed) {
                throw new OvsdbException(ErrorTag.ABORTED, path + ": the database was removed, or the server is stopping");
            }
            return action.get();
        }, task -> execution().executeInOrderHere(true, task));
    }

    /** Runs something there, and waits for it. */
    void awaitOnWriter(Runnable action) {
        onWriter(() -> {
            action.run();
            return null;
        }).join();
    }

    /** The file as one of the copies that servers have of the database. */
    ServedCopy copy() {
        return copy;
    }

    HostedIndex index() {
        return index;
    }

    /** Whether an operator, or a program that acts like one, promotes a backup. */
    boolean failsOverManually() {
        return options.failover().mode() == FailoverMode.MANUAL;
    }

    /** The position after the last record that is written. Any thread. */
    Position position() {
        return file.records().view().last();
    }

    public Path path() {
        return path;
    }

    /** The directory that holds the file. */
    public Path directory() {
        return directory;
    }

    /** Describes the stall of the file's disk; null when there is none. */
    String stall() {
        return DiskWatch.stall(directory);
    }

    /** Whether the disk is healthy enough for this server to take over from another one. Probes the disk. */
    CompletableFuture<Boolean> canTakeOver() {
        return DiskWatch.probe(directory).thenApply(fault -> fault == null && failure() == null && !isGone && hasRoom);
    }

    /** Disconnects the clients, so that they look for another server. */
    void dismissClients(String reason) {
        owner.dismissClients(reason);
    }

    /** The position before the oldest record. Any thread. */
    public Position firstPosition() {
        return file.records().view().first();
    }

    /** How long the file is. Any thread. */
    public long sizeBytes() {
        return file.sizeBytes();
    }

    /** What the records after an index change: a line for each table. Reads them; any thread but the writer and I/O loops. */
    List<String> changesAfter(long index) {
        return RowCounts.after(index, file.records().view()).lines();
    }

    /** As {@link dev.understudy.serve.transact.ServiceModel#stored}. */
    StoredRecords stored() {
        return isRewriting() ? null : file.stored(shownRecord());
    }

    /** The index of the last record that clients see. Call on the writer. */
    long shownRecord() {
        ReleaseGate gate = execution().transactor().gate();
        return gate.isOpen() ? file.applied().index() : gate.shown();
    }

    /** Keeps a copy of the file as it is now. Any thread that may wait. */
    Path keepCopy() {
        return file.keep(options.tape().dateMs());
    }

    /** What is remembered of the part among copies. */
    FactsFile facts() {
        return facts;
    }

    /**
     * The last epoch in a file that came without its facts, if the file shows that a server was active and another one took its place. Otherwise
     * {@link Epoch#NONE}: a copy may begin a new pair.
     */
    Epoch successorOf(ServerId server) {
        if (forks.stream().noneMatch(fork -> fork.active().equals(server.name())) || forks.getLast().active().equals(server.name())) {
            return Epoch.NONE;
        }
        return new Epoch(forks.getLast().epoch(), new ServerId(forks.getLast().active()));
    }

    /** Does something a little later, on the timer's thread. */
    void later(Runnable action) {
        threads.timer().schedule(action, RETRY_MS, TimeUnit.MILLISECONDS);
    }

    public boolean isCompacting() {
        return compactor.isRunning();
    }

    /** Serves clients so, from the transactions on that come after this. Any thread. */
    void serve(ClientService service) {
        requested = service;
        model.serve(service);
    }

    /** The same at once, on the writer. */
    void serveNow(ClientService service) {
        requested = service;
        model.serveNow(service);
        forwarding().ifPresent(present -> present.forwarder().review());
        if (service instanceof ClientService.Active) {
            offline.redo(this, owner);
        }
    }

    /** Empty unless the database takes part in a pair, with {@code --forward-writes}. */
    Optional<PairForwarding> forwarding() {
        return Optional.ofNullable(forwarding);
    }

    void setForwarding(PairForwarding next) {
        forwarding = next;
    }

    /** Answers a message of the active server or of a backup. Thread-safe. */
    CompletableFuture<byte[]> answer(ServerId from, byte[] message) {
        JsonReader reader = new JsonReader(message);
        reader.beginObject();
        String word = reader.nextMember() ? reader.name() : "";
        if (word.equals(Siblings.LOAD)) {
            return owner.answerLoad(reader);
        } else if (word.equals(Siblings.MANAGE)) {
            return owner.answerManagement(reader);
        }
        return forwarding().map(present -> present.answer(from, word, reader))
                .orElseGet(() -> CompletableFuture.completedFuture(ForwardMessage.verdict(false)));
    }

    /** As {@link dev.understudy.pair.peering.LocalServer#answerVerification}. */
    CompletableFuture<byte[]> answerVerification(ServerId from, byte[] question) {
        return IndexExchange.isQuestion(question) ? CompletableFuture.completedFuture(index.answer(from, question)) : served.answerVerification(question);
    }

    /** Whether the file has records that clients do not see yet. Thread-safe. */
    boolean hasUnapplied() {
        return position().index() > file.applied().index();
    }

    /** What clients may do, or how they are told of it, has changed. Any thread. */
    void tellOfService() {
        owner.serviceChanged(served);
    }

    /** Serves what the file holds now, with a new history and perhaps another schema. On the writer, with nothing half done. */
    void serveAnother(Position at) {
        ServedDatabase before = served;
        succeed(at);
        // A promotion may arrive meanwhile.
        for (ClientService service = requested; !model.service().equals(service); service = requested) {
            model.serveNow(service);
        }
        owner.replaced(before, served);
    }

    /**
     * Frees the contents to make room for others; the file stays as it is. Clients are disconnected and refused until {@link #serveAnother}, and nothing may
     * change the database until then. Completes when the rows are garbage. Thread-safe.
     */
    CompletableFuture<Void> dropContents() {
        return onWriter(() -> {
            LOG.warn("{}: disconnecting all clients until the new contents are loaded, because the old ones do not fit into memory beside them; "
                    + "to avoid that, give the server {}", served.name(), MemoryBudget.LARGER_HEAP);
            Database empty = new Database(served.schema(), uuids);
            file.unload(empty);
            served.dropContents(empty);
            owner.connectedChanged(served);
            dismissClients("database " + served.name() + " is loading new contents");
            return snapshots.hurry();
        }).thenCompose(released -> released);
    }

    /**
     * Serves the file's contents again, after others failed to replace them. Reads the file, and waits for the writer.
     *
     * @throws OvsdbException when the file cannot be read
     */
    void reloadContents() {
        Position at = file.applied();
        Database contents = file.stateAt(at, Predecessor.NONE);
        awaitOnWriter(() -> {
            file.adopt(contents);
            serveAnother(at);
        });
    }

    private void succeed(Position at) {
        ActiveBackup before = model;
        snapshots.hurry();
        serve(new History(at.id()));
        if (!before.execution().transactor().gate().isOpen()) {
            copy.served(at, before.service());
        }
        before.execution().succeedBy(model.execution());
    }

    /** What executes the transactions of the database. */
    Execution execution() {
        return model.execution();
    }

    /** What takes in what a source decided; for as long as the database has this schema. */
    SourceIntake intake() {
        return intake;
    }

    private void compactIfDue() {
        if (!closed && !isRewriting() && policy.isDue(clockMs.getAsLong(), file.recordsSinceCompaction(), file.sizeBytes(), file.baseBytes())) {
            compactNow(DatabaseFile.History.KEPT);
        }
    }

    /** After a failed sync the file counts as durable again only once it has been rewritten. The probe spares a disk that still fails. */
    private void rewriteIfFailed() {
        if (file.needsRewriting()) {
            DiskWatch.probe(directory).thenAccept(fault -> model.execute(() -> {
                if (fault == null && !closed && !isRewriting() && file.needsRewriting()) {
                    compactNow(DatabaseFile.History.KEPT);
                }
            }, null));
        }
    }

    private boolean isRewriting() {
        return compactor.isRunning() || copy.isRewriting() || !model.isAvailable();
    }

    private CompletableFuture<Void> compactNow(DatabaseFile.History history) {
        policy.compacted(clockMs.getAsLong(), DatabaseHost::below);
        DatabaseSnapshot rows = file.database().snapshot();
        return compactor.start(rows, history, options.tape().dateMs(), snapshots.hold(served, rows, () -> { })).thenRun(onCompacted);
    }

    /**
     * Compacts the file, and returns when that is done.
     *
     * @throws OvsdbException when it failed
     */
    void compact() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        model.execute(() -> compact(done), null);
        try {
            done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof OvsdbException error ? error : e;
        }
    }

    private void compact(CompletableFuture<Void> done) {
        if (closed) {
            done.completeExceptionally(new OvsdbException(ErrorTag.IO_ERROR, path + ": cannot compact, because the database was closed"
                    + "; it was removed, or the server is stopping"));
        } else if (isRewriting()) {
            later(() -> model.execute(() -> compact(done), null));
        } else {
            // Who asks for it expects nothing but the contents in the file, as with the peer; unless other servers go on from the recent records.
            compactNow(facts.facts() == null ? DatabaseFile.History.DROPPED : DatabaseFile.History.KEPT).whenComplete((nothing, failure) -> {
                if (failure == null) {
                    done.complete(null);
                } else {
                    done.completeExceptionally(failure);
                }
            });
        }
    }

    /**
     * Brings the database under another schema, in the file and in memory, at once or not at all.
     *
     * @param before what serves the database now; when that is another already, nothing happens
     * @param then gets what serves the database afterwards, on the writer and before the next transaction
     * @return the result of {@code then}; or fails with an {@link OvsdbException} as its cause
     */
    CompletableFuture<Void> convert(ServedDatabase before, DatabaseSchema schema, Function<ServedDatabase, CompletableFuture<Void>> then) {
        CompletableFuture<ServedDatabase> done = new CompletableFuture<>();
        // Attached before the writer starts: otherwise it could run late, on the caller's thread.
        CompletableFuture<Void> result = done.thenCompose(then);
        long deadlineMs = clockMs.getAsLong() + CONVERSION_WAIT_LIMIT_MS;
        model.execution().executeLong(() -> convert(before, schema, deadlineMs, done));
        return result;
    }

    private void convert(ServedDatabase expected, DatabaseSchema schema, long deadlineMs, CompletableFuture<ServedDatabase> done) {
        Transactor transactor = model.execution().transactor();
        try {
            String name = expected.name();
            if (closed || served != expected) {
                throw new OvsdbException(ErrorTag.ABORTED, "database " + name + " was removed or converted by another request"
                        + "; this conversion was not applied");
            } else if (transactor.refusesWriters()) {
                throw new OvsdbException(ErrorTag.NOT_ALLOWED, "conversion is not allowed for read-only database " + name);
            } else if (isRewriting() || !snapshots.hurry().isDone()) {
                later(() -> model.execution().executeLong(() -> convert(expected, schema, clockMs.getAsLong() + CONVERSION_WAIT_LIMIT_MS, done)));
            } else if (!transactor.gate().isEmpty() || !settled().isDone() || model.service() instanceof ClientService.Draining) {
                if (clockMs.getAsLong() >= deadlineMs) {
                    throw new OvsdbException(ErrorTag.TIMED_OUT, "cannot convert the schema while earlier transactions are not committed yet; try again");
                }
                transactor.setPaused(true);
                later(() -> model.execution().executeLong(() -> convert(expected, schema, deadlineMs, done)));
            } else {
                convert(schema);
                done.complete(served);
            }
        } catch (RuntimeException | Error e) {
            transactor.setPaused(false);
            done.completeExceptionally(e);
        }
    }

    private void convert(DatabaseSchema schema) {
        Conversion conversion = Conversion.prepare(file.database(), schema, threads.budget(), served.dataBytes());
        Position position = file.convert(conversion, "converted by ovsdb-server", options.tape().dateMs());
        succeed(position);
        model.execution().transactor().gate().showAhead(position.index());
        copy.converted(position);
    }

    /** Converts a recorder's copy, as its source has done. Fails with an {@link OvsdbException} as its cause if the rows do not fit the schema. */
    CompletableFuture<Void> convertCopy(DatabaseSchema schema) {
        return onWriter(() -> {
            boolean isFree = !isRewriting() && snapshots.hurry().isDone();
            if (isFree) {
                Conversion conversion = Conversion.prepare(file.database(), schema, threads.budget(), served.dataBytes());
                serveAnother(file.convert(conversion, "converted as at the source", dateMs()));
            }
            return isFree;
        }).thenCompose(isDone -> isDone ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> { }, this::later).thenCompose(_ -> convertCopy(schema)));
    }

    /** Done when the last conversion is committed; fails when it may not last. */
    CompletableFuture<Void> settled() {
        return failure() == null ? model.execution().settled() : CompletableFuture.failedFuture(failure());
    }

    /** Lets records of the file hold differences of columns from now on. */
    public void enableColumnDiffs() {
        model.execute(file::enableColumnDiffs, null);
    }

    /** What is wrong with the file, or null. */
    OvsdbException failure() {
        return file.failure();
    }

    /** Finds out what became of the file without being told. For a thread that may wait for the disk. */
    public synchronized void look() {
        isGone = !file.look();
        hasRoom = file.roomBytes() >= ROOM_MIN_BYTES;
        discarded = file.discarded();
        damage = file.damage();
    }

    void setSaveFailure(String reason) {
        saveFailure = reason;
    }

    /** What is known of the file. Any thread; nothing waits. */
    public HealthFacts.Storage storage() {
        OvsdbException failure = failure();
        return new HealthFacts.Storage(path, failure == null ? saveFailure : failure.getMessage(), file.needsRewriting(), isGone, hasRoom,
                discarded, damage, copy.awaitsRetry());
    }

    /** Executes nothing more and closes the file. Waits. */
    @Override
    public void close() {
        looks.forEach(look -> look.cancel(false));
        reviews.close();
        CompletableFuture<Void> idle = new CompletableFuture<>();
        model.execute(() -> {
            closed = true;
            model.execution().retire();
            compactor.close();
            idle.complete(null);
        }, null);
        idle.completeOnTimeout(null, CLOSE_LIMIT_SECONDS, TimeUnit.SECONDS).join();
        syncer.close();
        OfflineChange.remember(file, facts, model.isAvailable());
        facts.close();
        file.close();
    }

    OfflineChange offline() {
        return offline;
    }
}
