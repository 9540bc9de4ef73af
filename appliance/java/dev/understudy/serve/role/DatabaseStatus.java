package dev.understudy.serve.role;

import java.util.List;

/**
 * How one database of this server takes part.
 *
 * @param roleStatus its role, state, epoch and positions, and who follows it
 * @param peers the other servers that it knows of, in the order of their names
 * @param changedMs when the role changed last, in ms since 1970; 0 when it did not since the start
 * @param reason why the role changed last; empty when it did not
 * @param member how this server is called in the cluster of the database; null when it has none, and this server its usual name
 * @param isStandalone whether no other server has the database, and none is configured
 * @param isRecorder whether this server records it from a source, which never waits for this server
 */
public record DatabaseStatus(String database, RoleStatus roleStatus, List<PeerStatus> peers, long changedMs, String reason, ServerId member,
        boolean isStandalone, boolean isRecorder) {
    /** A database that other servers have too. */
    public DatabaseStatus(String database, RoleStatus roleStatus, List<PeerStatus> peers, long changedMs, String reason, ServerId member) {
        this(database, roleStatus, peers, changedMs, reason, member, false, false);
    }

    /** A database that has no cluster. */
    public DatabaseStatus(String database, RoleStatus roleStatus, List<PeerStatus> peers, long changedMs, String reason) {
        this(database, roleStatus, peers, changedMs, reason, null);
    }

    /** Whether it is known here who is in sync; of a cluster only its leader knows. */
    public boolean knowsOthers() {
        return member == null || roleStatus.isActive();
    }

    /**
     * How this server is called among those that have the database.
     *
     * @param usual how it is called otherwise
     */
    public ServerId self(ServerId usual) {
        return member == null ? usual : member;
    }
}
