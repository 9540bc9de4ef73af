package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Caller;
import dev.understudy.net.rpc.Port;
import dev.understudy.net.rpc.Responder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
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
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.JavaUtils;

/** What Ratis says to other members goes over the calls of {@link dev.understudy.net.rpc}. Any thread may call. */
final class RatisTransport implements RaftServerRpc, ServerFactory {
    /** For how long a member that has passed on a transaction is told each commit at once. */
    private static final long HURRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemberSettings settings;
    private final Member member;
    private final Port port;
    private final Map<RaftPeerId, String> targets = new ConcurrentHashMap<>();
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> hurriedUntilNs = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-call").factory());
    private volatile boolean isClosed;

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
        this.port = new Port(new Address(settings.address()), settings.runDirectory(), settings.credentials(), responder);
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
            targets.put(peer.getId(), address == null ? peer.getAddress() : new Address(address).target());
        }
    }

    /** Whoever is at an address, as the log writes it. */
    Caller caller(String target) {
        Caller caller = callers.computeIfAbsent(target, key -> settings.caller(new Address(settings.address()).sibling(key)));
        if (isClosed) {
            caller.close();
        }
        return caller;
    }

    Caller caller(RaftPeerId member) throws IOException {
        String target = targets.get(member);
        if (target == null) {
            throw new IOException(member + " is not a member");
        }
        return caller(target);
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

    private byte[] call(Call call, RaftRpcRequestProto header, byte[] request) throws IOException {
        FailureTest.speaks(call);
        return caller(RaftPeerId.valueOf(header.getReplyId())).call(call, request);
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
        return AppendEntriesReplyProto.parseFrom(caller(to).call(Call.APPEND, request.toByteArray(), meanwhile));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(call(Call.SNAPSHOT, request.getServerRequest(), request.toByteArray()));
    }

    /** On another thread: Ratis interrupts this one when it has a majority, which would close a connection that the new leader needs at once. */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        CompletableFuture<byte[]> answer = CompletableFuture.supplyAsync(() -> JavaUtils.callAsUnchecked(
                () -> call(Call.VOTE, request.getServerRequest(), request.toByteArray()), CompletionException::new), threads);
        return RequestVoteReplyProto.parseFrom(IOUtils.getFromFuture(answer, () -> Call.VOTE));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(call(Call.ELECTION, request.getServerRequest(), request.toByteArray()));
    }

    @Override
    public void handleException(RaftPeerId member, Exception e, boolean reconnect) {
        // A connection that has failed is closed already.
    }

    @Override
    public void close() {
        isClosed = true;
        port.close();
        callers.values().forEach(Caller::close);
    }
}
