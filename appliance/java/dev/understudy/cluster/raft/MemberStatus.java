package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * How a member stands.
 *
 * @param role leader, follower, candidate or listener
 * @param leader who leads, as far as this member knows; or null
 * @param vote for whom this member voted in the term; or null
 * @param first the index of the first entry of the log
 * @param last that of the last one, or one less than the first when there is none
 * @param committed that of the last entry that is committed
 * @param applied that of the last entry that was told
 * @param election the last one in which this member asked to be elected; null when there was none since its start
 * @param members everybody, this member too
 */
public record MemberStatus(String role, long term, String leader, String vote, long first, long last, long committed, long applied, Election election,
        List<Peer> members) {
    /** Of a server that is no member yet. */
    public static final MemberStatus OUTSIDE = new MemberStatus("follower", 0, null, null, 1, 0, 0, 0, null, List.of());

    /**
     * A member as another one sees it.
     *
     * @param votes whether it has a voice
     * @param nextIndex the index of the entry that it gets next; -1 when that is not known here
     * @param matchIndex the index up to which it has the log; -1 when that is not known here
     * @param lagMs for about how long it has not had the oldest committed entry that it lacks; 0 when it lacks none, -1 when that is not known here
     * @param silentMs how long ago it was heard of last; -1 when that is not known here
     * @param isConnected whether it answers, as far as is known here
     */
    public record Peer(String id, String address, boolean votes, long nextIndex, long matchIndex, long lagMs, long silentMs, boolean isConnected) {}

    /**
     * An election in which a member asked for the votes of the others.
     *
     * @param startedMs how long ago
     * @param isTransfer whether the leader wanted it; else nobody had heard of a leader
     * @param wonMs how long ago this member was elected last; -1 when it never was
     */
    public record Election(long startedMs, boolean isTransfer, long wonMs) {}

    /** The same with other knowledge of the members. */
    public MemberStatus with(List<Peer> otherMembers) {
        return new MemberStatus(role, term, leader, vote, first, last, committed, applied, election, otherMembers);
    }

    static MemberStatus of(Member member) throws IOException {
        RaftServer.Division division = member.division();
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        String vote = VoteFile.member(log.loadMetadata());
        long last = log.getNextIndex() - 1;
        // The log before the last snapshot is removed a file at a time.
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        long first = Math.max(log.getStartIndex(), snapshot == null ? 0 : snapshot.getIndex() + 1);
        return new MemberStatus(info.getCurrentRole().toString().toLowerCase(java.util.Locale.ROOT), info.getCurrentTerm(), Member.id(info.getLeaderId()),
                vote, log.getStartIndex() < 0 ? last + 1 : first, last, log.getLastCommittedIndex(), member.delivery().delivered(),
                member.elections().last(member.settings().self().equals(vote)), peers(member, division, info));
    }

    static List<Peer> peers(Member member, RaftServer.Division division, DivisionInfo info) {
        Map<String, Long> silent = new HashMap<>();
        List<String> followers = new ArrayList<>();
        RoleInfoProto role = info.getRoleInfoProto();
        for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
            String id = follower.getId().getId().toStringUtf8();
            followers.add(id);
            silent.put(id, follower.getLastRpcElapsedTimeMs());
        }
        if (role.hasFollowerInfo()) {
            ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
            if (!leader.getId().getId().isEmpty()) {
                silent.put(leader.getId().getId().toStringUtf8(), leader.getLastRpcElapsedTimeMs());
            }
        }
        // Null unless this member leads at the moment of the call, whatever isLeader() said just before.
        long[] next = Objects.requireNonNullElse(info.getFollowerNextIndices(), new long[0]);
        long[] match = Objects.requireNonNullElse(info.getFollowerMatchIndices(), new long[0]);
        Address own = new Address(member.settings().address());
        List<Peer> peers = new ArrayList<>();
        for (RaftPeerRole kind : new RaftPeerRole[] {RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER}) {
            for (RaftPeer peer : division.getRaftConf().getAllPeers(kind)) {
                String id = Member.id(peer.getId());
                if (peers.stream().anyMatch(listed -> listed.id().equals(id))) {
                    continue; // The leader that makes a voter a listener has it as both.
                }
                int place = followers.indexOf(id);
                long end = info.isLeader() && id.equals(member.settings().self()) ? division.getRaftLog().getNextIndex() : -1;
                peers.add(new Peer(id, MemberSet.addressOf(peer.getRaftPeerProto(), own), kind == RaftPeerRole.FOLLOWER,
                        place < 0 || place >= next.length ? end : next[place], place < 0 || place >= match.length ? Math.max(-1, end - 1) : match[place], -1,
                        silent.getOrDefault(id, -1L), true));
            }
        }
        return peers;
    }
}
