package dev.understudy.server.manage;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.role.PeerStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Collects the rows of one database for the site table. Every server is asked now, so that none shows a health that it reported earlier. */
final class Survey {
    private static final int INQUIRY_LIMIT_MS = 2_000;
    private static final String REPLICA = "replica";

    private final ManagedServer server;
    private final Topology topology;
    private final SortedMap<String, CompletableFuture<Answer>> answers = new TreeMap<>();
    /** What this server and then the leader know of the others. */
    private final Map<String, Report.Peer> peers = new HashMap<>();

    Survey(ManagedServer server, Topology topology) {
        this.server = server;
        this.topology = topology;
    }

    /** This server's report. The topology is null for a relayed database. */
    static Report report(ManagedServer server, String database, Topology topology) {
        String role = topology == null ? SiteRow.RELAY
                : topology.status().isStandalone() ? SiteRow.STANDALONE : topology.status().roleStatus().role().toString();
        List<Report.Peer> peers = topology == null ? List.of() : topology.status().peers().stream().map(peer -> new Report.Peer(peer.id().name(), peer.role(),
                peer.following() == null || peer.following().lagRecords() < 0 ? null : peer.following().lagRecords())).toList();
        return new Report(role, server.health().get().getOrDefault(database, HealthJudgement.NOTHING_KNOWN).health().word(), server.drain().isOn(),
                server.clients().getAsLong(), server.version().get(), peers);
    }

    static SiteRow relay(ManagedServer server, String database) {
        Report own = report(server, database, null);
        return new SiteRow(null, database, server.name(), null, true, own.role(), own.health(), own.drained(), null, own.clients(), own.version());
    }

    /** Blocks. */
    List<SiteRow> rows() {
        Report own = report(server, topology.database(), topology);
        answers.put(topology.self(), CompletableFuture.completedFuture(new Answer(own, null, null)));
        own.peers().forEach(peer -> peers.put(peer.name(), peer));
        topology.names().forEach(this::ask);
        // Only the leader knows all servers and their lag.
        topology.leader().map(leader -> answers.get(leader).join().report()).ifPresent(report -> report.peers().forEach(peer -> {
            peers.put(peer.name(), peer);
            ask(peer.name());
        }));
        List<CompletableFuture<SiteRow>> rows = answers.entrySet().stream()
                .map(entry -> entry.getValue().thenApplyAsync(answer -> row(entry.getKey(), answer), Management.THREADS)).toList();
        return rows.stream().map(CompletableFuture::join).toList();
    }

    private void ask(String name) {
        answers.computeIfAbsent(name, _ -> hasRole(name, PeerStatus.WITNESS) || hasRole(name, PeerStatus.PLAIN)
                ? CompletableFuture.completedFuture(Answer.EMPTY)
                : topology.send(new Request(Request.Kind.REPORT, topology.database(), name)).exceptionally(_ -> Answer.EMPTY));
    }

    private boolean hasRole(String name, String role) {
        return peers.containsKey(name) && role.equals(peers.get(name).role());
    }

    private SiteRow row(String name, Answer answer) {
        Report report = answer.report();
        Report.Peer peer = peers.getOrDefault(name, new Report.Peer(name, "", null));
        if (report != null) {
            // A cluster's non-voting member calls itself a backup.
            return row(name, topology.isCluster() && hasRole(name, REPLICA) ? REPLICA : report.role(), report.health(), report.drained(), report.clients(),
                    report.version());
        }
        String role = topology.leader().filter(name::equals).isPresent() ? "active" : peer.role() == null || peer.role().isEmpty() ? null
                // A server announces its role when it connects, and may have been active then.
                : peer.role().replace("active", PeerStatus.BACKUP);
        return ofGroupMember(name).orElseGet(() -> hasRole(name, PeerStatus.PLAIN)
                ? row(name, role, SiteRow.UNKNOWN, null, null, null)
                : new SiteRow(null, topology.database(), name, topology.addresses().get(name), false, hasRole(name, PeerStatus.WITNESS) ? role : null,
                        SiteRow.UNREACHABLE, null, null, null, null));
    }

    private SiteRow row(String name, String role, String health, Boolean drained, Long clients, String version) {
        Long lag = peers.containsKey(name) && !"active".equals(role) ? peers.get(name).lagRecords() : null;
        return new SiteRow(null, topology.database(), name, topology.addresses().get(name), name.equals(topology.self()), role, health, drained, lag, clients,
                version);
    }

    /** A witness has no channel, and neither has a backup while no server is active. Both answer in the group. */
    private Optional<SiteRow> ofGroupMember(String name) {
        Group group = topology.isCluster() ? null : server.group().get();
        return Stream.ofNullable(group).flatMap(present -> present.members().stream())
                .filter(member -> member.name().equals(name) && member.presence() == Presence.PRESENT).findFirst()
                .map(member -> CompletableFuture.supplyAsync(() -> inquire(group, member), Management.THREADS)
                        .completeOnTimeout(null, INQUIRY_LIMIT_MS, TimeUnit.MILLISECONDS).join());
    }

    /** Returns null if the member does not answer. */
    private SiteRow inquire(Group group, Member member) {
        try {
            Profile profile = Profile.decode(group.inquire(member.address()));
            String version = profile.settings().get(Profile.VERSION);
            if (member.publication().isOfWitness()) {
                return row(member.name(), PeerStatus.WITNESS, (profile.fault().isEmpty() ? Health.GOOD : Health.DEGRADED).word(), null, null, version);
            }
            // A member that is present keeps its report current.
            DatabaseReport report = member.publication().report(topology.database());
            return row(member.name(), report == null ? null : report.role().word(), report == null ? SiteRow.UNKNOWN : report.health().word(), null, null,
                    version);
        } catch (IOException e) {
            return null;
        }
    }
}
