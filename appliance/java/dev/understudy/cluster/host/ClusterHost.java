package dev.understudy.cluster.host;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.MemberDirectory;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.raft.BacklogThreshold;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.LogListener;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.cluster.raft.Proposals;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.OutgoingTransactions;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.forward.WaitingMessages;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.OldContents;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the parts of one clustered database, and routes what the log and the other members say to them. The parts do not know this class. */
final class ClusterHost implements LogListener, AutoCloseable {
    /** How long another member may take to lead. */
    static final int TRANSFER_LIMIT_MS = 3_000;
    /** How much of the log may wait for the writer, with a large heap. */
    private static final int WAITING_LIMIT_BYTES = 16 << 20;
    /** An entry takes about so many times its length while it is stored and applied. */
    private static final int ENTRY_COPIES = 5;
    /** How long a load waits for a compaction to let go of the contents that it has dropped. */
    private static final int COMPACTION_LIMIT_SECONDS = 60;
    /** An entry longer than this is not applied on the thread that brings it. */
    private static final int LONG_ENTRY_BYTES = 64 << 10;
    /** How long a close waits for the transaction that is being executed. */
    private static final int CLOSE_LIMIT_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterResources means;
    private final Execution.Means execution;
    private final DatabaseOwner owner;
    private final SharedLocks locks;
    private final ClusterFile file;
    private final UuidSource uuids = new RandomUuids();
    private final ClusterIdentity self;
    private final ClusterWriter writer;
    private final CommitProgress progress = new CommitProgress();
    private final MemberSupervisor supervisor;
    private final ElectionTimer electionTimer;
    private final ClusterMembership membership;
    private final ClusterAvailability availability;
    private final ClusterContacts contacts;
    private final ClusterForwarding forwarding;
    private final OutgoingTransactions outgoing;
    private final IncomingTransactions incoming;
    private final ClusterCompaction compaction;
    private final ClusterStateMachine copy;
    private final ClusterConversion conversion;
    private final int waitingLimitBytes;
    private final Semaphore waiting;
    private final Account waitingEntries;
    private final WaitingMessages waitingMessages;
    private volatile BacklogThreshold backlogThreshold = BacklogThreshold.DEFAULT;
    /** Whether the contents are known; used by the thread that tells of the log. */
    private boolean isLoaded;
    /** Whether the contents are wrong, so that they must be loaded even from a snapshot that is older. */
    private volatile boolean needsSnapshot;
    private volatile Path gone;
    private volatile long sizeBytes;

    /**
     * Opens the file. Nothing else happens before {@link #start}.
     *
     * @throws OvsdbException when the file cannot be used
     */
    ClusterHost(Path path, ClusterResources means, DatabaseOwner owner, SharedLocks locks) {
        this.means = means;
        this.owner = owner;
        this.locks = locks;
        this.file = ClusterFile.open(path, means.locks(), means.disk());
        this.self = new ClusterIdentity(file, UuidAtom.of(uuids.nextHigh(), uuids.nextLow()).toString());
        this.execution = means.execution().apply(self.database());
        this.writer = new ClusterWriter(execution);
        this.waitingLimitBytes = Math.clamp(execution.budget().partMinBytes() / 4, 1, WAITING_LIMIT_BYTES);
        this.waiting = new Semaphore(waitingLimitBytes);
        this.waitingEntries = execution.budget().open();
        this.waitingMessages = new WaitingMessages(execution.budget(), writer::run);
        this.supervisor = new MemberSupervisor(directory(), new SupervisorOwner());
        this.electionTimer = new ElectionTimer(file, supervisor, means.background());
        this.membership = new ClusterMembership(new MembershipOwner(), self, supervisor, means, execution.timer());
        this.availability = new ClusterAvailability(self, writer, progress, supervisor, membership::hasJoined, locks, electionTimer, owner, execution.timer());
        this.contacts = new ClusterContacts(self, supervisor, membership, electionTimer, availability::leads, execution.clockMs(), execution.timer());
        this.forwarding = new ClusterForwarding(self, writer, progress, supervisor, locks, leaderPosition(), availability::leads, contacts::status);
        this.outgoing = new OutgoingTransactions(forwarding, forwarding);
        this.incoming = new IncomingTransactions(forwarding, forwarding);
        this.compaction = new ClusterCompaction(writer, supervisor, availability::isAvailable, means.onCompacted());
        this.copy = new ClusterStateMachine(new CopyOwner(), writer, progress, new Proposals(supervisor::member, this::proposeLater), compaction, outgoing,
                incoming);
        this.conversion = new ClusterConversion(self, writer, progress, copy, supervisor);
        LoggedDatabase place = placeholder();
        copy.begin(place, 0, 0);
        install(place.database(), UuidAtom.ZERO);
    }

