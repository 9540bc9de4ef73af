package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.MemberCondition;
import java.nio.file.Path;
import java.util.List;

/**
 * How a server stands in the cluster of a database.
 *
 * @param clusterId null when it is not known yet
 * @param address where the others reach this server
 * @param condition what this server is to the cluster
 * @param remotes where this server looks for its cluster; empty once it has joined
 * @param obstacle why a join or a catch-up makes no progress; or null
 * @param electionTimerMs the election timer
 * @param nextElectionTimerMs the one that the cluster is about to agree on; 0 when there is none
 * @param disconnections how often another member has ceased to answer
 * @param member {@link MemberStatus#OUTSIDE} as long as this server is no member
 * @param path of the file that names this server
 * @param sizeBytes what its log and its snapshots take on the disk
 */
public record ClusterState(String name, UuidAtom clusterId, UuidAtom serverId, String address, MemberCondition condition, List<String> remotes, String obstacle,
        long electionTimerMs, long nextElectionTimerMs, int disconnections, MemberStatus member, Path path, long sizeBytes) {
    /** The short names of the members that vote. */
    public List<String> voters() {
        return member.members().stream().filter(MemberStatus.Peer::votes).map(peer -> Member.shortName(peer.id())).toList();
    }

    /** The same in the words in which all databases are told of that other servers have, too. */
    public DatabaseStatus overview() {
        return ClusterOverview.of(this);
    }
}
