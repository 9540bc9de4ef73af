package dev.understudy.pair.host;

import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.role.RoleStatus;
import java.util.Collections;
import java.util.SortedSet;

/** What a database is to the server that it has its contents from, as the control command "ovsdb-server/sync-status" tells it. */
public sealed interface SyncState {
    /**
     * That of a database that is shared with others.
     *
     * @param configured the source as it was configured, or null
     * @param isAmongFollowers whether the source is connected, but no connected server is active
     */
    static SyncState of(RoleStatus roleStatus, SourceSettings configured, boolean isAmongFollowers) {
        String source = configured == null ? String.valueOf(roleStatus.source()) : configured.target();
        if (roleStatus.isActive()) {
            return new Active();
        } else if (roleStatus.isBroken()) {
            return new Failed(source, roleStatus.state());
        }
        // Two that are told to follow each other: as with the peer, each does, although nothing is committed before one of them is promoted.
        boolean isReady = roleStatus.isFollowing() || isAmongFollowers;
        return isReady ? new Replicating(source, Collections.emptySortedSet()) : new Connecting(source);
    }

    /** It is active: it follows nobody. */
    record Active() implements SyncState {}

    /** It is a backup. */
    sealed interface Backup extends SyncState {
        /** The source as it was configured; null when none is known. */
        String source();
    }

    /** There is no connection to the source yet, or the two have not agreed yet. */
    record Connecting(String source) implements Backup {}

    /** What the source commits comes here. */
    record Replicating(String source, SortedSet<String> excludedTables) implements Backup {}

    /** The source cannot be followed; that is tried again now and then. */
    record Failed(String source, String reason) implements Backup {}

    /** Nobody is being connected to: the source is not known, or is no remote. */
    record NotConnected(String source) implements Backup {}
}
