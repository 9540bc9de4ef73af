package dev.understudy.cluster;

import dev.understudy.clusterfile.ClusterFile;
import dev.understudy.disk.LocalDisk;
import dev.understudy.engine.Changes;
import dev.understudy.engine.Database;
import dev.understudy.engine.DatabaseReplacement;
import dev.understudy.engine.DatabaseSnapshot;
import dev.understudy.engine.UuidSource;
import dev.understudy.json.JsonException;
import dev.understudy.json.JsonReader;
import dev.understudy.monitor.ChangeDigest;
import dev.understudy.monitor.History;
import dev.understudy.raft.Entry;
import dev.understudy.raft.LogListener;
import dev.understudy.raft.Member;
import dev.understudy.raft.MemberSettings;
import dev.understudy.raft.Proposals;
import dev.understudy.record.EphemeralColumns;
import dev.understudy.record.Position;
import dev.understudy.schema.DatabaseSchema;
import dev.understudy.schema.OvsdbException;
import dev.understudy.schema.SchemaReader;
import dev.understudy.socket.Remote;
import dev.understudy.storage.LoggedDatabase;
import dev.understudy.transact.DatabaseOwner;
import dev.understudy.transact.Execution;
import dev.understudy.transact.RandomUuids;
import dev.understudy.transact.ServedDatabase;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a database that several servers have in common: takes part in their cluster, and brings what is decided there to the database's writer. */
final class ClusterHost implements LogListener, AutoCloseable {
    /** How long to wait before something is tried again that needs a leader. */
    private static final int RETRY_MS = 10;
    /** How much of the log may wait for the writer, in bytes. */
    private static final int WAITING_LIMIT_BYTES = 16 << 20;
    /** An entry longer than this is not applied on the thread that brings it. */
    private static final int LONG_ENTRY_BYTES = 64 << 10;
    /** How long a close waits for the transaction that is being executed. */
    private static final int CLOSE_LIMIT_SECONDS = 5;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Execution.Means execution;
    private final DatabaseOwner owner;
    private final ClusterLocks locks;
    private final ClusterFile file;
    private final UuidSource uuids = new RandomUuids();
    /** Which start of this server it is, to tell answers to it from those to earlier ones. */
    private final String origin = UuidAtom.of(uuids.nextHigh(), uuids.nextLow()).toString();
    private final OutgoingTransactions outgoing = new OutgoingTransactions(this);
    private final IncomingTransactions incoming = new IncomingTransactions(this);
    private final ClusterCompaction compaction;
    private final ClusterStateMachine copy;
    private final ClusterMembership membership;
    private final ClusterRevival revival;
    private final ClusterAvailability availability;
    private final ClusterContacts contacts;
    private final ClusterConversion conversion = new ClusterConversion(this);
    private final Semaphore waiting = new Semaphore(WAITING_LIMIT_BYTES);
    private volatile Member member;
    private volatile ServedDatabase served;
    private volatile ClusteredModel model;
    /** Whether the contents are known; used by the thread that tells of the log. */
    private boolean isLoaded;
    private volatile boolean isClosed;
    private volatile Path gone;
    private volatile long sizeBytes;

    /**
     * Opens the file. Nothing else happens before {@link #start}.
     *
     * @throws OvsdbException when the file cannot be used
     */
    ClusterHost(Path path, ClusterResources means, DatabaseOwner owner, ClusterLocks locks) {
        this.owner = owner;
        this.locks = locks;
        this.file = open(path, means);
        this.execution = means.execution().apply(name());
        this.compaction = new ClusterCompaction(this, means.onCompacted());
        this.copy = new ClusterStateMachine(this, new Proposals(() -> member, this::proposeLater), compaction);
        this.membership = new ClusterMembership(this, file, means);
        this.revival = new ClusterRevival(this, file.directory(), execution.timer());
        this.availability = new ClusterAvailability(this, owner, execution.timer());
        this.contacts = new ClusterContacts(this, execution.timer());
        Database place = new Database(ServedDatabase.placeFor(name()), uuids);
        copy.begin(new LoggedDatabase(place, EphemeralColumns.NONE, new Position(UuidAtom.ZERO, 0, UuidAtom.ZERO)), 0, 0);
        install(place, UuidAtom.ZERO);
    }