    private LoggedDatabase placeholder() {
        Database place = new Database(ServedDatabase.placeFor(self.database()), uuids);
        return new LoggedDatabase(place, EphemeralColumns.NONE, new Position(UuidAtom.ZERO, 0, UuidAtom.ZERO));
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
        supervisor.start();
        availability.start();
    }

    private void install(Database database, UuidAtom id) {
        ServedDatabase next = new ServedDatabase(database.schema(), new History(id, database::atomCount), execution.budget());
        ClusteredModel.Parts parts = new ClusteredModel.Parts(self, supervisor, membership, availability, contacts, outgoing, conversion, compaction);
        next.serve(new ClusteredModel(database, parts, copy.new OwnJournal(means.namesClients()), compaction.before(next), execution));
        writer.serve(next);
        copy.open(writer.transactor());
    }

    /** Serves another database, of another schema. On the writer, with nothing half done. */
    private void serve(LoggedDatabase next) {
        ServedDatabase before = served();
        Execution last = writer.execution();
        install(next.database(), next.position().id());
        last.succeedBy(writer.execution());
        if (!conversion.isAnswered(before, served())) {
            owner.replaced(before, served());
        }
    }

    private void proposeLater() {
        writer.later(copy::propose);
    }

    // ---- for the server and its operator ----

    ServedDatabase served() {
        return writer.served();
    }

    ClusterMembership membership() {
        return membership;
    }

    ElectionTimer electionTimer() {
        return electionTimer;
    }

    List<RoleChange> history() {
        return availability.history().all();
    }

    ClusterIdentity self() {
        return self;
    }

    MemberSupervisor supervisor() {
        return supervisor;
    }

    boolean leads() {
        return availability.leads();
    }

    LeaderPosition leaderPosition() {
        return new LeaderPosition(writer, progress, supervisor, availability);
    }

    SharedLocks.Decider lockDecider() {
        return forwarding;
    }

    MemberStatus status() {
        return contacts.status();
    }

    long nowMs() {
        return execution.nowMs();
    }

    ClusterState state() {
        MemberCondition condition = supervisor.failure() != null ? MemberCondition.FAILED
                : membership.isLeaving() ? MemberCondition.LEAVING
                : !membership.hasJoined() ? MemberCondition.JOINING
                : availability.isConnected() ? MemberCondition.MEMBER : MemberCondition.DISCONNECTED;
        return new ClusterState(self.database(), membership.clusterId(), file.header().serverId(), self.address(), condition, membership.remotes(),
                membership.obstacle(), electionTimer.ms(), electionTimer.nextMs(), contacts.disconnections(),
                Objects.requireNonNullElse(status(), MemberStatus.OUTSIDE), file.path(), sizeBytes);
    }

    void setBacklogThreshold(BacklogThreshold threshold) {
        backlogThreshold = threshold;
        Optional.ofNullable(supervisor.member()).ifPresent(member -> member.setBacklogThreshold(threshold));
    }

    /** The best member to lead next: one that answers, with most of the log. Null when there is no other voter. */
    MemberStatus.Peer nearest() {
        MemberStatus status = status();
        return status == null ? null : status.members().stream().filter(peer -> peer.votes() && !peer.id().equals(self.id()))
                .max(Comparator.comparing(MemberStatus.Peer::isConnected).thenComparingLong(MemberStatus.Peer::matchIndex)).orElse(null);
    }

