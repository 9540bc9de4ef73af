package dev.understudy.server.manage;

import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.net.group.Group;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.drain.Drain;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of this server that {@link Management} uses.
 *
 * @param files the status of each database that is not clustered or relayed
 * @param group returns null if the server is in none
 */
public record ManagedServer(PairAdministration pairing, Supplier<List<DatabaseStatus>> files, ClusterAdministration clusters, Supplier<List<Siblings>> siblings,
        Supplier<Group> group, Supplier<SortedMap<String, HealthJudgement>> health, LongSupplier clients, Supplier<String> version, Drain drain,
        FailoverSettings failover) {
    /** By database. A relayed database has none. */
    SortedMap<String, Topology> topologies() {
        Map<String, Siblings> others = new HashMap<>();
        siblings.get().forEach(each -> others.put(each.database(), each));
        SortedMap<String, Topology> all = new TreeMap<>();
        files.get().forEach(status -> all.put(status.database(), new Topology(status, name(), Map.of(), others.get(status.database()))));
        for (ClusterState cluster : clusters.states()) {
            DatabaseStatus status = cluster.overview();
            Map<String, String> addresses = new HashMap<>();
            for (MemberStatus.Peer member : cluster.member().members()) {
                addresses.put(Member.shortName(member.id()), member.address());
            }
            addresses.put(status.member().name(), cluster.address());
            all.put(cluster.name(), new Topology(status, status.member().name(), addresses, others.get(cluster.name())));
        }
        return all;
    }

    String name() {
        return pairing.server().name();
    }
}
