package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.wire.DeserializationGuard;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.Pace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AccessibleObject;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's part in a replicated log: that of a cluster, or that of the voters of a group. Thread-safe, unless a method says otherwise. */
public final class Member implements AutoCloseable {
    /** What {@link #propose} returns for an entry that will never be in the log. */
    public static final long NOT_TAKEN = -1;
    /** For a listener that knows nothing of the log yet. */
    public static final long NOTHING_TOLD = -1;

    private static final Logger LOG = LoggerFactory.getLogger("raft");
    private static final int SHORT_NAME_CHARACTERS = 4;
    private static final int UUID_CHARACTERS = 36;
    /** Beyond this number the oldest are forgotten. */
    private static final int TERM_STARTS_LIMIT_ENTRIES = 1_024;
    private static final long POLL_NS = 1_000_000;
    /** How long the others have for a probe of their disks, with the way there and back. */
    private static final int PROBE_LIMIT_MS = 3 * DiskWatch.SLOW_MS / 2;
    /** Before the lead changes hands the members get what was gathered for them, while writes still go on. */
    private static final long CATCH_UP_NS = 5_000_000;

    private final MemberSettings settings;
    private final RaftGroupId group;
    private final RaftPeerId self;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final ElectionHistory elections;
    private final MemberLog log;
    private final LogDelivery delivery;
    private final MemberStorage storage;
    private final LogListener listener;
    private final Snapshots snapshots;
    private final RatisTransport transport;
    private final MemberWatchdog vitals = new MemberWatchdog();
    private final CatchUps catchUps = new CatchUps();
    private final RaftServer server;
    private final Obstacles obstacles = new Obstacles();
    private final RatisInternals internals;
    private final Proposer proposer;
    private final Ballots ballots;
    private final UnprovenVotes unproven;
    /** By index. They outlast compactions, but not this member. */
    private final NavigableMap<Long, LogMark> termStarts = new ConcurrentSkipListMap<>();
    private final RatisLeader asLeader;
    private final MemberMessages messages;
    private volatile long electionTimerMs;
    /** Null until it has started. */
    private volatile RaftServer.Division division;

    /** Writes a file. */
    public interface SnapshotWriter {
        void write(Path file) throws IOException;
    }