    /** Has another member lead, if this one does and another takes over within the limit. */
    void handOver(int limitMs) {
        Member member = supervisor.member();
        MemberStatus.Peer next = member != null && leads() ? nearest() : null;
        if (next != null) {
            try {
                member.transfer(next.id(), limitMs);
            } catch (IOException e) {
                LOG.debug("{}: cannot transfer leadership: {}", self.database(), e.getMessage());
            }
        }
    }

    Path path() {
        return file.path();
    }

    /** The directory that holds the file. */
    Path directory() {
        return FilePaths.directory(file.path());
    }

    /** The damaged files that repairs have kept. Waits for the disk. */
    List<Path> quarantined() {
        return Stream.concat(Quarantine.list(directory(), file.path().getFileName() + ".").stream(),
                Quarantine.list(MemberDirectory.of(file.path()), "").stream()).toList();
    }

    /** Finds out what {@link #gone} reports, and how large the file is. Waits for the disk. */
    void look() {
        file.restoreHint();
        sizeBytes = file.path().toFile().length();
        gone = file.isInPlace() && (sizeBytes > 0 || supervisor.member() == null) ? null : file.path();
    }

    /** The file, if it has been removed or replaced while this server runs; else null. */
    Path gone() {
        return gone;
    }

    // ---- what the cluster says ----

    /** The file of a founder has its snapshot already. */
    @Override
    public boolean begin(Path standalone) {
        return false;
    }

    @Override
    public void restored(Path path, long term, long index) throws IOException {
        MemberLogFile log = file.log();
        try (Reservation room = writer.budget().reserve("the snapshot")) {
            Predecessor predecessor = isLoaded ? predecessor(contents(), room) : Predecessor.NONE;
            DatabaseSchema schema = isLoaded ? served().schema() : null;
            LoggedDatabase next = log.load(uuids, schema, predecessor);
            isLoaded = true;
            needsSnapshot = false;
            compaction.restored(log.snapshot().layout().lengthBytes());
            locks.termBegan(forwarding, term - 1);
            Changes changes = next.database().schema() == schema && !predecessor.isDropped() ? DatabaseReplacement.ready(contents(), next.database()) : null;
            // The history would keep the earlier versions of all changed rows.
            if (changes != null && Footprint.retainedBy(changes) <= writer.budget().partBytes()) {
                ChangeDigest digest = ChangeDigest.of(changes);
                replace(next, term, index, () -> copy.show(changes, digest));
            } else {
                replace(next, term, index, () -> serve(next));
            }
        }
        writer.run(() -> termPassed(index));
    }

    private Predecessor predecessor(DatabaseSnapshot contents, Reservation room) {
        OldContents old = new OldContents(contents);
        return new Predecessor(contents, room, () -> {
            dropContents();
            old.awaitCollection();
        });
    }

    /** Waits for the writer, which has then applied all entries that were delivered. */
    private DatabaseSnapshot contents() {
        CompletableFuture<DatabaseSnapshot> present = new CompletableFuture<>();
        served().model().withSnapshot(present::complete, null);
        return present.join();
    }

    /** Returns to the state of a start. Nothing is lost, because the snapshot that is being loaded is already durable in the file. */
    private void dropContents() {
        LOG.info("{}: the leader's snapshot does not fit into memory beside the old contents, so the database is unavailable until it is loaded",
                self.database());
        CompletableFuture.supplyAsync(() -> {
            availability.withdrawContents("this server is loading a snapshot of database " + self.database() + " from the cluster leader");
            LoggedDatabase place = placeholder();
            // At index 0, no compaction can put the placeholder into the file.
            copy.replace(place, progress.term(), 0, () -> serve(place));
            return compaction.hurry();
        }, writer::run).join().completeOnTimeout(null, COMPACTION_LIMIT_SECONDS, TimeUnit.SECONDS).join();
    }

    private void replace(LoggedDatabase next, long term, long index, Runnable show) {
        writer.run(() -> {
            availability.passed(index); // Before clients can see the snapshot.
            copy.replace(next, term, index, show);
        });
    }

