package dev.understudy.raft;

import dev.understudy.disk.FileIdentity;
import dev.understudy.disk.PrivateDirectory;
import dev.understudy.record.Pace;
import dev.understudy.rpc.Address;
import dev.understudy.rpc.QuietGrpc;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.RaftProperties;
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
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's part in a cluster. Any thread may call, unless it says otherwise. */
public final class Member implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("raft");
    private static final int SNAPSHOT_LIMIT_MS = 60_000;
    private static final long UPDATER_PAUSE_NS = 1_000_000;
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
    /** Stands for the whole directory: it is the one file there that is never replaced. */
    private final FileIdentity mark;
    private final RatisStateMachine machine;
    private final RatisTransport transport;
    private final MemberWatchdog vitals = new MemberWatchdog();
    private final CatchUps catchUps = new CatchUps();
    private final RaftServer server;
    private final RatisLeader asLeader;
    private final MemberMessages messages;
    /** Null until it has started. */
    private volatile RaftServer.Division division;

    /** Writes a file. */
    public interface SnapshotWriter {
        void write(Path file) throws IOException;
    }

    /**
     * Begins to take part, or goes on with it. The others can connect as soon as the address is there.
     *
     * @param told the last entry of the log of which the listener knows already; 0 when it knows nothing
     * @throws IOException when the directory cannot be used, or the log that is there
     */
    public Member(MemberSettings settings, LogListener listener, long told) throws IOException {
        this.settings = settings;
        this.group = settings.group();
        this.self = RaftPeerId.valueOf(settings.self().toString());
        VoteFile vote = new VoteFile(settings.groupDirectory());
        this.elections = new ElectionHistory(RaftGroupMemberId.valueOf(self, group), vote);
        QuietGrpc.settle();
        // A member that cannot go on ends, and not the process.
        ExitUtils.disableSystemExit();
        PrivateDirectory.make(settings.directory());
        RaftProperties properties = RatisSettings.properties(settings);
        LogOutline outline = new LogOutline();
        LogFiles files = MemberFiles.open(settings.groupDirectory(), settings, outline);
        this.log = new MemberLog(RaftGroupMemberId.valueOf(self, group), properties, outline, files, vote, listener::failed);
        this.delivery = new LogDelivery(log, listener, told, first -> asLeader().leadsFrom(first));
        this.mark = FileIdentity.of(settings.groupDirectory().resolve(SyncedMark.FILE));
        this.machine = new RatisStateMachine(listener, delivery, elections, settings.isSsl());
        this.transport = new RatisTransport(settings, this, new MemberResponder(this, listener));
        this.server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(settings.founds() ? RaftGroup.valueOf(group, peer(settings.self(), settings.address())) : RaftGroup.valueOf(group))
                .setStateMachineRegistry(id -> machine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(transport.parameters())
                .build();
        this.messages = new MemberMessages(group, transport);
        RaftServer.Division starting = server.getDivision(group);
        this.asLeader = new RatisLeader(starting, log, delivery);
        try {
            log.onProposed(asLeader::proposed);
            RatisInternals.useLog(starting, log);
            RatisInternals.start(server, starting);
            RatisInternals.shortenPaths(starting, delivery.signal());
            division = starting;
        } catch (IOException | RuntimeException e) {
            close();
            throw new IOException(rootMessage(e), e);
        }
    }

    /** What happened in the first place, in the system's words. */
    static String rootMessage(Throwable thrown) {
        Throwable root = thrown;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }

    static RaftPeer peer(UuidAtom id, String address) {
        return RaftPeer.newBuilder().setId(id.toString()).setAddress(new Address(address).target()).build();
    }

    static UuidAtom id(RaftPeerId peer) {
        return peer == null ? null : UuidAtom.parse(peer.toString());
    }

    RaftServer.Division division() throws IOException {
        RaftServer.Division started = division;
        if (started == null) {
            throw new IOException("this server is starting");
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

    MemberSettings settings() {
        return settings;
    }

    ElectionHistory elections() {
        return elections;
    }

    /** Has another election timer from now on, in ms. */
    public void setElectionTimer(long timerMs) throws IOException {
        RatisInternals.setElectionTimer(server, division(), timerMs);
    }

    /** Cuts an entry into the pieces that are proposed one by one. */
    public static List<ByteString> pieces(Entry entry) {
        return EntryChunks.split(entry.encode());
    }

    /**
     * Adds a piece of an entry to the log, if this member leads. One thread at a time, in order.
     *
     * @return false when it was not taken: then it will never be in the log
     */
    public boolean propose(ByteString piece) {
        try {
            return asLeader.propose(piece);
        } catch (RuntimeException closing) {
            LOG.debug("an entry was not taken: {}", closing.getMessage());
            return false;
        }
    }

    /** Who leads, as far as this member knows; or null. */
    public UuidAtom leader() {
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

    /** Whether the newest set of members that this one knows of has it. */
    public boolean isListed() {
        try {
            RaftConfiguration members = division().getRaftConf();
            return members.getPeer(self, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** The number of the newest set of members that this one knows of: later ones have greater numbers. */
    public long newestMembers() throws IOException {
        return division().getRaftConf().getLogEntryIndex();
    }

    /** Whether a server that was a member is none any more, by a set of members that is agreed on and not older than the newest that it knows of. */
    public boolean hasRemoved(UuidAtom server, long newestKnown) {
        try {
            // Asked first: what is committed by then stays as it is.
            long committed = log.getLastCommittedIndex();
            RaftConfiguration members = division().getRaftConf();
            return members.getLogEntryIndex() >= newestKnown && members.getLogEntryIndex() <= committed
                    && members.getPeer(RaftPeerId.valueOf(server.toString()), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Says something to another member; the answer may come on any thread. */
    public CompletableFuture<byte[]> ask(UuidAtom member, byte[] message) {
        try {
            RaftConfiguration members = division().getRaftConf();
            RaftPeer peer = members.getPeer(RaftPeerId.valueOf(member.toString()), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
            return peer == null ? CompletableFuture.failedFuture(new IOException(member + " is not a member")) : messages.ask(peer.getAddress(), message);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The same for whoever is at an address, which may be no member yet. */
    public CompletableFuture<byte[]> ask(String address, byte[] message) {
        return messages.ask(new Address(address).target(), message);
    }

    /** Clients of another member wait for what is committed next, so it is to hear of that at once. */
    public void hurry(UuidAtom member) {
        transport.hurry(RaftPeerId.valueOf(member.toString()));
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
            machine.write(TermIndex.valueOf(term, index), pace, writer);
            useSnapshot(index);
        } finally {
            compaction.complete(null);
        }
    }

    private void useSnapshot(long index) throws IOException {
        // Ratis takes no snapshot of entries that its updater has not passed.
        DivisionInfo info = division().getInfo();
        while (info.getLastAppliedIndex() < index && info.isAlive()) {
            delivery.wakeUpdater();
            LockSupport.parkNanos(UPDATER_PAUSE_NS);
        }
        RaftClientReply reply = server.snapshotManagement(
                SnapshotManagementRequest.newCreate(client, self, group, calls.incrementAndGet(), SNAPSHOT_LIMIT_MS, 1));
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }

    /** Changes who is a member; only the leader can. Waits until the members have agreed. */
    private void change(List<RaftPeer> members, List<RaftPeer> listeners) throws IOException {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(members)
                .setListenersInNewConf(listeners).build();
        RaftClientReply reply = server.setConfiguration(new SetConfigurationRequest(client, self, group, calls.incrementAndGet(), arguments));
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException() == null ? "refused" : reply.getException().getMessage(), reply.getException());
        }
    }

    /**
     * Takes a server in, in the place of one that had its address. Only the leader can. Waits until the new one has the database and the members have agreed.
     *
     * @param votes whether it is to have a voice; else it only gets the database
     */
    public void add(UuidAtom server, String address, boolean votes) throws IOException {
        RaftPeer peer = peer(server, address);
        List<RaftPeer> members = others(RaftPeerRole.FOLLOWER, peer);
        List<RaftPeer> listeners = others(RaftPeerRole.LISTENER, peer);
        (votes ? members : listeners).add(peer);
        change(members, listeners);
    }

    private List<RaftPeer> others(RaftPeerRole role, RaftPeer but) throws IOException {
        return new ArrayList<>(division().getRaftConf().getAllPeers(role).stream()
                .filter(one -> !one.getId().equals(but.getId()) && !one.getAddress().equals(but.getAddress())).toList());
    }

    /** Removes a member. Only the leader can; waits until the others have agreed. */
    public void remove(UuidAtom server) throws IOException {
        RaftPeerId id = RaftPeerId.valueOf(server.toString());
        List<RaftPeer> members = new ArrayList<>(division().getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER));
        List<RaftPeer> listeners = new ArrayList<>(division().getRaftConf().getAllPeers(RaftPeerRole.LISTENER));
        members.removeIf(one -> one.getId().equals(id));
        listeners.removeIf(one -> one.getId().equals(id));
        change(members, listeners);
    }

    /**
     * Has another member lead.
     *
     * @param limitMs how long that may take, in ms
     * @throws IOException when it does not within that time, or this member does not lead
     */
    public void transfer(UuidAtom next, long limitMs) throws IOException {
        division().getRaftConf().getAllPeers().forEach(peer -> transport.hurry(peer.getId()));
        LockSupport.parkNanos(CATCH_UP_NS);
        RaftClientReply reply = server.transferLeadership(new TransferLeadershipRequest(client, self, group, calls.incrementAndGet(),
                RaftPeerId.valueOf(next.toString()), limitMs));
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException() == null ? "refused" : reply.getException().getMessage(), reply.getException());
        }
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
    public String trouble() {
        try {
            elections.look(division().getInfo());
            String trouble = vitals.trouble(server, division(), delivery);
            String obstacle = trouble == null ? null : MemberFiles.obstacle(settings.directory());
            return obstacle == null ? trouble : trouble + ": " + obstacle;
        } catch (IOException | IllegalStateException closing) {
            return null;
        }
    }

    /** Whether its directory is still the one that it writes to. Asks the file system. */
    public boolean isInPlace() {
        return mark.isInPlace();
    }

    /** How this member and, if it leads, the others stand. */
    public MemberStatus status() throws IOException {
        return MemberStatus.of(this);
    }

    /** Returns when the log is closed and the address is free. */
    @Override
    public void close() {
        RatisClosing.run(() -> {
            try (log; transport) {
                server.close();
            } catch (IOException | RuntimeException e) {
                LOG.debug("while closing the log: {}", e.getMessage());
            }
        }, division);
        delivery.close();
    }
}
