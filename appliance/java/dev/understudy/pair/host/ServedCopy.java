package dev.understudy.pair.host;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.CopyEvents;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.RecordLog;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Batch;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Transactor;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.Spool;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that is served from a file, as one of the copies that several servers have of it. In every role but the active one, what is in memory is what is
 * released, and the file may have more; the active one executes ahead of what is released, and holds back what comes of that.
 *
 * <p>What is asked of the copy is done on the database's writer, in the order in which it was asked. When that is idle, it is done by the thread that asks.
 */
final class ServedCopy implements LocalCopy {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    /** How much is applied to the database before others get their turn, in bytes of records. */
    private static final int APPLIED_AT_ONCE_BYTES = 64 << 10;

    private final DatabaseHost host;
    private final DatabaseFile file;
    private final CopyLog log;
    private final CopyRewriting rewriting;
    private final SyncedPositions synced;
    private final CopyRecovery recovery = new CopyRecovery();
    private volatile CopyEvents events;
    private volatile PairModel model = PairModel.STANDALONE;
    /** Null until the database takes part in replication or is configured with a partner. */
    private volatile UuidAtom serverId;
    /** Whether something that was appended could not be written. */
    private volatile boolean appendFailed;
    /** Whether clients are served as those of an active server, as far as the participant knows. Used by the participant. */
    private boolean leads;
    /** Whether somebody looks for readers who wait too long. Used on the writer. */
    private boolean isPatient;
    /** Where to ask for releases now. Used by the participant. */
    private Releases releases = new Releases();
    /** Whether the database may be ahead of what is released. What follows is used on the writer. */
    private boolean executes = true;
    /** Whether there is a task that applies what is released. */
    private boolean applying;
    /** Up to which index was told that records are written. */
    private long told;
    /** What was asked while other contents are being loaded; null at other times. */
    private volatile List<Runnable> postponed;
    /** Whether released records wait for a reader of a snapshot. */
    private boolean isDelayed;

    /**
     * Up to which index records are released, for the writer, who may get to that later and then needs to know the last only. One of these is for as long
     * as the copy has one role and nothing is appended to it: what is released after that must be shown after it.
     */
    private static final class Releases {
        private final AtomicBoolean waiting = new AtomicBoolean();
        private volatile long index;
        private boolean isVoid;

        /** Asks for a release; returns whether the writer must be told. */
        boolean ask(long upTo) {
            index = upTo;
            return waiting.compareAndSet(false, true);
        }

        /** Has done what was asked for last, if it counts; who asks from now on must tell the writer again. */
        void carryOut(LongConsumer release) {
            waiting.set(false);
            if (!isVoid) {
                release.accept(index);
            }
        }

        /** The records that came before could not be appended: the index does not mean those that the file has. On the writer. */
        void makeVoid() {
            isVoid = true;
        }
    }

    ServedCopy(DatabaseHost host, DatabaseFile file) {
        this.host = host;
        this.file = file;
        this.log = new CopyLog(file.records().view(), host.budget());
        this.rewriting = new CopyRewriting(host, file, this);
        this.synced = new SyncedPositions(host.syncer(), position -> events.durable(position), this::fail);
    }

    /**
     * From now on nothing is shown that is not released, and writers wait until it is known how clients are to be served. Readers go on. The answer is the
     * position of the last record that is shown, once that is on disk.
     */
    CompletableFuture<Position> begin() {
        CompletableFuture<Position> begun = new CompletableFuture<>();
        host.execution().executeInOrder(() -> {
            Position shown = file.position();
            beginNow(new ClientService.Draining(Epoch.NONE));
            host.syncer().sync(failure -> begun.complete(shown));
        });
        return begun;
    }

    /** The index up to which the file is on disk; -1 if the database takes no part in replication. */
    long syncedIndex() {
        return transactor().gate().isOpen() ? -1 : synced.index();
    }

    /** The same as {@link #begin} for a file whose last records may not be committed: clients are served as by a backup. Before anybody is served. */
    void beginAsBackup() {
        executes = false;
        beginNow(new ClientService.Backup("starting"));
    }