    /** What was proposed before and is not in the log now will never be. */
    private void termPassed(long index) {
        conversion.termBegan();
        electionTimer.endChange();
        availability.passed(index);
    }

    @Override
    public boolean isIdle() {
        return waiting.availablePermits() == waitingLimitBytes;
    }

    @Override
    public void committed(long term, long index, byte[] text) {
        Entry entry = decode(index, text);
        int size = Math.min(text.length, waitingLimitBytes);
        waiting.acquireUninterruptibly(size);
        boolean isLong = text.length > LONG_ENTRY_BYTES || entry instanceof Entry.Conversion || entry instanceof Entry.Imported;
        // A leader has charged its own transactions already.
        long chargedBytes = isLong && !availability.leads() ? (long) ENTRY_COPIES * text.length : 0;
        waitingEntries.add(Use.UNCOMMITTED, chargedBytes);
        writer.execution().executeInOrderHere(isLong, () -> {
            waiting.release(size);
            availability.passed(index); // Before clients can see the entry.
            guarded(() -> copy.committed(term, index, entry));
            waitingEntries.add(Use.UNCOMMITTED, -chargedBytes);
        });
    }

    /** Nothing that follows may be done before an entry that this server does not understand: it waits for another version. */
    private Entry decode(long index, byte[] text) {
        try {
            return Entry.decode(text);
        } catch (RuntimeException e) {
            supervisor.failed("entry " + index + " of the log cannot be applied: " + e.getMessage(), false);
            throw e;
        }
    }

