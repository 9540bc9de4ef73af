package dev.understudy.server.metrics;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.pair.host.SyncState;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.ObservedDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What this server is for one database.
 *
 * @param role {@code active}, {@code promoting}, {@code backup}, {@code replica} or {@code relay}
 * @param follows whether it gets what the active server commits
 * @param isInSync whether it holds everything that was acknowledged
 * @param lagRecords how many committed records it lacks; {@link #UNKNOWN} when it cannot know
 * @param health how well this server does its part
 * @param isReady whether clients are served as they should be
 * @param trouble what is the matter and what to do about it, in one line; empty when nothing is
 */
public record CopyStatus(String database, String role, boolean follows, boolean isInSync, long lagRecords, Health health, boolean isReady, String trouble)
        {
    public static final long UNKNOWN = -1;

    /** All databases, in the order of their names. */
    public static List<CopyStatus> all(Administration server) {
        Map<String, DatabaseStatus> together = server.pairing().status().stream().collect(Collectors.toMap(DatabaseStatus::database, Function.identity()));
        Map<String, SyncState> states = server.syncStates();
        Map<String, HealthJudgement> health = server.health();
        List<CopyStatus> all = new ArrayList<>();
        for (ObservedDatabase database : server.observation().databases()) {
            DatabaseStatus status = together.get(database.name());
            HealthJudgement judgement = health.getOrDefault(database.name(), HealthJudgement.NOTHING_KNOWN);
            all.add(status != null ? among(status, server, judgement) : alone(database, states.get(database.name()), judgement));
        }
        return all;
    }

    private CopyStatus(String database, String role, boolean follows, boolean isInSync, long lagRecords, HealthJudgement judgement) {
        this(database, role, follows, isInSync, lagRecords, judgement.health(), judgement.isServing(), judgement.trouble());
    }

    public static CopyStatus ofWitness(HealthJudgement judgement) {
        return new CopyStatus("vote", PeerStatus.WITNESS, false, false, UNKNOWN, judgement);
    }

    public boolean isActive() {
        return role.equals("active");
    }

    /** A database that other Understudy servers have, too. */
    private static CopyStatus among(DatabaseStatus status, Administration server, HealthJudgement judgement) {
        RoleStatus roleStatus = status.roleStatus();
        boolean isInSync = roleStatus.isInSync(server.pairing().server());
        return new CopyStatus(status.database(), roleStatus.role().toString(), roleStatus.isFollowing(), isInSync, isInSync ? 0 : lag(status, server.group()),
                judgement);
    }

    /** What the active member of the group has committed beyond what is here. */
    private static long lag(DatabaseStatus status, GroupView group) {
        if (group != null) {
            for (Member member : group.members()) {
                DatabaseReport report = member.publication().report(status.database());
                if (report != null && report.role() == DatabaseReport.Role.ACTIVE && report.epoch() >= status.roleStatus().epoch().number()) {
                    return Math.max(0, report.released() - status.roleStatus().durable());
                }
            }
        }
        return UNKNOWN;
    }

    /** A database that no other Understudy server has to do with, or that servers have in common: of these the one that leads is active. */
    private static CopyStatus alone(ObservedDatabase database, SyncState state, HealthJudgement judgement) {
        ObservedDatabase.ClusterPart part = database.cluster();
        if (part != null) {
            return new CopyStatus(database.name(), part.leads() ? "active" : "backup", !part.leads() && database.isConnected(), part.lagEntries() == 0,
                    part.lagEntries(), judgement);
        } else if (state == null) {
            return new CopyStatus(database.name(), "relay", database.isConnected(), false, UNKNOWN, judgement);
        }
        boolean isActive = state instanceof SyncState.Active;
        return new CopyStatus(database.name(), isActive ? "active" : "backup", state instanceof SyncState.Replicating, isActive, isActive ? 0 : UNKNOWN,
                judgement);
    }
}