    private void beginNow(ClientService service) {
        served(file.applied(), service);
        if (!isPatient) {
            isPatient = true;
            host.reviews().add(() -> transactor().startPatientReads());
        }
    }

    /** From now on everything that is in the file is shown, and what is executed as soon as it is written. Nothing may be asked by a participant any more. */
    CompletableFuture<Void> end() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        onWriter(true, () -> {
            transactor().gate().open();
            transactor().publishReleased();
            catchUp();
            file.release(Long.MAX_VALUE);
            ended.complete(null);
        });
        return ended;
    }

    /** Tells somebody what becomes of the copy, from now on, and first how much of it is on disk. Called once, before anything is asked of it. */
    void tell(CopyEvents listener) {
        events = listener;
        onWriter(false, () -> synced.sync(file.position()));
    }

    /** Sets the name of this server in its pair. The "sid" in "_Server" is derived from it, so it outlasts restarts and new disks. Any thread. */
    void setServer(ServerId name) {
        UUID id = UUID.nameUUIDFromBytes(name.name().getBytes(StandardCharsets.UTF_8));
        serverId = UuidAtom.of(id.getMostSignificantBits(), id.getLeastSignificantBits());
        host.tellOfService();
    }

    /** The "sid" in "_Server"; null unless the database is shown as clustered. Any thread. */
    UuidAtom serverId() {
        return isShownAsClustered() ? serverId : null;
    }

    /** Says what "_Server" is to tell of the database while other servers have it. Any thread. */
    void setModel(PairModel wanted) {
        model = wanted;
        if (wanted == PairModel.CLUSTERED) {
            host.index().start();
        }
        host.tellOfService();
    }

    /** Whether clients are told that they may have to find the leader of the database. Any thread. */
    boolean isShownAsClustered() {
        return serverId != null && model == PairModel.CLUSTERED;
    }

    /** What executes the database's transactions; for the writer. */
    Transactor transactor() {
        return host.execution().transactor();
    }

    /** Has something done on the writer, with nothing half done. */
    void onWriter(boolean mayTakeLong, Runnable action) {
        onWriterAnyway(mayTakeLong, () -> {
            if (postponed == null) {
                action.run();
            } else {
                postponed.add(action);
            }
        });
    }

    /** The same, also while other contents are being loaded. */
    void onWriterAnyway(boolean mayTakeLong, Runnable action) {
        host.execution().executeInOrderHere(mayTakeLong, () -> guarded(action));
    }

    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** A reader has released its snapshot, so writes may continue. The end of this task's batch wakes those of clients. Thread-safe. */
    void resume() {
        host.execution().executeInOrder(() -> {
            if (isDelayed) {
                isDelayed = false;
                onWriter(false, () -> show(false));
            }
        });
    }

    @Override
    public boolean hasRecovered() {
        return recovery.isDue(fileState(), nowMs());
    }

    boolean awaitsRetry() {
        return recovery.isPending();
    }

    private CopyRecovery.FileState fileState() {
        if (file.failure() == null) {
            return CopyRecovery.FileState.SOUND;
        }
        return file.needsRewriting() || !host.storage().hasRoom() ? CopyRecovery.FileState.UNWRITABLE : CopyRecovery.FileState.DOUBTFUL;
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Something failed that was asked. Any thread. */
    void fail(Throwable failure) {
        CopyRecovery.FileState state = fileState();
        if (!(failure instanceof OvsdbException)) {
            LOG.error("{}: internal error while updating the local database; please report this bug", host.served().name(), failure);
        }
        events.failed(String.valueOf(failure.getMessage()));
        if (state != CopyRecovery.FileState.SOUND || (failure instanceof OvsdbException error && error.tag() == ErrorTag.IO_ERROR)) {
            recovery.failed(state, nowMs()); // Not before: a recovery is told after the failure.
        }
    }

    @Override
    public RecordLog log() {
        return log;
    }

    @Override
    public void advanceLog() {
        if (appendFailed) {
            appendFailed = false;
            log.forgetAppended();
            releases = new Releases();
        }
        log.advance(file.records().view());
    }

    /** The writer has written what it executed, and nobody has been told. */
    private void written() {
        Position last = file.position();
        if (last.index() > told) {
            told = last.index();
            synced.sync(last);
            events.written(last);
        }
    }

    @Override
    public void append(List<? extends LogEntry> entries) {
        List<LogRecord> records = entries.stream().map(LogRecord.class::cast).toList();
        log.append(records);
        Releases ofThese = new Releases();
        releases = ofThese;
        onWriter(false, () -> appendNow(records, ofThese));
    }

    private void appendNow(List<LogRecord> records, Releases ofThese) {
        boolean written = false;
        try {
            if (file.position().index() + 1 == records.getFirst().position().index()) {
                file.appendVerbatim(records);
                file.flush();
                written = true;
                recovery.succeeded();
                told = file.position().index();
                synced.sync(file.position());
            }
        } finally {
            if (!written) {
                file.rewind();
                ofThese.makeVoid();
                appendFailed = true;
            }
        }
    }

    @Override
    public void appendFork(Epoch epoch, Position parent, String reason) {
        onWriter(false, () -> {
            boolean isApplied = file.applied().equals(file.position());
            Position position = file.appendFork(epoch.number(), epoch.active().name(), reason, host.dateMs());
            try {
                file.flush();
            } catch (RuntimeException | Error e) {
                file.rewind();
                throw e;
            }
            told = position.index();
            synced.sync(position);
            if (isApplied) {
                transactor().applied(List.of(new HistoryEntry(position, Changes.NONE, Provenance.NONE)));
            }
        });
    }

    @Override
    public void release(long index) {
        Releases now = releases;
        if (now.ask(index)) {
            onWriter(false, () -> now.carryOut(upTo -> {
                transactor().gate().release(upTo);
                file.release(upTo);
                show(false);
            }));
        }
    }

    /** Shows what is released, and, unless this server executes, first brings the database so far. */
    private void show(boolean mayTakeLong) {
        if (executes) {
            transactor().publishReleased();
            return;
        } else if (host.snapshots().delaysWrites()) {
            isDelayed = true;
            return;
        }
        long end = Math.min(transactor().gate().released(), file.position().index());
        boolean isDone = apply(end, mayTakeLong);
        host.forwarding().ifPresent(forwarding -> forwarding.forwarder().shown());
        if (!isDone && !applying) {
            applying = true;
            onWriter(true, () -> {
                applying = false;
                show(true);
            });
        }
    }

    /** Brings the database up to an index, or some way there; returns whether it is there. */
    private boolean apply(long end, boolean mayTakeLong) {
        List<LogRecord> records = file.records().view().read(file.applied().index(), end, APPLIED_AT_ONCE_BYTES);
        if (!mayTakeLong && !records.isEmpty() && records.getFirst().size() > APPLIED_AT_ONCE_BYTES) {
            return false;
        }
        List<HistoryEntry> applied = new ArrayList<>(records.size());
        try {
            for (LogRecord record : records) {
                applied.add(file.apply(record));
            }
        } finally {
            transactor().applied(applied);
        }
        return file.applied().index() >= end;
    }

    @Override
    public void serve(ClientService service) {
        boolean led = leads;
        leads = !(service instanceof ClientService.Backup);
        releases = new Releases();
        onWriter(leads && !led, () -> serveNow(service));
    }

    private void serveNow(ClientService service) {
        boolean isBackup = service instanceof ClientService.Backup;
        if (!isBackup) {
            catchUp();
        }
        host.serveNow(service);
        if (isBackup && (executes || !transactor().gate().isEmpty())) {
            stepDown();
        } else if (service instanceof ClientService.Draining) {
            events.drained(file.position());
        }
    }

    /** Brings the database up to the end of the file, so that transactions can be executed on it. */
    private void catchUp() {
        while (!executes) {
            executes = apply(file.position().index(), true);
        }
    }

    /** Takes back what is not released, and ends the sessions that wait to be told of it. */
    private void stepDown() {
        executes = false;
        List<Batch.Executed> undone = transactor().takeBack();
        file.adopt(file.database(), file.records().view().at(transactor().index()));
        Set<PendingTransaction.Client> lost = new HashSet<>();
        for (Batch.Executed one : undone) {
            if (one.isChange() && one.transaction() != null && lost.add(one.transaction().client())) {
                one.transaction().client().outcomeUnknown(one.transaction());
            }
        }
        for (Batch.Executed one : undone) {
            if (one.transaction() != null && !lost.contains(one.transaction().client())) {
                host.model().transact(one.transaction(), null);
            }
        }
        show(false);
    }

    @Override
    public void withReleased(BiConsumer<Position, HistorySnapshot> reader) {
        onWriter(false, () -> reader.accept(file.records().view().at(transactor().gate().shown()),
                new HistorySnapshot(transactor().releasedContents(), host.served().history().head())));
    }

    @Override
    public Runnable hold(DatabaseSnapshot snapshot, Runnable hurry) {
        ServedDatabase served = host.served();
        Runnable release = host.snapshots().hold(served, snapshot, hurry);
        if (served.schema() != snapshot.schema() || !served.model().isAvailable()) {
            hurry.run();
        }
        return release;
    }

    @Override
    public Spool newSpool() {
        return new Spool(FilePaths.followLinks(host.path()));
    }

    @Override
    public void cut(Position end, boolean losesWrites) {
        rewriting.cut(end, losesWrites);
    }

    @Override
    public void install(Position at, Contents contents, boolean losesWrites) {
        rewriting.install(at, contents, losesWrites);
    }

    @Override
    public void settle(Runnable then) {
        onWriter(false, then);
    }

    @Override
    public void save(PersistentFacts facts) {
        host.facts().save(facts);
    }

    @Override
    public void setSaveFailure(String reason) {
        host.setSaveFailure(reason);
    }

    @Override
    public String stall() {
        return host.stall();
    }

    @Override
    public void heardOf(Epoch epoch) {
        if (isSupersededBy(epoch) && stall() != null) {
            onWriter(false, () -> {
                if (isSupersededBy(epoch)) {
                    String reason = "the disk is stalled, and " + epoch.active() + " is active now";
                    LOG.warn("{}: disconnecting clients: {}", host.served().name(), reason);
                    host.serveNow(new ClientService.Refusing(epoch, reason, true));
                    host.dismissClients(reason);
                }
            });
        }
    }

    private boolean isSupersededBy(Epoch epoch) {
        ClientService service = host.model().service();
        return service instanceof ClientService.Active active && epoch.isAfter(active.epoch())
                || service instanceof ClientService.Refusing refusing && epoch.isAfter(refusing.epoch());
    }

    // ---- for the rewriting of the file, on the writer ----

    /** Whether the file is being cut or replaced, or is about to be. Any thread. */
    boolean isRewriting() {
        return rewriting.isRunning() || postponed != null;
    }

    CopyEvents events() {
        return events;
    }

    /** Keeps the database as it is: all that is asked of the copy from now on waits for {@link #endPostponing}. */
    void beginPostponing() {
        postponed = new ArrayList<>();
    }

    void endPostponing() {
        List<Runnable> actions = postponed;
        postponed = null;
        for (Runnable action : actions) {
            if (postponed == null) {
                guarded(action);
            } else {
                postponed.add(action);
            }
        }
    }

    /** Serves other contents of the same schema. The provenance is as in {@link ServedDatabase#replaced}. */
    void show(Database next, Position at, Changes difference, ChangeDigest digest, Provenance provenance) {
        transactor().replace(next, at.index());
        cameTo(at);
        host.served().replaced(at.id(), difference, digest, true, false, provenance);
    }

    /** What is served is now what it is at a position, which is committed. */
    private void cameTo(Position at) {
        transactor().gate().reset(at.index());
        told = at.index();
        file.release(at.index());
    }

    /** The log ends at a position now. */
    void cutTo(Position end) {
        told = end.index();
        if (transactor().gate().released() > end.index()) {
            transactor().gate().reset(end.index());
        }
    }

    /** The database has another schema now. Other servers need a copy, if there are any. */
    void converted(Position at) {
        Optional.ofNullable(events).ifPresent(listener -> listener.installed(at));
    }

    /** Something else executes the database's transactions from now on, which holds it as it is at a position. */
    void served(Position at, ClientService service) {
        transactor().closeGate(at.index(), executed -> written());
        cameTo(at);
        host.serveNow(service);
    }
}
