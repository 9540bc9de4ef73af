package dev.understudy.raft;

import dev.understudy.rpc.Call;
import dev.understudy.rpc.Responder;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.ClientMessageEntryProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;

/** What a member answers the others. Nothing is promised that is not on the disk. */
final class MemberResponder implements Responder {
    private final Member member;
    private final LogListener listener;
    private final LeaderWatch watch;

    MemberResponder(Member member, LogListener listener) {
        this.member = member;
        this.listener = listener;
        this.watch = new LeaderWatch(member);
    }

    @Override
    public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
        FailureTest.hears(call);
        RaftServer.Division division = member.division();
        RaftServerProtocol ratis = (RaftServerProtocol) division;
        return switch (call) {
            case APPEND -> append(division, AppendEntriesRequestProto.parseFrom(request)).thenApply(AppendEntriesReplyProto::toByteArray);
            case SNAPSHOT -> now(install(ratis, InstallSnapshotRequestProto.parseFrom(request)));
            case VOTE -> now(vote(ratis, RequestVoteRequestProto.parseFrom(request)));
            case ELECTION -> now(ratis.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(request)));
            case MESSAGE -> message(division, RaftClientRequestProto.parseFrom(request));
            case CLUSTER -> now(GroupListReplyProto.newBuilder().setRpcReply(success(GroupListRequestProto.parseFrom(request).getRpcRequest()))
                    .addGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(member.settings().group())).build());
        };
    }

    private static CompletableFuture<byte[]> now(MessageLite answer) {
        return CompletableFuture.completedFuture(answer.toByteArray());
    }

    /** A server that has taken the address of a lost member must not be counted for that one. */
    private void requireSelf(RaftRpcRequestProto header) throws IOException {
        if (!header.getReplyId().equals(member.division().getId().toByteString())) {
            throw new IOException("this is server " + member.settings().self() + ", and not " + header.getReplyId().toStringUtf8());
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> append(RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        requireSelf(request.getServerRequest());
        RaftServerAsynchronousProtocol ratis = (RaftServerAsynchronousProtocol) division;
        if (request.getEntriesCount() == 0) {
            return ratis.appendEntriesAsync(request);
        }
        synchronized (this) {
            CompletableFuture<AppendEntriesReplyProto> reply;
            try {
                reply = ratis.appendEntriesAsync(request);
            } finally {
                member.log().syncReceived();
            }
            return reply.thenApply(appended -> confirmed(division, request, appended));
        }
    }

    /** Ratis looks at the term before it appends: a vote in between was given without these entries, and the old leader must not count them. */
    private static AppendEntriesReplyProto confirmed(RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                && (division.getInfo().getCurrentTerm() != request.getLeaderTerm() || division.getRaftLog().getFlushIndex() < reply.getMatchIndex())) {
            throw new IllegalStateException("entry " + reply.getMatchIndex() + " did not reach the disk in term " + request.getLeaderTerm());
        }
        return reply;
    }

    private synchronized InstallSnapshotReplyProto install(RaftServerProtocol ratis, InstallSnapshotRequestProto request) throws IOException {
        requireSelf(request.getServerRequest());
        member.log().offered(TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()));
        return ratis.installSnapshot(request);
    }

    private RequestVoteReplyProto vote(RaftServerProtocol ratis, RequestVoteRequestProto request) throws IOException {
        requireSelf(request.getServerRequest());
        return ratis.requestVote(request);
    }

    private CompletableFuture<byte[]> message(RaftServer.Division division, RaftClientRequestProto request) throws IOException {
        RaftRpcRequestProto header = request.getRpcRequest();
        if (!header.getRaftGroupId().getId().equals(division.getMemberId().getGroupId().toByteString())
                || !division.getInfo().getLifeCycleState().isRunning()) {
            throw new IOException("this server is no member of that cluster");
        }
        return listener.asked(request.getMessage().getContent().toByteArray()).thenApply(answer -> RaftClientReplyProto.newBuilder()
                .setRpcReply(success(header)).setMessage(ClientMessageEntryProto.newBuilder().setContent(UnsafeByteOperations.unsafeWrap(answer))).build()
                .toByteArray());
    }

    private static RaftRpcReplyProto.Builder success(RaftRpcRequestProto request) {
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
    public void disconnected() {
        watch.look();
    }
}
