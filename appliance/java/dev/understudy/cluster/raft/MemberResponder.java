package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Responder;
import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.ClientMessageEntryProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.NotLeaderExceptionProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;

/** Answers the requests that the {@link MessageGate} admits. Nothing is promised that is not on the disk. */
final class MemberResponder implements Responder {
    private final Member member;
    private final LogListener listener;
    private final LeaderWatch watch;
    /** Guarded by this object. */
    private final LateMessages late;

    MemberResponder(Member member, LogListener listener) {
        this.member = member;
        this.listener = listener;
        this.watch = new LeaderWatch(member);
        this.late = new LateMessages(member);
    }

    @Override
    public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
        RaftServer.Division division = member.division();
        RaftServerProtocol ratis = (RaftServerProtocol) division;
        return switch (call) {
            case APPEND -> follow(division, AppendEntriesRequestProto.parseFrom(request));
            case SNAPSHOT -> now(install(ratis, InstallSnapshotRequestProto.parseFrom(request)));
            case VOTE -> now(vote(division, RequestVoteRequestProto.parseFrom(request)));
            case ELECTION -> now(takeOver(division, StartLeaderElectionRequestProto.parseFrom(request)));
            case MESSAGE -> message(division, RaftClientRequestProto.parseFrom(request));
            case CLUSTER -> cluster(GroupListRequestProto.parseFrom(request).getRpcRequest());
            case INFO -> now(ClientProtoUtils.toGroupInfoReplyProto(
                    voter(division).getGroupInfo(ClientProtoUtils.toGroupInfoRequest(GroupInfoRequestProto.parseFrom(request)))));
            case CONFIGURATION -> configure(division, ClientProtoUtils.toSetConfigurationRequest(SetConfigurationRequestProto.parseFrom(request)));
            case HEARTBEATS, PROFILE -> throw new IOException("unknown call");
        };
    }

    static CompletableFuture<byte[]> now(MessageLite answer) {
        return CompletableFuture.completedFuture(answer.toByteArray());
    }

    private CompletableFuture<byte[]> follow(RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        return append(division, request).thenApply(reply -> {
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
                member.unproven().accepted(request);
            }
            return reply.toByteArray();
        });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        RaftServerAsynchronousProtocol ratis = (RaftServerAsynchronousProtocol) division;
        if (request.getEntriesCount() == 0) {
            return ratis.appendEntriesAsync(request);
        }
        synchronized (this) {
            CompletableFuture<AppendEntriesReplyProto> reply;
            try {
                reply = late.isRepeatBeforeMembers(request) ? late.confirm(request) : ratis.appendEntriesAsync(request);
            } finally {
                member.log().syncReceived();
            }
            return reply.thenApply(appended -> confirmed(division, request, appended));
        }
    }

    /**
     * Ratis checks the term before it appends. A vote in between was decided without these entries, so the old leader must not count them. A vote reads the log
     * and raises the term with the division's lock held; the check takes that lock so that it cannot fall between the two.
     */
    static AppendEntriesReplyProto confirmed(RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        synchronized (division) {
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                    && (division.getInfo().getCurrentTerm() != request.getLeaderTerm() || division.getRaftLog().getFlushIndex() < reply.getMatchIndex())) {
                throw new IllegalStateException("cannot acknowledge log entry " + reply.getMatchIndex() + ": not synced in term " + request.getLeaderTerm());
            }
        }
        return reply;
    }

    private synchronized InstallSnapshotReplyProto install(RaftServerProtocol ratis, InstallSnapshotRequestProto request) throws IOException {
        Optional<InstallSnapshotReplyProto> unneeded = late.answerUnlessNeeded(request);
        if (unneeded.isPresent()) {
            return unneeded.get();
        }
        member.log().offered(TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()));
        try {
            InstallSnapshotReplyProto reply = member.snapshots().receive(request, member.log().getLastCommittedIndex(), ratis);
            if (request.getSnapshotChunk().getDone()) {
                member.obstacles().clear(member.settings().self());
            }
            return reply;
        } catch (IOException | RuntimeException e) {
            String reason = Member.rootMessage(e);
            member.obstacles().failed(member.settings().self(), "this server cannot install the leader's snapshot: " + reason
                    + "; the leader will send it again; if this persists, check this server's disk and its free space");
            if (!member.division().getStateMachine().getLifeCycleState().isRunning()) {
                // Ratis has begun to replace the old snapshot and never resumes. A restart checks what is left.
                listener.failed("this server cannot install the leader's snapshot: " + reason);
            }
            throw new IOException(reason, e);
        }
    }

    private StartLeaderElectionReplyProto takeOver(RaftServer.Division division, StartLeaderElectionRequestProto request) throws IOException {
        member.elections().transferReceived(request.getServerRequest().getRequestorId().toStringUtf8(), division.getInfo().getCurrentTerm());
        return ((RaftServerProtocol) division).startLeaderElection(request);
    }

    private RequestVoteReplyProto vote(RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
        if (member.settings().file() != null && member.snapshots().latest() == null) {
            throw new IOException("this server cannot vote until it has received the database from the leader");
        }
        Optional<RequestVoteReplyProto> reply = new OutsiderVote(member, division, request).decide();
        return member.unproven().qualify(reply.isPresent() ? reply.get() : ((RaftServerProtocol) division).requestVote(request));
    }

    private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
    }

    private CompletableFuture<byte[]> cluster(RaftRpcRequestProto header) {
        CompletableFuture<String> fault = header.getTimeoutMs() == 0 ? CompletableFuture.completedFuture(null) : DiskWatch.probe(member.settings().directory());
        return fault.thenCompose(reason -> reason != null ? CompletableFuture.failedFuture(new IOException(reason))
                : now(GroupListReplyProto.newBuilder().setRpcReply(success(header))
                        .addGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(member.settings().group())).build()));
    }

    /** The members of a database's cluster change only by the rules of its leader. */
    private RaftServer voter(RaftServer.Division division) throws IOException {
        if (member.settings().kind() != LogKind.REGISTERS) {
            throw new IOException("this server is a cluster member, not a voter of a failover group; check the addresses in --group");
        }
        return division.getRaftServer();
    }

    private CompletableFuture<byte[]> configure(RaftServer.Division division, SetConfigurationRequest request) throws IOException {
        if (!ids(request.getArguments().getServersInNewConf()).contains(division.getId())) {
            throw new IOException("the leader cannot remove itself before it transfers leadership");
        }
        return voter(division).setConfigurationAsync(request).thenApply(reply -> ClientProtoUtils.toRaftClientReplyProto(reply).toByteArray());
    }

    private CompletableFuture<byte[]> message(RaftServer.Division division, RaftClientRequestProto request) throws IOException {
        RaftRpcRequestProto header = request.getRpcRequest();
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            throw new IOException("that server has not joined its cluster yet, or is leaving it");
        } else if (request.hasWrite() && !division.getInfo().isLeader()) {
            NotLeaderExceptionProto.Builder hint = NotLeaderExceptionProto.newBuilder();
            Optional.ofNullable(division.getRaftConf().getPeer(division.getInfo().getLeaderId()))
                    .ifPresent(leader -> hint.setSuggestedLeader(leader.getRaftPeerProto()));
            return now(RaftClientReplyProto.newBuilder().setRpcReply(success(header).setSuccess(false)).setNotLeaderException(hint).build());
        }
        return listener.asked(request.getMessage().getContent().toByteArray()).thenApply(answer -> RaftClientReplyProto.newBuilder()
                .setRpcReply(success(header)).setMessage(ClientMessageEntryProto.newBuilder().setContent(UnsafeByteOperations.unsafeWrap(answer))).build()
                .toByteArray());
    }

    static RaftRpcReplyProto.Builder success(RaftRpcRequestProto request) {
        return RaftRpcReplyProto.newBuilder().setRequestorId(request.getRequestorId()).setReplyId(request.getReplyId())
                .setRaftGroupId(request.getRaftGroupId()).setCallId(request.getCallId()).setSuccess(true);
    }

    /** The leader gets its answer before this member applies what it has heard to be committed. */
    @Override
    public void around(Call call, Runnable answering) {
        if (call != Call.APPEND) {
            answering.run();
            return;
        }
        member.delivery().promise();
        try {
            answering.run();
        } finally {
            member.delivery().deliver();
        }
    }

    @Override
    public void leaderDisconnected() {
        watch.look();
    }
}
