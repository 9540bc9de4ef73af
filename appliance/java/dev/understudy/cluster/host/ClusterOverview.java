package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.role.MemberReport;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The members of a cluster in the words that all pages and commands have for servers with one database: the leader is active, the others are backups, the term
 * is the epoch, and in sync is who keeps up. Members are called by the beginning of their ids, as in {@code cluster/status}.
 */
final class ClusterOverview {
    /** With how many entries less than are committed a member still keeps up. */
    private static final long KEEPS_UP_ENTRIES = 1_000;
    private static final long UNKNOWN = -1;

    private final ClusterState state;
    /** Null as long as this server is no member. */
    private final MemberStatus member;
    private final ServerId leader;
    private final boolean leads;

    private ClusterOverview(ClusterState state) {
        this.state = state;
        this.member = state.member() == MemberStatus.OUTSIDE ? null : state.member();
        this.leader = member == null || member.leader() == null ? null : name(member.leader());
        this.leads = name(state.serverId().toString()).equals(leader);
    }

    static ServerId name(String server) {
        return new ServerId(Member.shortName(server));
    }

    static DatabaseStatus of(ClusterState state) {
        return new ClusterOverview(state).status();
    }

    private DatabaseStatus status() {
        ServerId self = name(state.serverId().toString());
        UuidAtom cluster = state.clusterId() == null ? UuidAtom.ZERO : state.clusterId();
        if (member == null) {
            RoleStatus outside = new RoleStatus(RoleStatus.Role.BACKUP, RoleStatus.Condition.WAITING, state.condition().toString(), Epoch.NONE, Register.NONE,
                    new CommitPolicy.Sync(1), null, new Position(cluster, 0, UuidAtom.ZERO), 0, 0, false, Set.of(), List.of());
            return new DatabaseStatus(state.name(), outside, List.of(), 0, "", self);
        }
        List<PeerStatus> peers = member.members().stream().filter(peer -> !peer.id().equals(state.serverId().toString())).map(this::peer).toList();
        TreeSet<ServerId> inSync = new TreeSet<>();
        peers.stream().filter(PeerStatus::inSync).forEach(peer -> inSync.add(peer.id()));
        if (leader != null) {
            inSync.add(leader);
        }
        if (member.committed() - member.applied() <= KEEPS_UP_ENTRIES) {
            inSync.add(self);
        }
        Epoch epoch = new Epoch(member.term(), leader == null ? Epoch.NONE.active() : leader);
        List<FollowerStatus> followers = leads ? peers.stream().map(PeerStatus::following).toList() : List.of();
        RoleStatus.Role role = leads ? RoleStatus.Role.ACTIVE : member.role().equals("candidate") ? RoleStatus.Role.PROMOTING : RoleStatus.Role.BACKUP;
        RoleStatus.Condition condition = !isMember() ? RoleStatus.Condition.BROKEN
                : leader == null ? RoleStatus.Condition.WAITING : RoleStatus.Condition.WORKING;
        RoleStatus roleStatus = new RoleStatus(role, condition, does(), epoch, leader == null ? Register.NONE
                : new Register(Math.max(1, member.term()), epoch, inSync, null), new CommitPolicy.Sync(Math.max(1, peers.size())), leads ? null : leader,
                new Position(cluster, member.last(), UuidAtom.ZERO), member.last(), member.committed(), false, Set.of(), followers);
        return new DatabaseStatus(state.name(), roleStatus, peers, 0, "", self);
    }

    private boolean isMember() {
        return state.condition() == MemberCondition.MEMBER;
    }

    private String does() {
        if (!isMember()) {
            return "broken: " + state.condition();
        }
        return leads ? "read and write, leads the cluster" : leader == null ? "looking for a leader" : "following " + leader;
    }

    /** Only the leader knows how far the others are, and of each only since it has heard of it. */
    private PeerStatus peer(MemberStatus.Peer peer) {
        ServerId id = name(peer.id());
        boolean isSilent = !peer.isConnected();
        boolean isKnown = peer.matchIndex() >= 0;
        long lag = isKnown ? Math.max(0, member.committed() - peer.matchIndex()) : UNKNOWN;
        boolean isLeader = id.equals(leader);
        FollowerStatus following = !leads ? null
                : new FollowerStatus(id, !peer.votes(), isKnown && !isSilent, peer.matchIndex(), lag, peer.lagMs());
        String does = isSilent ? "" : isLeader ? "leads the cluster" : leader == null ? "" : "following " + leader;
        return new PeerStatus(id, isSilent ? null : peer.address(), isLeader ? "active" : peer.votes() ? "backup" : "replica", null,
                isLeader || isKnown && !isSilent && lag <= KEEPS_UP_ENTRIES, following, null,
                new MemberReport(isSilent ? "suspected" : "present", System.currentTimeMillis() - Math.max(0, peer.silentMs()), does,
                        isSilent || isLeader ? null : leader));
    }
}
