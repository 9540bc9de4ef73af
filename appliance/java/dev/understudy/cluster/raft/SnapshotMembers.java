package dev.understudy.cluster.raft;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Finds the member list that a leader sends with a snapshot: the one in force at the snapshot's last entry, with an index no greater than that entry's. Ratis
 * would send its newest list. If that lies beyond the snapshot, the receiver drops it at the next append, and reverts to its list from before the snapshot.
 */
final class SnapshotMembers {
    private SnapshotMembers() {}

    /**
     * Voters save no list with a snapshot, and a member's file may hold a later one. The next list in the log then stands in. It does one of three things:
     *
     * <ul>
     * <li>It begins a term, and repeats the list in force.
     * <li>It begins a change, and its old half is the list in force.
     * <li>It ends a change whose joint list is committed. That change cannot be undone, so the new list is safe to use early.
     * </ul>
     *
     * @param saved the list that is saved with the snapshot; or null
     * @param next the first list in the log after the snapshot
     */
    static LogEntryProto inForce(TermIndex snapshot, LogEntryProto saved, LogEntryProto next) {
        if (saved != null && saved.getIndex() <= snapshot.getIndex()) {
            return Demotions.complete(saved);
        }
        RaftConfigurationProto members = next.getConfigurationEntry();
        if (next.getTerm() == snapshot.getTerm() && members.getOldPeersCount() > 0) {
            members = RaftConfigurationProto.newBuilder().addAllPeers(members.getOldPeersList()).addAllListeners(members.getOldListenersList()).build();
        }
        return Demotions.complete(LogEntryProto.newBuilder().setTerm(snapshot.getTerm()).setIndex(snapshot.getIndex()).setConfigurationEntry(members).build());
    }

    /** Whether a list, or the new half of a joint one, has a server as a voter or a listener. */
    static boolean names(LogEntryProto list, RaftPeerId server) {
        RaftConfigurationProto members = list.getConfigurationEntry();
        return Stream.of(members.getPeersList(), members.getListenersList()).flatMap(List::stream).anyMatch(peer -> peer.getId().equals(server.toByteString()));
    }
}
