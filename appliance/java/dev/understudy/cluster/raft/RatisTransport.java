package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.Responder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.JavaUtils;

/** What Ratis says to other members goes over the calls of {@link dev.understudy.net.rpc}. Any thread may call. */
final class RatisTransport implements RaftServerRpc, ServerFactory {
    /** For how long a member that has passed on a transaction is told each commit at once. */
    private static final long HURRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemberSettings settings;
    private final Member member;
    private final Network.Listener port;
    private final MemberCalls calls;
    /** The address of each server in the last list that named it. */
    private final Map<RaftPeerId, String> listed = new ConcurrentHashMap<>();
    /** Where each server is called: its listed address, or the one that it has announced since that changed. */
    private final Map<RaftPeerId, String> targets = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> hurriedUntilNs = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-call").factory());

    /** Ratis makes one of these from its name, and asks it for the transport. */
    public static final class Type implements RpcType {
        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.get(name(), RatisTransport.class);
        }
    }

    RatisTransport(MemberSettings settings, Member member, Responder responder) {
        this.settings = settings;
        this.member = member;
        this.port = settings.listener(responder);
        this.calls = new MemberCalls(settings, true);
    }

    /** In which {@link Type} finds this. */
    Parameters parameters() {
        Parameters parameters = new Parameters();
        parameters.put(getRpcType().name(), this, RatisTransport.class);
        return parameters;
    }

    @Override
    public RpcType getRpcType() {
        return new Type();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return this;
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        return new LeaderAppender(division, leader, follower, member);
    }

    @Override
    public void start() {
        port.open();
    }

    /** Ratis wants one for a server that is no member yet; nobody connects to it. */
    @Override
    public InetSocketAddress getInetSocketAddress() {
        return new InetSocketAddress(0);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        // The addresses of voters are configured, and may have changed since the log has named them.
        Map<String, String> configured = settings.kind() == LogKind.REGISTERS ? settings.founders() : Map.of();
        for (RaftPeer peer : peers) {
            String address = configured.get(peer.getId().toString());
            String target = address == null ? MemberSet.addressOf(peer.getRaftPeerProto(), new Address(settings.address())) : address;
            if (!target.equals(listed.put(peer.getId(), target))) {
                targets.put(peer.getId(), target);
            }
        }
    }

    /** A server that no list here names, such as a new leader, is called where it says that it listens. */
    void heard(String server, String target) {
        targets.putIfAbsent(RaftPeerId.valueOf(server), target);
    }

    /** A member has announced a move. */
    void moved(String server, String target) {
        targets.put(RaftPeerId.valueOf(server), target);
    }

    private String target(RaftPeerId server) throws IOException {
        String target = targets.get(server);
        if (target == null) {
            throw new IOException("server " + Member.shortName(server.toString()) + " is not in this server's list of members");
        }
        return target;
    }

    /** Whether a server's host reports that nothing listens at its address. */
    boolean isRefused(RaftPeerId server) throws IOException {
        return calls.peer(target(server)).isRefused();
    }

    /** For whoever has to wait for another member. */
    ExecutorService threads() {
        return threads;
    }

    /** Clients of a member wait for what is committed next. */
    void hurry(RaftPeerId member) {
        hurriedUntilNs.put(member, System.nanoTime() + HURRY_NS);
    }

    boolean isHurried(RaftPeerId member) {
        Long untilNs = hurriedUntilNs.get(member);
        return untilNs != null && System.nanoTime() - untilNs < 0;
    }

    private byte[] send(Call call, Envelope.Subject subject, MessageLite request, Runnable meanwhile) throws IOException {
        RaftPeerId to = RaftPeerId.valueOf(subject.recipient());
        String target = target(to);
        try {
            return calls.call(target, call, subject, request, meanwhile);
        } catch (IOException e) {
            // The server may have gone back to its listed address. If not, it announces the other one again.
            targets.replace(to, target, listed.getOrDefault(to, target));
            throw e;
        }
    }

    /** Sends a message beside the log. */
    byte[] message(String server, long term, RaftClientRequestProto request) throws IOException {
        return send(Call.MESSAGE, new Envelope.Subject(server, term, null), request, () -> { });
    }

    private byte[] call(Call call, RaftRpcRequestProto header, long term, LogMark mark, MessageLite request) throws IOException {
        FailureTest.speaks(call);
        return send(call, new Envelope.Subject(header.getReplyId().toStringUtf8(), term, mark), request, () -> { });
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return appendEntries(RaftPeerId.valueOf(request.getServerRequest().getReplyId()), request, () -> { });
    }

    /** @param meanwhile run while the request is on its way */
    AppendEntriesReplyProto appendEntries(RaftPeerId to, AppendEntriesRequestProto request, Runnable meanwhile) throws IOException {
        if (request.getEntriesCount() > 0) {
            FailureTest.CRASH_BEFORE_SENDING_APPEND_REQUEST.strike();
        }
        FailureTest.speaks(Call.APPEND);
        Envelope.Subject subject = new Envelope.Subject(to.toString(), request.getLeaderTerm(),
                request.hasPreviousLog() ? markUpTo(request.getPreviousLog().getIndex()) : null);
        return AppendEntriesReplyProto.parseFrom(send(Call.APPEND, subject, request, meanwhile));
    }

    /** A recipient cannot compare a snapshot beyond its own log, so the start of its term stands for a compacted entry. */
    private LogMark markUpTo(long index) {
        LogMark nearest = member.mark(index);
        return nearest == null || nearest.index() <= index ? nearest : Objects.requireNonNullElse(member.termStart(index), nearest);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return installSnapshot(request, RaftLog.INVALID_LOG_INDEX);
    }

    /** @param committed the recipient's commit index */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request, long committed) throws IOException {
        long last = request.getSnapshotChunk().getTermIndex().getIndex();
        return InstallSnapshotReplyProto.parseFrom(call(Call.SNAPSHOT, request.getServerRequest(), request.getLeaderTerm(),
                markUpTo(Math.min(committed, last)), request));
    }

    /** On another thread: Ratis interrupts this one when it has a majority, which would close a connection that the new leader needs at once. */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        LogMark last = member.mark(Long.MAX_VALUE);
        RequestVoteReplyProto reply = member.unproven().ask(request, () -> {
            CompletableFuture<byte[]> answer = CompletableFuture.supplyAsync(() -> JavaUtils.callAsUnchecked(
                    () -> call(Call.VOTE, request.getServerRequest(), request.getCandidateTerm(), last, request), CompletionException::new), threads);
            return RequestVoteReplyProto.parseFrom(IOUtils.getFromFuture(answer, () -> Call.VOTE));
        });
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            member.ballots().granted(request.getCandidateTerm(), RaftPeerId.valueOf(request.getServerRequest().getReplyId()));
        }
        // Ratis would stop this member on the word of any leader, even one that runs alone on an old file.
        // It would also take a founder that has received no entry yet for one that has lost its log, and ignore its vote. MemberFiles detects a lost log.
        return reply.toBuilder().clearShouldShutdown().clearLastEntry().build();
    }

    /** The term with which a voter answers a pre-vote. */
    long termOf(RequestVoteRequestProto preVote) throws IOException {
        return RequestVoteReplyProto.parseFrom(call(Call.VOTE, preVote.getServerRequest(), preVote.getCandidateTerm(), null, preVote)).getTerm();
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
        try {
            return StartLeaderElectionReplyProto.parseFrom(
                    call(Call.ELECTION, request.getServerRequest(), request.getLeaderLastEntry().getTerm(), null, request));
        } catch (IOException unreachable) {
            // After a quick failure Ratis would keep the transfer pending, and refuse every change of members. A refusal lets it time out.
            return StartLeaderElectionReplyProto.getDefaultInstance();
        }
    }

    @Override
    public void handleException(RaftPeerId member, Exception e, boolean reconnect) {
        // A connection that has failed is closed already.
    }

    @Override
    public void close() {
        port.close();
        calls.close();
    }
}
