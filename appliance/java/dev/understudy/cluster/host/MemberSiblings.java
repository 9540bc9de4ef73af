package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Siblings;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The other members of a cluster, by their addresses. */
record MemberSiblings(Clusters clusters, ClusterHost host) implements Siblings {
    @Override
    public String database() {
        return host.self().database();
    }

    @Override
    public Map<String, Copies.Channel> channels() {
        Member member = host.supervisor().member();
        return host.state().member().members().stream().filter(peer -> member != null && !peer.id().equals(host.self().id()))
                // A member and its replacement can have the same address.
                .sorted(Comparator.comparing(peer -> !peer.isConnected()))
                .collect(Collectors.toMap(MemberStatus.Peer::address, peer -> message -> peer.isConnected() ? member.query(peer.id(), message)
                        : CompletableFuture.failedFuture(new IOException("not connected")), (first, _) -> first));
    }

    @Override
    public boolean leads() {
        return host.leads();
    }

    @Override
    public Optional<String> shortage(Set<String> remaining) {
        List<String> voters = host.state().member().members().stream().filter(MemberStatus.Peer::votes).map(MemberStatus.Peer::address).toList();
        return voters.stream().filter(remaining::contains).count() > voters.size() / 2 ? Optional.empty() : Optional.of("the ready members form no majority");
    }

    @Override
    public void handOver(String server) {
        clusters.transferLeadership(host.self().database(), server);
    }
}
