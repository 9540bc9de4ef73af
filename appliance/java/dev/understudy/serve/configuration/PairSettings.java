package dev.understudy.serve.configuration;

import dev.understudy.serve.role.CommitPolicy;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What one database in a file is told about the other servers that have it.
 *
 * @param source the server to follow; null when none is known. Its target may be {@link #GROUP}
 * @param backup whether the database is to be a backup, and otherwise is to be active
 * @param excludedTables tables that a backup does not take over from its source
 * @param policy when a write is acknowledged while this server is active
 * @param model what "_Server" tells of it while other servers have it
 * @param replica whether the copy here is only read from and never promoted
 * @param recorder whether it is a replica that follows by a relay's rules
 */
public record PairSettings(SourceSettings source, boolean backup, SortedSet<String> excludedTables, CommitPolicy policy, PairModel model,
        boolean replica, boolean recorder) {
    /** The target of a source that stands for whoever is active in the group. */
    public static final String GROUP = "group";

    public PairSettings {
        excludedTables = Collections.unmodifiableSortedSet(new TreeSet<>(excludedTables));
    }

    public PairSettings(SourceSettings source, boolean backup, SortedSet<String> excludedTables, CommitPolicy policy, PairModel model, boolean replica) {
        this(source, backup, excludedTables, policy, model, replica, false);
    }

    /** Of a database that nobody has said anything about. */
    public static PairSettings standalone(CommitPolicy policy) {
        return new PairSettings(null, false, Collections.emptySortedSet(), policy, PairModel.STANDALONE, false);
    }

    /** The same with the group's active server in the place of the group; without a source when it is not known (null). */
    public PairSettings following(String remote) {
        return new PairSettings(remote == null ? null : new SourceSettings(remote, source.connection()), backup, excludedTables, policy, model, replica,
                recorder);
    }

    /** The same of a database that is to be a backup, or to be active. */
    public PairSettings withBackup(boolean isBackup) {
        return new PairSettings(source, isBackup, excludedTables, policy, model, replica, recorder);
    }

    /** Whether it writes records of its own whatever its source is, as a recorder and a copy of some tables do. It cannot be part of a pair then. */
    public boolean isRowByRow() {
        return recorder || backup && !excludedTables.isEmpty();
    }

    /** Whether the source is whoever is active in the group. */
    public boolean followsGroup() {
        return source != null && source.target().equals(GROUP);
    }
}
