package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.BacklogThreshold;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.List;

/**
 * What an operator may ask about clustered databases. Each call may wait for other members. A refusal is an {@link AdministrationException} in the peer's words
 * (ovsdb-server(1), "Cluster Commands").
 */
public interface ClusterAdministration {
    /** The refusal for a name that no clustered database has. */
    static AdministrationException unknown() {
        return new AdministrationException("unknown cluster");
    }

    /** How this server stands in the clusters of all databases, in the order of their names. */
    List<ClusterState> states();

    /** How this server stands in the cluster of a database. */
    ClusterState state(String database);

    /**
     * Has this server leave the cluster for good; returns before it has.
     *
     * @param isForced whether it does so at once, without the others, who go on counting it as a member
     */
    void leave(String database, boolean isForced);

    /**
     * Has another server removed from the cluster; returns before it is.
     *
     * @param server its address, or the beginning of its id
     * @return what to tell the operator
     */
    String remove(String database, String server);

    /**
     * Changes the election timer of a cluster.
     *
     * @return what to tell the operator
     */
    String setElectionTimer(String database, long timerMs);

    /** Changes how much may wait for another member, until this server ends. */
    void setBacklogThreshold(String database, BacklogThreshold threshold);

    /**
     * Has a member get the database and not vote any more; returns before it is so.
     *
     * @param server its address, or the beginning of its id
     */
    void addListener(String database, String server);

    /** An operator vouches that this member's file is its latest, so that its vote counts without the other voters. */
    void trustFile(String database);

    /**
     * Has another member lead, and returns when it does.
     *
     * @param server its address, or the beginning of its id; null for the one that has most of the log
     */
    void transferLeadership(String database, String server);

    /** Moves this server to another address, and returns when the cluster has committed that. */
    void changeAddress(String database, String address);

    /** Has something fail in the clusters of this process. */
    void testFailure(FailureTest test);
}
