package dev.understudy.cluster.simulator;

import dev.understudy.net.rpc.Call;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads the members' messages, and checks that a term has one leader, a member one vote in it, and that committed entries never change. Thread-safe. */
final class RaftChecker {

    /** The last digits of an index are enough in a trace. */
    private static final int SHOWN_INDEXES = 100_000;
    private static final int SHOWN_BYTES = 200;

    private final Trace trace;
    private final Map<List<Object>, Object> facts = new ConcurrentHashMap<>();

    RaftChecker(Trace trace) {
        this.trace = trace;
    }

    void forget() {
        facts.clear();
    }

    void forgetVotes(String member) {
        facts.keySet().removeIf(fact -> fact.contains(member));
    }

    private void fix(Object value, Object... fact) {
        Object before = facts.putIfAbsent(List.of(fact), value);
        trace.require(before == null || before.equals(value), () -> "RAFT: " + List.of(fact) + " was " + before + " and is " + value);
    }

    /** Returns a description of the request. */
    String sent(String database, Call call, byte[] request) throws IOException {
        return call + " " + switch (call) {
            case APPEND -> sent(database, AppendEntriesRequestProto.parseFrom(request));
            case SNAPSHOT -> {
                InstallSnapshotRequestProto part = InstallSnapshotRequestProto.parseFrom(request);
                TermIndexProto last = part.getSnapshotChunk().getTermIndex();
                fix(last.getTerm(), database, "the term of committed entry", last.getIndex());
                yield "term " + part.getLeaderTerm() + " up to " + text(last);
            }
            case VOTE -> {
                RequestVoteRequestProto vote = RequestVoteRequestProto.parseFrom(request);
                yield (vote.getPreVote() ? "after term " : "term ") + vote.getCandidateTerm() + " last " + text(vote.getCandidateLastEntry());
            }
            case MESSAGE -> text(RaftClientRequestProto.parseFrom(request).getMessage().getContent());
            case ELECTION, CLUSTER, INFO, CONFIGURATION, HEARTBEATS, PROFILE -> "";
        };
    }

    private String sent(String database, AppendEntriesRequestProto request) {
        fix(request.getServerRequest().getRequestorId().toStringUtf8(), database, "the leader of term", request.getLeaderTerm());
        if (request.hasPreviousLog() && request.getPreviousLog().getIndex() <= request.getLeaderCommit()) {
            fix(request.getPreviousLog().getTerm(), database, "the term of committed entry", request.getPreviousLog().getIndex());
        }
        StringBuilder text = new StringBuilder("term " + request.getLeaderTerm() + " after " + text(request.getPreviousLog()) + " commit "
                + request.getLeaderCommit() % SHOWN_INDEXES + (request.getEntriesCount() == 0 ? "" : " entries " + request.getEntriesCount()));
        for (LogEntryProto entry : request.getEntriesList()) {
            fix(entry.getStateMachineLogEntry().getLogData(), database, "the data of entry", entry.getTerm(), entry.getIndex());
            if (entry.getIndex() <= request.getLeaderCommit()) {
                fix(entry.getTerm(), database, "the term of committed entry", entry.getIndex());
            }
            if (entry.hasConfigurationEntry()) {
                text.append(" members ").append(StoredMember.describe(entry.getConfigurationEntry()));
            }
        }
        return text.toString();
    }

    /** Returns a description of the answer. */
    String answered(String database, Call call, byte[] request, byte[] answer) throws IOException {
        if (!StartLeaderElectionReplyProto.parseFrom(answer).hasServerReply()) {
            return "ticket";
        }
        return switch (call) {
            case APPEND -> {
                AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(answer);
                yield reply.getResult() + " term " + reply.getTerm() + " next " + reply.getNextIndex() % SHOWN_INDEXES;
            }
            case SNAPSHOT -> InstallSnapshotReplyProto.parseFrom(answer).getResult().toString();
            case VOTE -> {
                RequestVoteRequestProto vote = RequestVoteRequestProto.parseFrom(request);
                RaftRpcReplyProto reply = RequestVoteReplyProto.parseFrom(answer).getServerReply();
                if (reply.getSuccess() && !vote.getPreVote()) {
                    fix(reply.getRequestorId().toStringUtf8(), database, "the vote of", reply.getReplyId().toStringUtf8(), vote.getCandidateTerm());
                }
                yield reply.getSuccess() ? "granted" : "denied";
            }
            case MESSAGE -> text(RaftClientReplyProto.parseFrom(answer).getMessage().getContent());
            case ELECTION, CLUSTER, INFO, CONFIGURATION, HEARTBEATS, PROFILE -> "";
        };
    }

    private static String text(TermIndexProto entry) {
        return entry.getTerm() + "/" + entry.getIndex() % SHOWN_INDEXES;
    }

    private static String text(ByteString message) {
        return message.substring(0, Math.min(SHOWN_BYTES, message.size())).toStringUtf8();
    }
}
