package dev.understudy.cli.witness;

import dev.understudy.net.group.Group;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Presence;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.vote.VoteStatus;
import dev.understudy.pair.vote.VotedRegisters;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.readiness.GroupProbes;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.Remedy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** What a witness needs in order to vote in a failover. */
final class WitnessReadiness implements ReadinessWatch.Plan {
    private final Group group;
    private final VotedRegisters registers;
    private final List<String> voters;
    private final Tls tls;
    private volatile List<HealthFacts.DeafRemote> deaf = List.of();

    WitnessReadiness(Group group, VotedRegisters registers, List<String> voters, Tls tls) {
        this.group = group;
        this.registers = registers;
        this.voters = voters;
        this.tls = tls;
    }

    void setDeaf(List<HealthFacts.DeafRemote> ports) {
        deaf = ports;
    }

    @Override
    public List<Probe> probes() {
        List<Probe> probes = new ArrayList<>(GroupProbes.local(group));
        VoteStatus vote = registers.status();
        boolean isSettled = vote.leader() != null && vote.trouble() == null;
        probes.add(Probe.local(Probe.ALL, FindingCode.REGISTER_PROBE, "", Remedy.of("on each voter run", "understudy", "check"),
                registers.upkeep()::probeRegister).expectingPass(isSettled));
        group.settings().others().stream().filter(member -> voters.contains(member.name()))
                .forEach(member -> probes.add(Probe.ofPeer(Probe.ALL, member.name(), tests -> {
                    Profile profile = GroupProbes.inquire(group, member, tests);
                    if (profile.fault().isEmpty()) {
                        registers.upkeep().probe(member.name());
                    }
                    return profile;
                }).expectingPass(isSettled && group.member(member.name()).presence() == Presence.PRESENT)));
        return probes;
    }

    @Override
    public SortedMap<String, String> settings() {
        return GroupProbes.settings(group, voters);
    }

    @Override
    public Object credentials() {
        return group.secretFiles().state().fingerprint();
    }

    @Override
    public List<Finding> warnings() {
        List<Finding> warnings = new ArrayList<>(HostProbes.certificates(tls, Instant.now()));
        warnings.addAll(HostProbes.rotation(group.secretFiles()));
        deaf.forEach(port -> warnings.add(new Finding(FindingCode.REMOTE_UNAVAILABLE, port.remote(), Health.DEGRADED,
                "cannot listen on " + port.remote() + ": " + port.reason(),
                Remedy.of("the witness keeps retrying").then(HealthJudgement.CHECK_PORT))));
        return warnings;
    }
}
