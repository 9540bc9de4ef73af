package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Answers the delayed or repeated messages that would make Ratis revert to an older member list. Ratis gets a heartbeat in their place, so it still checks
 * the cluster and the term, and restarts its election timer.
 *
 * <p>The caller keeps other entries and snapshots out until it has answered the message.
 */
final class LateMessages {
    private final Member member;

    LateMessages(Member member) {
        this.member = member;
    }

    /**
     * Answers a part of a snapshot, unless it comes from the leader and this member needs it. Ratis adopts the member list of every part, even of one that it
     * rejects.
     *
     * <p>The term may rise after this check, but no newer list can appear: a member that needs the snapshot lacks a committed entry, so it cannot be elected.
     *
     * @return empty if Ratis is to get the part
     */
    Optional<InstallSnapshotReplyProto> answerUnlessNeeded(InstallSnapshotRequestProto part) throws IOException {
        if (!part.hasSnapshotChunk()) {
            throw new IOException("invalid request to install a snapshot: it contains no snapshot data");
        }
        // Without "initializing", Ratis would end the join of a new member.
        AppendEntriesReplyProto beat = beat(AppendEntriesRequestProto.newBuilder().setServerRequest(part.getServerRequest())
                .setLeaderTerm(part.getLeaderTerm()).setLeaderCommit(RaftLog.INVALID_LOG_INDEX).setInitializing(true));
        if (beat.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            return Optional.of(reply(part, beat.getTerm(), InstallSnapshotResult.NOT_LEADER));
        } else if (!has(TermIndex.valueOf(part.getSnapshotChunk().getTermIndex())) || lacksMembersOf(part)) {
            return Optional.empty();
        }
        return Optional.of(reply(part, part.getLeaderTerm(), InstallSnapshotResult.ALREADY_INSTALLED));
    }

    /** Whether a committed entry is on this member's disk. Syncs it if need be. */
    private boolean has(TermIndex entry) {
        MemberLog log = member.log();
        return entry.getIndex() <= log.getLastCommittedIndex() || log.contains(entry) && log.sync(entry.getIndex());
    }

    /** A voter saves the member list after the snapshot, and may have crashed in between. A list beyond the snapshot comes with the log. */
    private boolean lacksMembersOf(InstallSnapshotRequestProto part) throws IOException {
        long index = part.getLastRaftConfigurationLogEntryProto().getIndex();
        return part.hasLastRaftConfigurationLogEntryProto() && index > member.newestMembers() && index <= part.getSnapshotChunk().getTermIndex().getIndex();
    }

    private static InstallSnapshotReplyProto reply(InstallSnapshotRequestProto part, long term, InstallSnapshotResult result) {
        return InstallSnapshotReplyProto.newBuilder().setTerm(term).setResult(result).setRequestIndex(part.getSnapshotChunk().getRequestIndex())
                .setServerReply(MemberResponder.success(part.getServerRequest()).setSuccess(result == InstallSnapshotResult.ALREADY_INSTALLED)).build();
    }

    /** Whether the log has all entries of a request already, and a member list follows them. Ratis would forget that list, though the log keeps it. */
    boolean isRepeatBeforeMembers(AppendEntriesRequestProto request) throws IOException {
        return request.getEntriesList().getLast().getIndex() < member.newestMembers() && member.log().contains(last(request));
    }

    /** Answers a request whose entries the log has already. */
    CompletableFuture<AppendEntriesReplyProto> confirm(AppendEntriesRequestProto request) throws IOException {
        TermIndex last = last(request);
        member.log().sync(last.getIndex());
        AppendEntriesReplyProto.Builder reply = beat(request.toBuilder().clearEntries().setPreviousLog(last.toProto())).toBuilder().setIsHearbeat(false);
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            reply.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
        }
        return CompletableFuture.completedFuture(reply.build());
    }

    private static TermIndex last(AppendEntriesRequestProto request) {
        return TermIndex.valueOf(request.getEntriesList().getLast());
    }

    private AppendEntriesReplyProto beat(AppendEntriesRequestProto.Builder heartbeat) throws IOException {
        return ((RaftServerProtocol) member.division()).appendEntries(heartbeat.build());
    }
}