    /** What the log says must be done, or this copy is worth nothing any more. */
    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            LOG.error("{}: cannot apply a committed log entry, so this server stops serving the database; see \"understudy status\"", self.database(), e);
            violated(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void termBegan(long term, long index) {
        writer.execution().executeInOrderHere(false, () -> {
            locks.termBegan(forwarding, progress.term());
            copy.termBegan(term, index);
            termPassed(index);
        });
    }

    @Override
    public void leads(long term) {
        writer.execution().executeInOrderHere(false, () -> {
            copy.leads(term);
            writer.run(() -> {
                availability.leadershipChanged(progress.leads());
                if (progress.leads()) {
                    copy.whenSettled(availability::becomeAvailable);
                }
            });
        });
    }

    @Override
    public void leadsNoMore() {
        writer.run(() -> {
            copy.leadsNoMore();
            availability.leadershipChanged(false);
        });
    }

    @Override
    public void leaderChanged() {
        availability.lookSoon();
    }

    @Override
    public void membersChanged(SortedMap<String, String> members) {
        membership.changed(members);
    }

    /** Another member says something; see {@link ClusterMessage} for the answers. Any thread. */
    @Override
    public CompletableFuture<byte[]> asked(byte[] text) {
        JsonReader reader = new JsonReader(text);
        reader.beginObject();
        ClusterMessage message = reader.nextMember() ? ClusterMessage.of(reader.name()) : null;
        return switch (message) {
            case TRANSACTIONS -> waitingMessages.answer(text, () -> incoming.take(reader) ? ClusterMessage.YES : ClusterMessage.NO);
            case ANSWERS -> waitingMessages.answer(text, () -> {
                outgoing.answered(reader);
                return ClusterMessage.YES;
            });
            case CANCEL -> waitingMessages.answer(text, () -> {
                incoming.cancel(reader);
                return ClusterMessage.YES;
            });
            case POSITION -> leaderPosition().answer(reader);
            case CONVERT -> conversion.convert(SchemaReader.read(reader), ForwardMessage.extra(text, ClusterConversion.TRIED_AT));
            case GREETING -> CompletableFuture.completedFuture(contacts.answer(reader));
            case LOCKS -> CompletableFuture.completedFuture(locks.take(forwarding, reader));
            case HOLDERS -> {
                locks.ask();
                yield CompletableFuture.completedFuture(ClusterMessage.YES);
            }
            case VERIFY -> served().answerVerification(ForwardMessage.raw(reader));
            case PROFILE -> CompletableFuture.completedFuture(means.profile().apply(self.database()).encode().getBytes(StandardCharsets.UTF_8));
            case LOAD -> owner.answerLoad(reader);
            case MANAGE -> owner.answerManagement(reader);
            case MOVING -> CompletableFuture.completedFuture(ForwardMessage.verdict(membership.isMoving()));
            case STANDING -> membership.standing(ClusterMessage.words(reader));
            case JOIN, REMOVE, LISTEN, MOVE -> membership.asked(message, reader, text);
            case null -> CompletableFuture.completedFuture(ClusterMessage.NO);
        };
    }

    @Override
    public void contradictedBy(String address) {
        membership.repair().doubtedBy(address);
    }

    @Override
    public void needsRestart() {
        supervisor.restartSoon();
    }

    @Override
    public void needsCompaction() {
        writer.run(compaction::compactSoon);
    }

    @Override
    public void failed(String reason) {
        supervisor.failed(reason + "; retrying automatically; if this persists, check the disk that holds " + file.path(), true);
    }

    @Override
    public void violated(String invariant) {
        supervisor.failed("an internal error stopped the database (an invariant is violated: " + invariant + ")"
                + "; save the server's log and database file, restart the server, and report it as a bug", false);
        availability.abandon();
    }

    /** Takes part no more, executes nothing more, and closes the file. Waits. */
    @Override
    public void close() {
        conversion.close();
        availability.close();
        contacts.close();
        membership.close();
        supervisor.close();
        CompletableFuture<Void> idle = new CompletableFuture<>();
        served().model().execute(() -> {
            writer.execution().retire();
            outgoing.takeAll().forEach(transaction -> transaction.client().canceled(transaction));
            idle.complete(null);
        }, null);
        idle.completeOnTimeout(null, CLOSE_LIMIT_SECONDS, TimeUnit.SECONDS).join();
        file.close();
    }

    private final class SupervisorOwner implements MemberSupervisor.Owner {
        @Override
        public void restart() throws IOException, InterruptedException {
            // What the log has told already must have been taken in, as it is not told again.
            CompletableFuture.runAsync(() -> { }, writer::run).join();
            membership.restart();
        }

        @Override
        public void stopped() {
            leadsNoMore();
        }

        @Override
        public void report(String failure) {
            if (failure == null) {
                LOG.info("{}: this server has recovered and is a member of its cluster again", self.database());
            } else {
                LOG.error("{}: this server has stopped participating in its cluster: {}; see \"understudy status\"", self.database(), failure);
            }
        }
    }

    private final class MembershipOwner implements ClusterMembership.Owner {
        @Override
        public void start(MemberSettings settings) throws IOException {
            Member member = new Member(settings, ClusterHost.this, needsSnapshot ? 0 : availability.index());
            member.setBacklogThreshold(backlogThreshold);
            supervisor.adopt(member);
            // The log may have changed the timer while the member was starting.
            means.background().execute(electionTimer::apply);
        }

        @Override
        public boolean leads() {
            return availability.leads();
        }

        @Override
        public void handOver() {
            ClusterHost.this.handOver(TRANSFER_LIMIT_MS);
        }

        @Override
        public void replaced() {
            needsSnapshot = true;
            availability.withdraw("this server is repairing its copy of database " + self.database() + " from the cluster leader");
        }
    }

    private final class CopyOwner implements ClusterStateMachine.Owner {
        @Override
        public String origin() {
            return self.origin();
        }

        @Override
        public LoggedDatabase convert(LoggedDatabase log, byte[] schema) {
            return conversion.apply(log, schema);
        }

        @Override
        public Database empty(byte[] schema) {
            return new Database(SchemaReader.read(new JsonReader(schema)), uuids);
        }

        @Override
        public void serve(LoggedDatabase next) {
            ClusterHost.this.serve(next);
        }

        @Override
        public void setElectionTimer(long timerMs) {
            electionTimer.set(timerMs);
        }

        @Override
        public boolean isAvailable() {
            return availability.isAvailable();
        }
    }
}
