package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Responder;
import dev.understudy.serve.transact.RandomUuids;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/**
 * Drops the requests that are misaddressed or stale, before Ratis or the database sees them. Thread-safe.
 *
 * <p>Runs have no order, because neither a clock nor a file can be trusted to go forward. Instead, a run proves that it is alive by repeating its first request
 * with a ticket from this gate. That invalidates the requests of the sender's earlier runs. Requests to this member's earlier runs have no valid ticket either.
 */
final class MessageGate implements Responder {

    /** Beyond this number all senders are forgotten, and the live ones get new tickets. */
    private static final int LIMIT_SENDERS = 1_024;

    private final Member member;
    private final LogListener listener;
    private final Responder responder;
    /** Guarded by this object, like the source of tickets. */
    private final Map<String, Sender> senders = new HashMap<>();
    private final UuidSource tickets = new RandomUuids();

    /** @param offered the ticket for the sender's next run */
    private record Sender(long run, long ticket, long offered) {}

    MessageGate(Member member, LogListener listener, Responder responder) {
        this.member = member;
        this.listener = listener;
        this.responder = responder;
    }

    @Override
    public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
        FailureTest.hears(call);
        // Read first, so that no leader of a later term has raised it.
        long committed = member.log().getLastCommittedIndex();
        long term = member.division().getInfo().getCurrentTerm();
        Envelope envelope = Envelope.of(request);
        RaftRpcRequestProto header = requireAddressed(member.settings(), call, envelope, request);
        if (!envelope.sender().isEmpty()) {
            long ticket = ticketFor(envelope);
            if (ticket != envelope.ticket()) {
                return CompletableFuture.completedFuture(Envelope.challenge(ticket));
            }
            member.transport().heard(envelope.sender(), envelope.address());
        }
        if (envelope.subject().term() < term) {
            return MemberResponder.now(rejection(call, MemberResponder.success(header).setSuccess(false), term));
        }
        boolean isRival = (call == Call.APPEND || call == Call.SNAPSHOT)
                && (member.isSoleVoter() || member.leads() && envelope.subject().term() == member.term());
        if (isRival || isContradiction(envelope.subject().mark(), call == Call.VOTE ? RaftLog.INVALID_LOG_INDEX : committed)) {
            throw reportContradiction(envelope);
        }
        return responder.answer(call, request);
    }

    /** Checks the cluster and the recipient, and returns the request's header. */
    static RaftRpcRequestProto requireAddressed(MemberSettings self, Call call, Envelope envelope, byte[] request) throws IOException {
        RaftRpcRequestProto header = header(request);
        String recipient = envelope.subject().recipient();
        if (!recipient.isEmpty() && !recipient.equals(self.self())) {
            throw new IOException("the request reached the wrong server, " + Member.shortName(self.self()) + " instead of " + Member.shortName(recipient)
                    + "; that member has been replaced, or its address is wrong");
        } else if (call != Call.CLUSTER && !header.getRaftGroupId().getId().asReadOnlyByteBuffer()
                .equals(ByteBuffer.allocate(2 * Long.BYTES).putLong(self.cluster().high()).putLong(self.cluster().low()).flip())) {
            throw new IOException("the request reached a member of a different cluster; check the member addresses");
        }
        return header;
    }

    /** It has the same field number in every kind of request. */
    private static RaftRpcRequestProto header(byte[] request) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(request);
        for (int tag = in.readTag(); WireFormat.getTagFieldNumber(tag) != RaftClientRequestProto.RPCREQUEST_FIELD_NUMBER; tag = in.readTag()) {
            if (tag == 0 || !in.skipField(tag)) {
                throw new IOException("invalid Raft request: it has no header");
            }
        }
        return RaftRpcRequestProto.parseFrom(in.readByteArray());
    }

    /** The ticket with which a request of the envelope's run is admitted. */
    private synchronized long ticketFor(Envelope envelope) {
        if (senders.size() > LIMIT_SENDERS) {
            senders.clear();
        }
        Sender known = senders.computeIfAbsent(envelope.sender(), _ -> new Sender(0, tickets.nextLow(), tickets.nextLow()));
        if (envelope.run() == known.run) {
            return known.ticket;
        } else if (envelope.ticket() == known.offered) {
            senders.put(envelope.sender(), new Sender(envelope.run(), known.offered, tickets.nextLow()));
        }
        return known.offered;
    }

    /** The answer to a request of an earlier term. A leader or a candidate learns the present term from it. */
    private static MessageLite rejection(Call call, RaftRpcReplyProto.Builder header, long term) {
        return switch (call) {
            case APPEND -> AppendEntriesReplyProto.newBuilder().setServerReply(header).setTerm(term)
                    .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER).build();
            case SNAPSHOT -> InstallSnapshotReplyProto.newBuilder().setServerReply(header).setTerm(term).setResult(InstallSnapshotResult.NOT_LEADER).build();
            case VOTE -> RequestVoteReplyProto.newBuilder().setServerReply(header).setTerm(term).build();
            case ELECTION -> StartLeaderElectionReplyProto.newBuilder().setServerReply(header).build();
            case MESSAGE, CONFIGURATION, CLUSTER, INFO, HEARTBEATS, PROFILE -> RaftClientReplyProto.newBuilder().setRpcReply(header).build();
        };
    }

    private boolean isContradiction(LogMark theirs, long agreedIndex) {
        LogMark own = theirs == null ? null : member.mark(theirs.index());
        return own != null && theirs.contradicts(own, agreedIndex);
    }

    private IOException reportContradiction(Envelope envelope) {
        String reason = "the logs of servers " + Member.shortName(member.settings().self()) + " and " + Member.shortName(envelope.sender())
                + " contradict each other: one of them ran on an old copy of its file, or on one that Open vSwitch has rewritten"
                + "; keep a majority running, so that the server that differs from it can repair itself (unless it has --no-self-repair)";
        member.obstacles().failed(member.settings().self(), reason);
        listener.contradictedBy(envelope.address());
        return new IOException(reason);
    }

    @Override
    public void around(Call call, Runnable answering) {
        responder.around(call, answering);
    }

    @Override
    public void leaderDisconnected() {
        responder.leaderDisconnected();
    }
}
