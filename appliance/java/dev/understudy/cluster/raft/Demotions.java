package dev.understudy.cluster.raft;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Keeps a server from being both a voter and a listener in one entry. Ratis names it as both while it becomes a listener, and then cannot start a leader that
 * is elected before the change is complete. Here it is a listener in the old set of members too. That is safe for a change of one server: each majority of the
 * new voters overlaps each majority of the old ones.
 */
final class Demotions {
    private Demotions() {}

    /** Returns the entry itself unless it begins such a change. */
    static LogEntryProto complete(LogEntryProto entry) {
        RaftConfigurationProto members = entry.getConfigurationEntry();
        if (members.getOldPeersCount() == 0 || members.getListenersCount() == 0) {
            return entry;
        }
        RaftConfigurationProto.Builder next = members.toBuilder().clearOldPeers();
        for (RaftPeerProto voter : members.getOldPeersList()) {
            members.getListenersList().stream().filter(listener -> listener.getId().equals(voter.getId())).findFirst()
                    .ifPresentOrElse(next::addOldListeners, () -> next.addOldPeers(voter));
        }
        return entry.toBuilder().setConfigurationEntry(next).build();
    }
}
