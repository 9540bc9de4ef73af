package dev.understudy.pair.host;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.vote.VoterUpkeep;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.readiness.ConnectionTests;
import dev.understudy.serve.readiness.GroupProbes;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.readiness.RemoteProbe;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Copies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lists what a server with paired databases needs for a failover. Thread-safe; only the probes block. */
public final class PairProbes {
    private final Participations participations;
    private final Map<String, DatabaseHost> hosts;
    private final FailoverSettings failover;
    private final Tls tls;
    private final Function<Copies.Channel, Profile> inquiry;

    /** Whether each member reported no fault when it was last probed. */
    private final Map<String, Boolean> isSound = new ConcurrentHashMap<>();

    /** @param inquiry requests a profile over an open connection; returns null if there is no answer */
    public PairProbes(Participations participations, Map<String, DatabaseHost> hosts, FailoverSettings failover, Tls tls,
            Function<Copies.Channel, Profile> inquiry) {
        this.participations = participations;
        this.hosts = hosts;
        this.failover = failover;
        this.tls = tls;
        this.inquiry = inquiry;
    }

    /** Empty without a group. */
    public Stream<SecretFiles> secret() {
        return Stream.ofNullable(participations.group()).map(Group::secretFiles);
    }

    /** The databases for which this server is active or could become so. */
    private List<Participation> promotable() {
        return participations.all().stream().filter(one -> !participations.pair(one.database()).replica()).toList();
    }

    public boolean isPromotable() {
        return !promotable().isEmpty();
    }

    public List<Probe> probes() {
        Group group = participations.group();
        List<Probe> probes = new ArrayList<>();
        boolean isSettled = participations.voterTrouble() == null && participations.all().stream().map(Participation::roleStatus)
                .allMatch(status -> status != null && status.condition() == RoleStatus.Condition.WORKING);
        for (Participation participation : promotable()) {
            String database = participation.database();
            Optional.ofNullable(hosts.get(database)).ifPresent(host -> probes.add(HostProbes.disk(database, host.directory(), host::sizeBytes)));
            // Only where a partner has been found: OVN's resource agent names an address at which there is never one.
            Participations.remotes(participations.pair(database)).stream().filter(participations.pairing()::isConnectedTo)
                    .forEach(remote -> probes.add(Probe.ofPeer(database, remote, tests -> probePartner(database, remote, tests))));
            if (group == null) {
                unprobed(participation).forEach(server -> probes.add(Probe.ofPeer(database, server.name(), _ -> inquire(database, server))));
            }
        }
        if (group != null) {
            probes.addAll(GroupProbes.local(group));
            List<Member> others = group.members().stream().filter(member -> !member.isSelf()).toList();
            boolean isAlone = others.stream().noneMatch(member -> member.presence() == Presence.PRESENT);
            others.stream().filter(member -> failover.voters().contains(member.name()) || isAlone || member.presence() == Presence.PRESENT)
                    .forEach(member -> probes.add(Probe.ofPeer(Probe.ALL, member.name(), tests -> probe(group, member, tests))
                            .expectingPass(isSettled && member.presence() == Presence.PRESENT)));
        }
        participations.registers().ifPresent(registers -> probes.add(Probe.local(Probe.ALL, FindingCode.REGISTER_PROBE, "",
                registers.voters().isPresent() ? Remedy.of("on each voter run", "understudy", "check")
                        : failover.registerProgram().startsWith(FailoverSettings.PACEMAKER_PREFIX) ? Remedy.of("check the cluster manager", "crm_mon", "-1Arf")
                        : Remedy.of("check the --register-program, " + failover.registerProgram() + ", and the store that it uses"),
                () -> probe(registers)).expectingPass(isSettled)));
        return probes;
    }

    /** Null for a UNIX socket, whose server {@link #unprobed} finds. */
    private Profile probePartner(String database, String remote, ConnectionTests tests) throws IOException {
        ServerId server = participations.peers().connectedAt(remote);
        Profile profile = server == null || remote.startsWith("unix:") ? null
                : inquiry.apply(message -> participations.peers().call(database, server, message));
        tests.run(remote, profile, () -> RemoteProbe.inquire("the partner", remote, tls));
        return profile;
    }

