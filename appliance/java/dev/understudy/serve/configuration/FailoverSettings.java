package dev.understudy.serve.configuration;

import dev.understudy.net.group.GroupSettings;
import dev.understudy.serve.role.CommitPolicy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What holds for all databases of a server that other servers have copies of.
 *
 * @param serverName the name of this server among them, or null when nobody gave it one
 * @param mode who decides which of them is active
 * @param group those that know each other from the start, or null
 * @param voters the names of those members that decide in {@link FailoverMode#VOTE}
 * @param remote where members of the group reach this server, or null: on the TCP ports on which it listens, at its address in the group
 * @param policy when a write is acknowledged, where nothing else is said of a database
 * @param model what "_Server" tells of databases that other servers have, where nothing else is said of one
 * @param voteDirectory where a voter keeps its vote, or null when this server does not vote
 * @param registerProgram the program that keeps the registers in {@link FailoverMode#EXTERNAL}, or null when each server keeps them for itself
 * @param forwardsWrites whether backups forward writes and locks to the active server
 */
public record FailoverSettings(String serverName, FailoverMode mode, GroupSettings group, SortedSet<String> voters, String remote,
        CommitPolicy policy, PairModel model, Path voteDirectory, String registerProgram, boolean forwardsWrites) {
    /** A register program named by this prefix and a resource id is the built-in one for Pacemaker. */
    public static final String PACEMAKER_PREFIX = "pacemaker:";
    /** With fewer there is no majority once one is lost. */
    public static final int LEAST_VOTERS = 3;
    /** When a write is acknowledged, when nothing is said: as long as no other Understudy server follows, that is at once. */
    public static final CommitPolicy DEFAULT_POLICY = new CommitPolicy.Sync(1);
    /** Nothing is said. */
    public static final FailoverSettings DEFAULT =
            new FailoverSettings(null, FailoverMode.MANUAL, null, Collections.emptySortedSet(), null, DEFAULT_POLICY, PairModel.STANDALONE);

    /** Those of a server that neither votes nor asks a program. */
    public FailoverSettings(String serverName, FailoverMode mode, GroupSettings group, SortedSet<String> voters, String remote,
            CommitPolicy policy, PairModel model) {
        this(serverName, mode, group, voters, remote, policy, model, null, null, false);
    }

    public FailoverSettings {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    }
}
