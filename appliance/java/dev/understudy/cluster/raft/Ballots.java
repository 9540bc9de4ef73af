package dev.understudy.cluster.raft;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The votes that this member has received. Ratis' election thread does not take the division's lock. If it is held up while another election begins, it can
 * raise the term of a leader, or make the member lead in a term that it has not won. Thread-safe.
 */
final class Ballots {

    private final RaftPeerId self;
    private final Set<RaftPeerId> voters = new HashSet<>();
    private long term;
    private long wonTerm;

    Ballots(RaftPeerId self) {
        this.self = self;
    }

    synchronized void granted(long inTerm, RaftPeerId voter) {
        if (inTerm > term) {
            term = inTerm;
            voters.clear();
        }
        if (inTerm == term) {
            voters.add(voter);
        }
    }

    /** Whether this member may append entries of a term. A sole voter needs no vote from the server that it is adding. */
    synchronized boolean hasWon(long entryTerm, RaftConfiguration members) {
        if (entryTerm != wonTerm) {
            granted(entryTerm, self);
            Collection<RaftPeer> before = members.getPreviousPeers();
            if (entryTerm == term && (before.isEmpty() || isMajority(before)) && (before.size() == 1 || isMajority(members.getCurrentPeers()))) {
                wonTerm = entryTerm;
            }
        }
        return entryTerm == wonTerm;
    }

    private boolean isMajority(Collection<RaftPeer> peers) {
        return 2 * peers.stream().map(RaftPeer::getId).filter(voters::contains).count() > peers.size();
    }
}