    /**
     * Begins to take part, or goes on with it. The others can connect as soon as the address is there.
     *
     * @param told the last entry of the log of which the listener knows already, or {@link #NOTHING_TOLD}
     * @throws IOException when the directory cannot be used; a {@link DamagedFileException} when the log in it is damaged
     */
    public Member(MemberSettings settings, LogListener listener, long told) throws IOException {
        this.settings = settings;
        this.group = settings.group();
        this.self = RaftPeerId.valueOf(settings.self());
        this.listener = listener;
        this.ballots = new Ballots(self);
        this.electionTimerMs = settings.electionTimerMs();
        DeserializationGuard.enforce();
        Map<RatisAccess, AccessibleObject> accesses = RatisAccess.resolveAll(Member.class.getClassLoader());
        this.storage = MemberStorage.open(settings, listener);
        this.unproven = new UnprovenVotes(this, storage);
        this.elections = new ElectionHistory(RaftGroupMemberId.valueOf(self, group), storage.votes(), settings.kind());
        // A member that cannot go on ends, and not the process.
        ExitUtils.disableSystemExit();
        RaftProperties properties = RatisSettings.properties(settings, storage.ratisDirectory());
        this.log = new MemberLog(RaftGroupMemberId.valueOf(self, group), properties, storage.outline(), storage.log(),
                new ElectionBackoff(storage.votes(), self, this), listener::failed, listener::violated);
        this.delivery = new LogDelivery(settings.kind(), log, listener, told, this::leadsFrom);
        this.snapshots = storage.snapshots();
        RatisStateMachine machine = new RatisStateMachine(settings, listener, delivery, snapshots, elections);
        this.transport = new RatisTransport(settings, this, new MessageGate(this, listener, new MemberResponder(this, listener)));
        this.server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, MemberSet.peers(settings.founders())))
                .setStateMachineRegistry(_ -> machine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(transport.parameters())
                .build();
        this.messages = new MemberMessages(group, transport);
        RaftServer.Division starting = server.getDivision(group);
        this.internals = new RatisInternals(accesses, starting);
        this.proposer = new Proposer(starting, log);
        this.asLeader = new RatisLeader(starting, internals, log, delivery);
        try {
            log.onProposed(entry -> stopUnlessElected(entry, starting), asLeader::proposed);
            log.onMembers(entry -> machine.notifyConfigurationChanged(entry.getTerm(), entry.getIndex(), entry.getConfigurationEntry()));
            internals.install(log);
            server.start();
            internals.useSignal(delivery.signal());
            internals.stopPauseMonitor();
            division = starting;
        } catch (IOException | RuntimeException e) {
            close();
            throw new IOException(rootMessage(e), e);
        } finally {
            storage.started();
        }
    }

    private boolean leadsFrom(LogEntryProto first) {
        Optional.ofNullable(mark(first.getIndex())).ifPresent(start -> termStarts.put(start.index(), start));
        if (termStarts.size() > TERM_STARTS_LIMIT_ENTRIES) {
            termStarts.pollFirstEntry();
        }
        boolean leads = asLeader.leadsFrom(first);
        if (leads) {
            unproven.leads();
        }
        return leads;
    }

    private void stopUnlessElected(LogEntryProto entry, RaftServer.Division leader) {
        if (!ballots.hasWon(entry.getTerm(), leader.getRaftConf())) {
            disconnect();
            listener.failed("internal error: this server acted as the leader of term " + entry.getTerm() + " without having won its election"
                    + "; report it as a bug");
        }
    }

    /** What happened in the first place, in the system's words. */
    public static String rootMessage(Throwable thrown) {
        Throwable root = thrown;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof AccessDeniedException || root instanceof NoSuchFileException) {
            // Their message is only the path.
            return root.getMessage() + ": " + IoErrors.reason((IOException) root);
        }
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }

    /** How log lines name a member: by the beginning of its UUID, or by its whole name. */
    public static String shortName(String id) {
        return id.length() == UUID_CHARACTERS ? id.substring(0, SHORT_NAME_CHARACTERS) : id;
    }

    static String id(RaftPeerId peer) {
        return peer == null ? null : peer.toString();
    }

    RaftServer.Division division() throws IOException {
        RaftServer.Division started = division;
        if (started == null) {
            throw new IOException("server " + shortName(settings.self()) + " is still starting");
        }
        return started;
    }

    RatisTransport transport() {
        return transport;
    }

    MemberLog log() {
        return log;
    }

    LogDelivery delivery() {
        return delivery;
    }

    RatisLeader asLeader() {
        return asLeader;
    }

    CatchUps catchUps() {
        return catchUps;
    }

    Proposer proposer() {
        return proposer;
    }

    Ballots ballots() {
        return ballots;
    }

    UnprovenVotes unproven() {
        return unproven;
    }

    RatisInternals internals() {
        return internals;
    }

    Snapshots snapshots() {
        return snapshots;
    }

    Obstacles obstacles() {
        return obstacles;
    }

    public MemberSettings settings() {
        return settings;
    }

    ElectionHistory elections() {
        return elections;
    }

    /** Has another election timer from now on, in ms. */
    public void setElectionTimer(long timerMs) {
        if (timerMs == electionTimerMs) {
            return;
        }
        electionTimerMs = timerMs;
        applyTimer(0);
    }

    long electionTimerMs() {
        return electionTimerMs;
    }

    /** Gives Ratis the election timer, or a longer one. */
    synchronized void applyTimer(long leastMs) {
        long timerMs = Math.max(electionTimerMs, leastMs);
        RaftProperties properties = server.getProperties();
        RatisSettings.setTimes(properties, timerMs, false);
        internals.setTimeouts(RaftServerConfigKeys.Rpc.timeoutMin(properties), RaftServerConfigKeys.Rpc.timeoutMax(properties));
        asLeader.wakeAppenders();
    }

    /**
     * Adds an entry to the log, if this member leads in a term.
     *
     * @return its index, or {@link #NOT_TAKEN}
     */
    public long propose(long term, byte[] entry) {
        try {
            long index = proposer.propose(term, settings.kind() == LogKind.DATABASE ? EntryChunks.split(entry)
                    : List.of(UnsafeByteOperations.unsafeWrap(entry)));
            asLeader.wakeAppenders();
            return index;
        } catch (RuntimeException closing) {
            LOG.debug("cannot append an entry to the Raft log: {}", closing.getMessage());
            return NOT_TAKEN;
        }
    }

    /**
     * Finds out who can commit right now: adds an entry, and waits until enough members have it on their disks. Only the leader can.
     *
     * @return the members that have it, this one included; too few if the time has run out
     */
    public Set<String> confirm(byte[] entry, Predicate<Set<String>> isEnough, long limitMs) throws IOException {
        hurryAll();
        long index = propose(term(), entry);
        if (index == NOT_TAKEN) {
            throw new IOException("this server is not the leader");
        }
        return poll(() -> {
            Set<String> holders = new HashSet<>(asLeader.holders(index));
            if (log.getFlushIndex() >= index) {
                holders.add(settings.self());
            }
            return holders;
        }, isEnough, limitMs);
    }

    private static Set<String> poll(Supplier<Set<String>> members, Predicate<Set<String>> isEnough, long limitMs) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        Set<String> found = members.get();
        while (!isEnough.test(found) && System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(POLL_NS);
            found = members.get();
        }
        return found;
    }

    /** Whether the other voters make a majority with healthy disks. Has them probe those, and blocks meanwhile. */
    boolean isDispensable() throws IOException {
        MemberSet members = members();
        Set<String> healthy = ConcurrentHashMap.newKeySet();
        try (MemberClient others = new MemberClient(settings)) {
            members.without(settings.self()).voters().forEach((id, address) -> transport.threads().execute(() -> {
                if (others.isHealthy(id, address)) {
                    healthy.add(id);
                }
            }));
            return members.isMajority(poll(() -> Set.copyOf(healthy), members::isMajority, PROBE_LIMIT_MS));
        }
    }

    /** Who leads, as far as this member knows; or null. */
    public String leader() {
        try {
            return id(division().getInfo().getLeaderId());
        } catch (IOException e) {
            return null;
        }
    }

    /** The term that this member has come to. */
    public long term() {
        try {
            return division().getInfo().getCurrentTerm();
        } catch (IOException e) {
            return 0;
        }
    }

    /** How many entries are committed, as far as known here, that the listener was not told yet. */
    public long lagEntries() {
        return Math.max(0, log.getLastCommittedIndex() - delivery.delivered());
    }

    /** Whether the log has entries that the listener has not received, committed or not. */
    public boolean hasUndelivered() {
        return log.getNextIndex() - 1 > delivery.delivered();
    }

    /** The newest set of members that this one knows of. During a change, the set that it leads to. */
    public MemberSet members() throws IOException {
        RaftConfiguration members = division().getRaftConf();
        return MemberSet.of(members.getCurrentPeers(), members.getCurrentPeers(RaftPeerRole.LISTENER), new Address(settings.address()));
    }

    /** The ids of the voters, without those that a change is still adding or removing. */
    public Set<String> establishedVoters() throws IOException {
        RaftConfiguration members = division().getRaftConf();
        Collection<RaftPeer> before = members.getPreviousPeers();
        return members.getCurrentPeers().stream().filter(peer -> before.isEmpty() || before.contains(peer)).map(peer -> id(peer.getId()))
                .collect(Collectors.toSet());
    }

    /** The number of the newest set of members that this one knows of: later ones have greater numbers. */
    public long newestMembers() throws IOException {
        return division().getRaftConf().getLogEntryIndex();
    }

    /** Whether the members are between the two entries of a change. */
    public boolean isChanging() throws IOException {
        return !division().getRaftConf().getPreviousPeers().isEmpty();
    }

    /** Whether this member is the only voter, so that no other server can lead. */
    public boolean isSoleVoter() throws IOException {
        Collection<RaftPeer> voters = division().getRaftConf().getCurrentPeers();
        return voters.size() == 1 && voters.iterator().next().getId().equals(self) && !isChanging() && settings.wasMember();
    }

    public long committedIndex() {
        return log.getLastCommittedIndex();
    }

    /** The last committed entry up to an index that is known to begin a term, even if it is compacted; or null. */
    public LogMark termStart(long index) {
        return Optional.ofNullable(termStarts.floorEntry(index)).map(Map.Entry::getValue).orElse(null);
    }

    /** The end of the log or of the snapshot; null if there is neither. */
    TermIndex lastEntry() {
        TermIndex logged = log.getLastEntryTermIndex();
        SnapshotInfo snapshot = snapshots.latest();
        return logged != null || snapshot == null ? logged : snapshot.getTermIndex();
    }

    /** The stored entry nearest to an index; null for a voter, and before the first snapshot. */
    public LogMark mark(long index) {
        MemberLogFile stored = settings.file() == null ? null : settings.file().log();
        return stored == null ? null : stored.mark(index);
    }

    /** False for a voter that is rejoining: it keeps its name, so old lists count on what it has lost. A cluster's member takes a new id instead. */
    boolean hasAllPromises() {
        return settings.file() != null || settings.wasMember() || division.getInfo().getLifeCycleState().isRunning();
    }

    /** Whether a server is a member, or was one at any time since the snapshot. */
    public boolean hasListed(String server) throws IOException {
        return log.hasListed(RaftPeerId.valueOf(server));
    }

    /** Whether a server that was a member is none any more, by a set of members that is agreed on and not older than the newest that it knows of. */
    public boolean hasRemoved(String server, long newestKnown) {
        try {
            // Asked first: what is committed by then stays as it is.
            long committed = log.getLastCommittedIndex();
            RaftConfiguration members = division().getRaftConf();
            return members.getLogEntryIndex() >= newestKnown && members.getLogEntryIndex() <= committed
                    && members.getPeer(RaftPeerId.valueOf(server), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a message that the other member drops once a later term has begun. The answer may come on any thread. */
    public CompletableFuture<byte[]> ask(String member, byte[] message) {
        return messages.ask(member, term(), message);
    }

    /** The same for a message that changes nothing, and so is valid in any term. */
    public CompletableFuture<byte[]> query(String member, byte[] message) {
        return messages.ask(member, Envelope.ANY_TERM, message);
    }

    /** Calls another member at an address that the list does not have yet, for as long as that works. */
    public void tryAddress(String member, String address) {
        transport.moved(member, address);
    }

    /** Whether a member, which may be this one, listens at an address right now. Blocks. */
    public boolean isAt(String member, String address) {
        if (member.equals(settings.self())) {
            return address.equals(settings.address());
        }
        try (MemberClient others = new MemberClient(settings)) {
            return others.answers(member, address);
        }
    }

    /** Clients of another member wait for what is committed next, so it is to hear of that at once. */
    public void hurry(String member) {
        transport.hurry(RaftPeerId.valueOf(member));
    }

    private void hurryAll() throws IOException {
        members().voters().keySet().forEach(this::hurry);
    }

    public void setBacklogThreshold(BacklogThreshold threshold) {
        messages.setThreshold(threshold);
    }

    /** Whether this member leads, and another one is being sent what a compaction would remove. */
    public boolean isLogNeeded() {
        return catchUps.isAnyBehind();
    }

    /**
     * Replaces the log up to an entry by a file with the database. Takes a time that grows with it.
     *
     * @param writer writes the file, durably
     */
    public void compact(long term, long index, Pace pace, SnapshotWriter writer) throws IOException {
        CompletableFuture<Void> compaction = catchUps.beginCompaction();
        try {
            if (snapshots.write(TermIndex.valueOf(term, index), pace, writer)) {
                purge(index);
            }
        } finally {
            compaction.complete(null);
        }
    }

    private void purge(long index) throws IOException {
        // Ratis' updater has to pass each entry before it goes.
        DivisionInfo info = division().getInfo();
        while (info.getLastAppliedIndex() < index && info.isAlive()) {
            delivery.wakeUpdater();
            LockSupport.parkNanos(POLL_NS);
        }
        try {
            log.purge(index);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Another member could not take the latest snapshot; has that replaced if it is damaged. */
    void checkSnapshot() {
        if (catchUps.compaction().isDone() && !snapshots.isWhole()) {
            LOG.warn("{}: is damaged; writing a new snapshot to replace it; unless you moved or replaced the file, check the disk",
                    snapshots.latest().getFile().getPath());
            listener.needsCompaction();
        }
    }

    /** Why the log makes no progress to this member, or from it to others; or null. */
    public String obstacle() {
        return Optional.ofNullable(obstacles.all()).orElseGet(unproven::obstacle);
    }

    /** Why the log makes no progress from this member to one other; or null. */
    public String obstacle(String member) {
        return obstacles.of(member);
    }

    /** Changes the members or their addresses, one change at a time. Only the leader can, and it must remain a voter. Waits for the commit. */
    public void change(MemberSet next) throws IOException {
        if (!next.voters().containsKey(settings.self())) {
            // Ratis would close the member with the division's lock held, and before the others know that the change is committed.
            throw new IOException("the leader cannot remove itself before it transfers leadership");
        }
        long listed = newestMembers();
        if (next.differsOnlyInAddresses(members())) {
            long index = asLeader.relist(next, listed);
            while (committedIndex() < index && leads() && division.getInfo().isAlive()) {
                LockSupport.parkNanos(POLL_NS);
            }
            return;
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(MemberSet.peers(next.voters()))
                .setListenersInNewConf(MemberSet.peers(next.listeners())).build();
        RaftClientReply reply = server.setConfiguration(new SetConfigurationRequest(client, self, group, calls.incrementAndGet(), arguments));
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException() == null ? "refused" : reply.getException().getMessage(), reply.getException());
        }
    }

    /**
     * Has another member lead.
     *
     * @param limitMs how long that may take, in ms
     * @throws IOException when it does not within that time, or this member does not lead
     */
    public void transfer(String next, long limitMs) throws IOException {
        hurryAll();
        LockSupport.parkNanos(CATCH_UP_NS);
        // The successor is silent while it syncs its vote and its first entry. If this member stood for election meanwhile, its faster disk would always win.
        applyTimer(limitMs);
        RaftClientReply reply;
        try {
            reply = proposer.handingOver(() -> server.transferLeadership(
                    new TransferLeadershipRequest(client, self, group, calls.incrementAndGet(), RaftPeerId.valueOf(next), limitMs)));
        } finally {
            applyTimer(0);
        }
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException() == null ? "refused" : reply.getException().getMessage(), reply.getException());
        }
    }

    /** Has a leader become a follower soon. */
    void stepDown() throws IOException {
        server.transferLeadershipAsync(new TransferLeadershipRequest(client, self, group, calls.incrementAndGet(), null, PROBE_LIMIT_MS));
    }

    /** Whether this member leads, as far as it knows now. */
    public boolean leads() {
        try {
            return division().getInfo().isLeader();
        } catch (IOException closed) {
            return false;
        }
    }

    /**
     * Asks the others at once to elect this member, though there may be a leader. It does what a leader asks for that wants it to take over.
     *
     * @return false when it does not: it is no follower, or lacks the entry with which the present term began, and nobody would elect it
     */
    public boolean elect() throws IOException {
        RaftPeerId leader = division().getInfo().getLeaderId();
        TermIndex last = log.getLastEntryTermIndex();
        return last != null && server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder().setLeaderLastEntry(last.toProto())
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId((leader == null ? self : leader).toByteString())
                        .setReplyId(self.toByteString()).setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))).build())
                .getServerReply().getSuccess();
    }

    /** What is wrong with this member for good, though nobody has ended it; or null. One thread at a time, every now and then. */
    String trouble() {
        try {
            elections.look(division().getInfo());
            vitals.enforceTimeouts(this);
            log.maintain(transport.threads());
            String trouble = vitals.trouble(server, division(), delivery);
            String obstacle = trouble == null ? null : MemberFiles.obstacle(settings.directory());
            return obstacle == null ? trouble : trouble + ": " + obstacle;
        } catch (IOException | IllegalStateException | RejectedExecutionException closing) {
            return null;
        }
    }

    /** Whether a leader is known, and the last call of {@link #trouble} left no doubt. On that method's thread. */
    boolean isCalm() {
        return leader() != null && vitals.isCalm();
    }

    /** Whether its file or directory is still the one that it writes to. Asks the file system. */
    public boolean isInPlace() {
        return storage.isInPlace();
    }

    /** How this member and, if it leads, the others stand. */
    public MemberStatus status() throws IOException {
        return MemberStatus.of(this);
    }

    /** Cuts this member off from the others at once, without the disk or a lock of Ratis. They take it for dead, and elect another leader if it led. */
    void disconnect() {
        delivery.end();
        log.end();
        transport.close();
    }

    /** Returns when the log is closed and the address is free. */
    @Override
    public void close() {
        disconnect();
        // On a thread that is never interrupted, as that would leave the log half closed.
        CompletableFuture.runAsync(() -> {
            try (log) {
                server.close();
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot close the Raft log: {}", e.getMessage());
            }
        }, task -> Thread.ofPlatform().daemon().name("raft-close").start(task)).join();
        delivery.close();
    }
}
