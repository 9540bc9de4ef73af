package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.BacklogThreshold;
import dev.understudy.cluster.raft.FailureTest;
import java.util.List;

/** Stands in for {@link Clusters} in a server without clustered databases. */
public final class NoClusters implements ClusterAdministration {
    @Override
    public List<ClusterState> states() {
        return List.of();
    }

    @Override
    public ClusterState state(String database) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void leave(String database, boolean isForced) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public String remove(String database, String server) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public String setElectionTimer(String database, long timerMs) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void setBacklogThreshold(String database, BacklogThreshold threshold) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void addListener(String database, String server) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void trustFile(String database) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void changeAddress(String database, String address) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void transferLeadership(String database, String server) {
        throw ClusterAdministration.unknown();
    }

    @Override
    public void testFailure(FailureTest test) {
        // It is nobody's member.
    }
}
