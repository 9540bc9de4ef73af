package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * A vote that Ratis would refuse because this member's list does not name both servers as voters. Raft requires it (Ongaro's thesis, section 4.1): the list may
 * be out of date, and only a leader can bring a newer one. The candidate counts the vote only if its own list names this member.
 */
record OutsiderVote(Member member, RaftServer.Division division, RequestVoteRequestProto request) {

    /** Empty if Ratis is to decide. */
    Optional<RequestVoteReplyProto> decide() throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        synchronized (division) {
            DivisionInfo info = division.getInfo();
            TermIndex last = member.lastEntry();
            boolean isOrdinary = info.getLifeCycleState().isRunning() && !info.isListener()
                    && member.members().voters().keySet().containsAll(List.of(candidate.toString(), member.settings().self()));
            if (isOrdinary || info.isLeader() || !info.isAlive() || last == null || !member.hasAllPromises()) {
                return Optional.empty();
            }
            boolean isGranted = !hearsLeader(info) && TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(last) >= 0
                    && (request.getPreVote() || cast(candidate, request.getCandidateTerm()));
            return Optional.of(RequestVoteReplyProto.newBuilder().setServerReply(MemberResponder.success(request.getServerRequest()).setSuccess(isGranted))
                    .setTerm(info.getCurrentTerm()).build());
        }
    }

    /** A removed server must not disturb a working leader. Ratis does not time the leader while a member joins. */
    private boolean hearsLeader(DivisionInfo info) {
        return request.getPreVote() && info.getLeaderId() != null && info.getLifeCycleState().isRunning()
                && info.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs() < division.properties().minRpcTimeoutMs();
    }

    /** Only in a new term, in which this member cannot have voted. A refused candidate tries again in the next one. */
    private boolean cast(RaftPeerId candidate, long term) throws IOException {
        if (term <= division.getInfo().getCurrentTerm()) {
            return false;
        }
        member.internals().vote(term, candidate);
        member.log().persistMetadata(RaftStorageMetadata.valueOf(term, candidate));
        return true;
    }
}
