package dev.understudy.pair.host;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Member;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.MemberReport;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Watcher;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Who has to do with the databases in files, as far as this server can know ({@link dev.understudy.pair.peering.PairAdministration#overview}). */
final class PairingOverview {
    /** For how long a session is asked how far its client has come. */
    private static final int ANSWER_LIMIT_MS = 500;
    private static final long UNKNOWN = -1;

    private final Map<String, DatabaseHost> hosts;
    private final Function<String, PairSettings> settings;
    private final Supplier<SortedMap<String, SyncState>> states;
    private final Supplier<GroupView> group;
    private final Function<String, List<PeerStatus>> troubled;

    /**
     * @param hosts the databases in files, by name
     * @param settings what one of them was told
     * @param states what they are to those that they follow
     * @param group the members, or null when there is no group
     * @param troubled who does not share one of them although that was wanted
     */
    PairingOverview(Map<String, DatabaseHost> hosts, Function<String, PairSettings> settings, Supplier<SortedMap<String, SyncState>> states,
            Supplier<GroupView> group, Function<String, List<PeerStatus>> troubled) {
        this.troubled = troubled;
        this.hosts = hosts;
        this.settings = settings;
        this.states = states;
        this.group = group;
    }

    /** Adds to the databases that are shared with others the rest, and to all of them who else has to do with them. May wait for sessions. */
    List<DatabaseStatus> complete(List<DatabaseStatus> shared) {
        return all(shared, true);
    }

    /** The same, except how far those have come that follow row by row; nothing waits. */
    List<DatabaseStatus> known(List<DatabaseStatus> shared) {
        return all(shared, false);
    }

    private List<DatabaseStatus> all(List<DatabaseStatus> shared, boolean mayWait) {
        Map<String, DatabaseStatus> byName = shared.stream().collect(Collectors.toMap(DatabaseStatus::database, status -> status));
        SortedMap<String, SyncState> present = states.get();
        List<DatabaseStatus> all = new ArrayList<>();
        new TreeMap<>(hosts).forEach((name, host) -> {
            SyncState state = present.getOrDefault(name, new SyncState.Active());
            DatabaseStatus known = byName.get(name);
            DatabaseStatus status = known != null ? known : new DatabaseStatus(name, apart(host, state), troubled.apply(name), 0, "");
            List<PeerStatus> others = List.copyOf(others(host, status, mayWait));
            boolean isStandalone = known == null && others.isEmpty() && status.roleStatus().isActive() && settings.apply(name).source() == null;
            all.add(new DatabaseStatus(name, status.roleStatus(), others, status.changedMs(), status.reason(), null, isStandalone,
                    settings.apply(name).recorder()));
        });
        return all;
    }

    /** How a database stands whose records are this server's own. */
    private RoleStatus apart(DatabaseHost host, SyncState state) {
        Position last = host.position();
        RoleStatus.Role follower = settings.apply(host.served().name()).replica() ? RoleStatus.Role.REPLICA : RoleStatus.Role.BACKUP;
        if (settings.apply(host.served().name()).recorder() && state instanceof SyncState.Backup backup) {
            return state instanceof SyncState.Replicating
                    ? apart(host, last, follower, RoleStatus.Condition.WORKING, "recording " + backup.source() + ", which does not report who made a change")
                    : apart(host, last, follower, RoleStatus.Condition.WAITING, "not recording");
        }
        return switch (state) {
            case SyncState.Active active -> apart(host, last, RoleStatus.Role.ACTIVE, RoleStatus.Condition.WORKING, "read and write");
            case SyncState.Replicating(String source, var excluded) ->
                    apart(host, last, follower, RoleStatus.Condition.WORKING,
                            "following " + source + " row by row (asynchronously, as in Open vSwitch)");
            case SyncState.Connecting(String source) -> apart(host, last, follower, RoleStatus.Condition.WAITING, "connecting to " + source);
            case SyncState.Failed(String source, String reason) ->
                    apart(host, last, follower, RoleStatus.Condition.BROKEN, "broken: " + source + " cannot be followed: " + reason);
            case SyncState.NotConnected(String source) ->
                    apart(host, last, follower, RoleStatus.Condition.WAITING, "not connected to " + (source == null ? "any server" : source));
        };
    }

    private RoleStatus apart(DatabaseHost host, Position last, RoleStatus.Role role, RoleStatus.Condition condition, String text) {
        return new RoleStatus(role, condition, text, Epoch.NONE, Register.NONE,
                settings.apply(host.served().name()).policy(), null, last, last.index(), last.index(), false, Set.of(), List.of());
    }

    private Collection<PeerStatus> others(DatabaseHost host, DatabaseStatus status, boolean mayWait) {
        SortedMap<ServerId, PeerStatus> others = new TreeMap<>();
        status.peers().forEach(peer -> others.put(peer.id(), peer));
        rowByRow(host.served(), status.roleStatus().last().index(), mayWait).forEach(peer -> others.put(peer.id(), peer));
        GroupView members = group.get();
        if (members != null) {
            long end = members.members().stream().map(member -> member.publication().report(status.database())).filter(Objects::nonNull)
                    .mapToLong(DatabaseReport::durable).max().orElse(0);
            members.members().stream().filter(member -> !member.isSelf())
                    .forEach(member -> others.compute(new ServerId(member.name()), (id, known) -> member(member, id, known, status, end)));
        }
        return others.values();
    }

    /** @param end how far the one has come that has most */
    private static PeerStatus member(Member member, ServerId id, PeerStatus known, DatabaseStatus status, long end) {
        DatabaseReport report = member.publication().report(status.database());
        MemberReport told = new MemberReport(member.presence().word(), member.sinceMs(), report == null ? "" : report.state(), null,
                report == null ? null : new Epoch(report.epoch(), new ServerId(report.active())));
        FollowerStatus following = known != null ? known.following() : null;
        if (following == null && report != null) {
            following = new FollowerStatus(id, report.role() == DatabaseReport.Role.REPLICA, false, report.durable(),
                    Math.max(0, end - report.durable()), UNKNOWN);
        }
        String role = report != null ? report.role().word() : member.publication().isOfWitness() ? PeerStatus.WITNESS : known != null ? known.role() : "";
        return new PeerStatus(id, known == null ? null : known.address(), role, known == null ? null : known.refusal(),
                status.roleStatus().register().inSync().contains(id), following, known == null ? null : known.trouble(), told);
    }

    private static List<PeerStatus> rowByRow(ServedDatabase database, long end, boolean mayWait) {
        Map<Watcher, CompletableFuture<Long>> unsent = new LinkedHashMap<>();
        for (Watcher session : database.watchers()) {
            if (session.isBackup()) {
                CompletableFuture<Long> answer = new CompletableFuture<>();
                if (mayWait) {
                    session.loop().execute(() -> answer.complete(session.unsent(database)));
                } else {
                    answer.complete(UNKNOWN);
                }
                unsent.put(session, answer.completeOnTimeout(UNKNOWN, ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS));
            }
        }
        List<PeerStatus> followers = new ArrayList<>();
        unsent.forEach((session, answer) -> {
            long lag = answer.join();
            ServerId id = session.serverId() == null ? new ServerId(session.name()) : session.serverId();
            FollowerStatus following = new FollowerStatus(id, true, true, lag < 0 ? UNKNOWN : Math.max(0, end - lag), lag, lag == 0 ? 0 : UNKNOWN);
            followers.add(new PeerStatus(id, session.name(), PeerStatus.PLAIN, null, false, following, null, null));
        });
        return followers;
    }
}