    /** The other servers in sync that this one has not reached at a TCP address. */
    private Stream<ServerId> unprobed(Participation participation) {
        List<ServerId> probed = Participations.remotes(participations.pair(participation.database())).stream().filter(remote -> !remote.startsWith("unix:"))
                .map(participations.peers()::connectedAt).filter(Objects::nonNull).toList();
        return Stream.ofNullable(participation.roleStatus()).flatMap(status -> status.register().inSync().stream())
                .filter(server -> !probed.contains(server) && participations.peers().isConnected(participation.database(), server));
    }

    /** OVN's resource agent can run its backups without a port, and restarts one with other options before it promotes it. */
    private Profile inquire(String database, ServerId server) {
        Profile profile = inquiry.apply(message -> participations.peers().call(database, server, message));
        boolean isNamed = Participations.remotes(participations.pair(database)).stream().map(participations.peers()::connectedAt).anyMatch(server::equals);
        return profile != null && profile.offer() != null && (isNamed || profile.offer().hasNetworkRemote()) ? profile : null;
    }

    private static boolean isCandidate(Member member) {
        return member.publication().databases().stream().anyMatch(report -> report.role() != DatabaseReport.Role.REPLICA);
    }

    private Profile probe(Group group, Member member, ConnectionTests tests) throws IOException {
        Profile profile = GroupProbes.inquire(group, member.address(), tests);
        isSound.put(member.name(), profile.fault().isEmpty());
        // As with a third node that is banned from promotion on purpose.
        boolean isSpare = !profile.fault().isEmpty() && group.members().stream()
                .anyMatch(other -> other.presence() == Presence.PRESENT && isCandidate(other) && isSound.getOrDefault(other.name(), false));
        if (!failover.voters().contains(member.name()) && (isSpare || !isCandidate(member))) {
            return profile.onlySettings();
        } else if (!profile.fault().isEmpty()) {
            return profile;
        } else if (member.presence() != Presence.PRESENT) {
            throw new IOException(member.name() + " answers, but has not joined the group");
        }
        Optional<VoterUpkeep> voters = participations.registers().flatMap(SharedRegisters::voters);
        if (voters.isPresent()) {
            voters.get().probe(member.name());
        }
        if (isCandidate(member) && promotable().stream().anyMatch(one -> participations.pair(one.database()).followsGroup())) {
            String remote = member.publication().remotes().stream().findFirst().orElseThrow(() -> new Probe.Failure(
                    member.name() + " has no remote that a backup could follow", "give it a writable ptcp: or pssl: remote without an RBAC role"));
            tests.run(remote, profile, () -> RemoteProbe.inquire(member.name(), remote, tls));
        }
        return profile;
    }

    private void probe(SharedRegisters registers) throws IOException {
        registers.probe();
        for (Participation participation : registers.voters().isPresent() ? promotable() : List.<Participation>of()) {
            RoleStatus status = participation.roleStatus();
            CompletableFuture<Register> current = new CompletableFuture<>();
            registers.store(participation.database()).read(current::complete);
            if (status != null && status.register().version() > 0
                    && current.completeOnTimeout(status.register(), ReadinessWatch.PROBE_LIMIT_MS, TimeUnit.MILLISECONDS).join().version() == 0) {
                throw new Probe.Failure("the voters have no record of the active server of " + participation.database(),
                        Remedy.of("on the server with the newest data run", "understudy", "promote", "--force", participation.database()));
            }
        }
    }

    public SortedMap<String, String> settings() {
        Group group = participations.group();
        SortedMap<String, String> settings = group == null ? new TreeMap<>() : GroupProbes.settings(group, failover.voters());
        for (Participation participation : promotable()) {
            PairSettings pair = participations.pair(participation.database());
            settings.putAll(settings(participation.database(), failover, pair.policy(), pair.model()));
        }
        return settings;
    }

    /** The settings of one database that would change its behaviour at a failover. */
    public static Map<String, String> settings(String database, FailoverSettings failover, CommitPolicy policy, PairModel model) {
        return Map.of(Profile.FAILOVER, failover.mode().word(), "--forward-writes", failover.forwardsWrites() ? "on" : "off",
                "--commit-policy of " + database, CommitPolicies.text(policy),
                "--pair-model of " + database, model.word());
    }
}
