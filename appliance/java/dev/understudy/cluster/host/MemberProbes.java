package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.IpText;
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
                    .forEach(peer -> probes.add(Probe.ofPeer(state.name(), Member.shortName(peer.id()), () -> inquire(member, peer))
                            .expectingPass(peer.isConnected())));
        }
        return probes;
    }

    private static Profile inquire(Member member, MemberStatus.Peer peer) throws IOException {
        Address address = new Address(peer.address());
        try (MemberClient client = new MemberClient(member.settings())) {
            if (!address.isUnix()) {
                // The connection would fall back on the last known address, which a restart forgets.
                HostNames.resolve(address.host());
            }
            return Profile.decode(new String(client.ask(peer.id(), peer.address(), ClusterMessage.PROFILE.alone()), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw Probe.unreachable(Member.shortName(peer.id()), peer.address(), e);
        }
    }
}