    private static ClusterFile open(Path path, ClusterResources means) {
        ClusterFile file = ClusterFile.open(path, means.locks(), new LocalDisk());
        try {
            String address = file.header().localAddress();
            if (address.startsWith("unix:") && Remote.parse(address, means.runDirectory()).place() instanceof Remote.FilePlace socket) {
                file.makeWayFor(socket.path());
            }
            return file;
        } catch (OvsdbException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Takes part in the cluster, or begins to look for it. When this server has the database, waits a little for the others, so that clients find it.
     *
     * @throws OvsdbException when it cannot
     */
    void start() {
        membership.start();
        look();
        contacts.start();
        revival.start();
        availability.start();
    }

    private void install(Database database, UuidAtom id) {
        ServedDatabase next = new ServedDatabase(database.schema(), new History(id, database::atomCount), execution.readers());
        ClusteredModel nextModel = new ClusteredModel(database, this, copy.new OwnJournal(), compaction.before(next), execution);
        next.serve(nextModel);
        served = next;
        model = nextModel;
        copy.open(nextModel.execution().transactor());
    }

    /** Serves another database, of another schema. On the writer, with nothing half done. */
    void serve(LoggedDatabase next) {
        ServedDatabase before = served;
        Execution last = model.execution();
        install(next.database(), next.position().id());
        last.succeedBy(model.execution());
        if (!conversion.isAnswered(before, served)) {
            owner.replaced(before, served);
        }
    }

    // ---- what others here ask ----

    String name() {
        return file.header().name();
    }

    ServedDatabase served() {
        return served;
    }

    ClusteredModel model() {
        return model;
    }

    ClusterStateMachine copy() {
        return copy;
    }

    OutgoingTransactions outgoing() {
        return outgoing;
    }

    IncomingTransactions incoming() {
        return incoming;
    }

    ClusterMembership membership() {
        return membership;
    }

    ClusterConversion conversion() {
        return conversion;
    }

    ClusterAvailability availability() {
        return availability;
    }

    ClusterContacts contacts() {
        return contacts;
    }

    ClusterLocks locks() {
        return locks;
    }

    /** This server's part in the cluster, or null as long as it has none. */
    Member member() {
        return member;
    }

    /** Who leads, or null. */
    UuidAtom leader() {
        Member now = member;
        return now == null ? null : now.leader();
    }

    UuidAtom serverId() {
        return file.header().serverId();
    }

    /** The id of the cluster, or null when that is not known yet. */
    UuidAtom clusterId() {
        return membership.clusterId();
    }

    String origin() {
        return origin;
    }

    boolean leads() {
        return availability.leads();
    }

    long nowMs() {
        return execution.nowMs();
    }

    /** The time that records tell, in ms since 1970. */
    long dateMs() {
        return System.currentTimeMillis();
    }

    UuidSource uuids() {
        return uuids;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Does something on the writer, with nothing half done, after all that was asked before. Any thread. */
    void onWriter(Runnable action) {
        model.execution().executeInOrder(action);
    }

    /** The same a little later. */
    void later(Runnable action) {
        try {
            execution.timer().schedule(() -> onWriter(action), RETRY_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("{}: not trying again any more", name());
        }
    }

    private void proposeLater() {
        later(() -> copy.propose());
    }

    /** Becomes a member; what the log says comes while this runs. */
    void participate(MemberSettings settings) throws IOException {
        member = new Member(settings, this, availability.index());
    }

    /** Is no member for the moment, so that others do not count on this server. Waits. */
    void endMember() {
        Member last = member;
        member = null;
        if (last != null) {
            last.close();
            leadsNoMore();
        }
    }

    // ---- what the cluster says ----

    @Override
    public boolean begin(Path standalone) throws IOException {
        return file.extract(standalone, uuids, dateMs());
    }

    @Override
    public void restored(Path standalone, long term, long index) {
        DatabaseSchema schema = isLoaded ? served.schema() : null;
        LoggedDatabase next = LoggedDatabase.read(standalone, uuids, schema);
        isLoaded = true;
        compaction.restored(standalone.toFile().length());
        if (next.database().schema() == schema) {
            CompletableFuture<DatabaseSnapshot> present = new CompletableFuture<>();
            model.withSnapshot(present::complete, null);
            Changes changes = DatabaseReplacement.ready(present.join(), next.database());
            ChangeDigest digest = ChangeDigest.of(changes);
            onWriter(() -> copy.replace(next, term, index, () -> copy.show(changes, digest)));
        } else {
            onWriter(() -> copy.replace(next, term, index, () -> serve(next)));
        }
        onWriter(() -> {
            conversion.termBegan();
            membership.termBegan();
            availability.passed(index);
        });
    }

    @Override
    public boolean isIdle() {
        return waiting.availablePermits() == WAITING_LIMIT_BYTES;
    }

    @Override
    public void committed(long term, long index, byte[] text) {
        Entry entry = decode(index, text);
        int size = Math.min(text.length, WAITING_LIMIT_BYTES);
        waiting.acquireUninterruptibly(size);
        boolean isLong = text.length > LONG_ENTRY_BYTES || entry instanceof Entry.Conversion;
        model.execution().executeInOrderHere(isLong, () -> {
            waiting.release(size);
            guarded(() -> copy.committed(term, index, entry));
            availability.passed(index);
        });
    }

    /** Nothing that follows may be done before an entry that this server does not understand: it waits for another version. */
    private Entry decode(long index, byte[] text) {
        try {
            return Entry.decode(text);
        } catch (RuntimeException e) {
            revival.failed("entry " + index + " of the log cannot be applied: " + e.getMessage(), false);
            throw e;
        }
    }

    /** What the log says must be done, or this copy is worth nothing any more. */
    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            LOG.error("{}: what the cluster has decided does not fit this server's copy, which is given up", name(), e);
            revival.failed(String.valueOf(e.getMessage()), false);
        }
    }

    @Override
    public void termBegan(long term, long index) {
        model.execution().executeInOrderHere(false, () -> {
            copy.termBegan(term, index);
            conversion.termBegan();
            membership.termBegan();
            availability.passed(index);
        });
    }

    @Override
    public void leads(long term) {
        model.execution().executeInOrderHere(false, () -> {
            copy.leads(term);
            onWriter(() -> availability.leadershipChanged(copy.leading() != 0));
        });
    }

    @Override
    public void leadsNoMore() {
        onWriter(() -> {
            copy.leadsNoMore();
            availability.leadershipChanged(false);
        });
    }

    @Override
    public void leaderChanged() {
        availability.lookSoon();
    }

    @Override
    public void membersChanged(SortedMap<UuidAtom, String> members) {
        membership.changed(members);
    }

    /** Another member says something, or this one if it may be the leader itself; see {@link ClusterMessage} for the answers. Any thread. */
    @Override
    public CompletableFuture<byte[]> asked(byte[] text) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        JsonReader reader = new JsonReader(text);
        try {
            reader.beginObject();
            ClusterMessage message = reader.nextMember() ? ClusterMessage.of(reader.name()) : null;
            switch (message) {
                case TRANSACTIONS -> onWriter(() -> answer.complete(incoming.take(reader) ? ClusterMessage.YES : ClusterMessage.NO));
                case ANSWERS -> onWriter(() -> {
                    outgoing.answered(reader);
                    answer.complete(ClusterMessage.YES);
                });
                case CANCEL -> onWriter(() -> {
                    incoming.cancel(reader);
                    answer.complete(ClusterMessage.YES);
                });
                case POSITION -> onWriter(() -> answer.complete(copy.leading() == 0 || !availability.isAvailable() ? ClusterMessage.NO
                        : Long.toString(copy.committed().index()).getBytes(StandardCharsets.US_ASCII)));
                case CONVERT -> {
                    return conversion.convert(SchemaReader.read(reader));
                }
                case GREETING -> answer.complete(contacts.answer(reader));
                case LOCKS -> answer.complete(locks.take(this, reader));
                case HOLDERS -> {
                    locks.ask();
                    answer.complete(ClusterMessage.YES);
                }
                case JOIN, REMOVE, LISTEN -> {
                    return membership.asked(message, reader, text);
                }
                case null -> answer.complete(ClusterMessage.NO);
            }
        } catch (JsonException e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    @Override
    public void removed() {
        membership.removed();
    }

    @Override
    public void failed(String reason) {
        revival.failed(reason, true);
    }

    /**
     * Replaces the log by a snapshot, and returns when that is done.
     *
     * @throws OvsdbException when it failed
     */
    void compact() {
        compaction.compactAll();
    }

    /** The file that names this server. */
    Path path() {
        return file.path();
    }

    /** What the log and the snapshots take on the disk. As of the last {@link #look}. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Finds out what {@link #gone} and {@link #sizeBytes} say. Waits for the disk. */
    void look() {
        sizeBytes = file.sizeBytes();
        Member now = member;
        gone = now != null && !now.isInPlace() ? ClusterFile.directory(path()) : Files.exists(path()) ? null : path();
    }

    /** The file or the directory, if somebody has taken it away while this server runs; else null. */
    Path gone() {
        return gone;
    }

    /** Whether the database is that of a file, by whatever name. */
    boolean isOf(Path other) {
        return file.isOf(other);
    }

    /** Takes part no more, executes nothing more, and closes the file. Waits. */
    @Override
    public void close() {
        isClosed = true;
        availability.close();
        contacts.close();
        membership.close();
        revival.close();
        Member last = member;
        if (last != null) {
            last.close();
        }
        CompletableFuture<Void> idle = new CompletableFuture<>();
        model.execute(() -> {
            model.execution().retire();
            outgoing.takeAll().forEach(transaction -> transaction.client().canceled(transaction));
            idle.complete(null);
        }, null);
        idle.completeOnTimeout(null, CLOSE_LIMIT_SECONDS, TimeUnit.SECONDS).join();
        file.close();
    }
}
