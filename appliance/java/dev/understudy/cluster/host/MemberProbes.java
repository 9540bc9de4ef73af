package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.IpText;
import dev.understudy.serve.readiness.ConnectionTests;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists what a cluster's member needs in order to elect a leader and to lead. Only the probes block. */
final class MemberProbes {
    private MemberProbes() {}

    static List<Probe> of(ClusterHost host) {
        ClusterState state = host.state();
        Member member = host.supervisor().member();
        List<MemberStatus.Peer> others = state.member().members().stream().filter(peer -> !peer.id().equals(host.self().id())).toList();
        List<Probe> probes = new ArrayList<>();
        Address own = new Address(state.address());
        if (!own.isUnix() && !IpText.isAddress(own.host())) {
            List<String> hosts = Stream.concat(others.stream().map(MemberStatus.Peer::address), state.remotes().stream()).map(Address::new)
                    .filter(address -> !address.isUnix()).map(Address::host).toList();
            probes.add(HostProbes.memberName(state.name(), own.host(), hosts, member == null || member.settings().credentialsAt(own) != null));
        }
        if (member != null && !others.isEmpty()) {
            probes.add(HostProbes.disk(state.name(), host.directory(), state::sizeBytes));
            others.stream().filter(MemberStatus.Peer::votes)
                    .forEach(peer -> probes.add(Probe.ofPeer(state.name(), Member.shortName(peer.id()), tests -> inquire(member, peer, tests))
                            .expectingPass(peer.isConnected())));
        }
        return probes;
    }

    private static Profile inquire(Member member, MemberStatus.Peer peer, ConnectionTests tests) throws IOException {
        Address address = new Address(peer.address());
        String name = Member.shortName(peer.id());
        // A connection would fall back on the last known address, which a restart forgets.
        Object place = address.isUnix() ? address : Probe.reach(name, peer.address(), () -> HostNames.resolve(address.host()));
        byte[] answer = Probe.reach(name, peer.address(), () -> member.query(peer.id(), ClusterMessage.PROFILE.alone()).join());
        Profile profile = Profile.decode(new String(answer, StandardCharsets.UTF_8));
        tests.repeat(peer.address(), List.of(place, profile.settings()), () -> {
            try (MemberClient client = new MemberClient(member.settings())) {
                Probe.reach(name, peer.address(), () -> client.ask(peer.id(), peer.address(), ClusterMessage.PROFILE.alone()));
            }
        });
        return profile;
    }
}
