package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.EarlyExit;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.server.ServerSettings;
import dev.understudy.cli.witness.WitnessSettings;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Caller;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Port;
import dev.understudy.net.rpc.SecretKeys;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.host.PairProbes;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.health.Resilience;
import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.readiness.GroupProbes;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.readiness.RemoteProbe;
import dev.understudy.serve.role.Remedy;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Checks an instance without its server's help: its options, files and ports and, if it is stopped, the members that run already. */
final class InstanceCheck implements ReadinessWatch.Plan {
    private final String name;
    private final Instances instances;
    private final DefaultDirectories directories;
    private final Tls tls = new Tls(Runnable::run);
    private final List<Probe> probes = new ArrayList<>();
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final List<Finding> findings = new CopyOnWriteArrayList<>();

    InstanceCheck(String name, DefaultDirectories directories) {
        this.name = name;
        this.instances = new Instances(directories);
        this.directories = directories.ofInstances();
    }

    /** @param stopped says that the instance is not running, which is a fault once it has been started */
    CheckReport ofStopped(String stopped) {
        boolean wasStarted = Files.exists(directories.instancesLog().resolve(name + ".log"));
        check(0);
        // A file that cannot be parsed is the whole message.
        if (findings.stream().noneMatch(finding -> finding.reason().equals(stopped))) {
            boolean isFault = wasStarted || !instances.read(name).missing().isEmpty();
            findings.addFirst(new Finding(FindingCode.NOT_RUNNING, isFault ? Health.BROKEN : Health.GOOD, stopped, ""));
        }
        return report();
    }

    /** Empty unless the file of the running instance has changed, and its next start would fail, or its site's cluster is incomplete. */
    Optional<CheckReport> ofRunning() {
        // A user who may not write the pidfile cannot learn the process.
        long process = instances.isEdited(name) ? instances.process(name) : 0;
        if (process != 0) {
            check(process);
        }
        findings.removeIf(finding -> finding.health() == Health.GOOD);
        findings.replaceAll(finding -> new Finding(finding.code(), finding.name(), Health.DEGRADED,
                instances.description(name) + " has changed, and would not work after a restart: " + finding.reason(), finding.remedy()));
        if (findings.isEmpty() && instances.isApplied(name)) {
            instances.read(name).databases().forEach(this::checkMembers);
        }
        return findings.isEmpty() ? Optional.empty() : Optional.of(report());
    }

    /** To its server, a cluster of one or two is healthy. A site file always asks for more. */
    private void checkMembers(Path database) {
        ClusterHeader header = Instance.membership(database);
        if (header != null && header.origin() instanceof ClusterHeader.Member member && member.servers().size() < FailoverSettings.LEAST_VOTERS) {
            findings.add(new Finding(FindingCode.MEMBER_JOINING, Health.DEGRADED,
                    "the cluster has only " + member.servers().size() + " of the " + FailoverSettings.LEAST_VOTERS + " members that a failover needs",
                    Remedy.of("apply the site file on the other servers; if they do not join, run there", "understudy", "status")));
        }
    }

    /** @param process that of the instance, or 0 if it is stopped */
    private void check(long process) {
        // A server logs some mistakes, such as an unknown cipher, and continues. The report has everything else that would be logged.
        List<String> logged = new CopyOnWriteArrayList<>();
        Vlog.system().divertErrors(logged::add);
        try {
            Instance instance = instances.read(name);
            ProgramRunner programs = new ProgramRunner();
            ServiceAccount account = process == 0 ? new ServiceAccount(programs) : ServiceAccount.ofOwner(instances.pidfile(name), programs);
            StartTrial trial = new StartTrial(instance, directories, account, process, tls, findings::add);
            WitnessSettings witness = instance.kind().equals(Instance.WITNESS) ? trial.ofWitness() : null;
            ServerSettings server = witness == null ? trial.ofServer() : null;
            if (Finding.worst(findings) == Health.BROKEN) {
                return;
            }
            logged.stream().distinct().forEach(error -> findings.add(new Finding(FindingCode.CONFIGURATION_INVALID, Health.DEGRADED, error, "")));
            if (process == 0 && witness != null) {
                plan(witness);
            } else if (process == 0) {
                plan(server);
            }
        } catch (FatalException | AdministrationException | GroupException | OvsdbException | InvalidPathException e) {
            findings.add(new Finding(FindingCode.CONFIGURATION_INVALID, Health.BROKEN, e.getMessage(), ""));
        } catch (EarlyExit e) {
            findings.add(new Finding(FindingCode.CONFIGURATION_INVALID, Health.BROKEN, "with --help or --version, the program exits at once", ""));
        }
    }

    private CheckReport report() {
        try (ReadinessWatch watch = new ReadinessWatch(this)) {
            return new CheckReport(watch, () -> Map.of(name, HealthJudgement.of(false, watch.findings(Probe.ALL), Resilience.NONE)));
        }
    }

    private void plan(WitnessSettings witness) throws GroupException {
        plan(Group.outside(witness.group()), witness.voters());
    }

    private void plan(ServerSettings server) throws GroupException {
        FailoverSettings failover = server.failover();
        SyncSettings sync = server.configuration().sync();
        if (failover.group() != null) {
            plan(Group.outside(failover.group()), failover.voters());
        } else if (sync.source() != null && !sync.replica()) {
            RemoteList.of(sync.source()).remotes().forEach(remote -> probe(remote, _ -> RemoteProbe.inquire("the partner", remote, tls)));
        }
        for (Path database : server.readConfiguration().configuration().files().stream().filter(Files::exists).toList()) {
            probes.add(HostProbes.disk(database.toString(), database.toAbsolutePath().getParent(), database.toFile()::length));
            ClusterHeader member = Instance.membership(database);
            if (member != null) {
                plan(member, server.clusterSecret());
            } else if (!sync.replica()) {
                try (RecordFile file = RecordFile.open(database, EnumSet.of(FileKind.STANDALONE))) {
                    file.next();
                    settings.putAll(PairProbes.settings(file.schema().name(), failover, failover.policy(), failover.model()));
                }
            }
        }
    }

    private void plan(Group group, Collection<String> voters) {
        settings.putAll(GroupProbes.settings(group, voters));
        probes.addAll(GroupProbes.local(group));
        probeOwn("tcp:" + group.settings().own().place());
        group.settings().others().forEach(member -> probe(member.name(), tests -> GroupProbes.inquire(group, member, tests)));
    }

    private void plan(ClusterHeader member, SecretFiles secret) {
        Address own = new Address(member.localAddress());
        if (own.isUnix()) {
            return;
        }
        Credentials credentials = secret != null ? SecretKeys.of(secret::secrets, "members") : Credentials.ofCertificates(tls);
        Collection<String> listed = switch (member.origin()) {
            case ClusterHeader.Joining joining -> joining.remoteAddresses();
            case ClusterHeader.Member joined -> joined.servers().values();
            case ClusterHeader.Beside joined -> joined.servers().values();
        };
        List<Address> others = listed.stream().map(Address::new).filter(other -> !other.equals(own) && !other.isUnix()).toList();
        probeOwn(own.text());
        probes.add(HostProbes.memberName(member.name(), own.host(), others.stream().map(Address::host).toList(), credentials.at(own) != null));
        others.forEach(other -> probe(other.text(), _ -> {
            try (Caller caller = new Caller(other, directories.instancesRun(), credentials.at(other))) {
                caller.handshake();
                return null;
            } catch (IOException e) {
                throw Probe.unreachable("the member", other.text(), e);
            }
        }));
    }

    private void probeOwn(String address) {
        probes.add(Probe.local(Probe.ALL, FindingCode.LISTEN_PROBE, address, HealthJudgement.CHECK_PORT, () -> {
            try {
                Port.requirePossible(address);
            } catch (IOException e) {
                throw new IOException("cannot listen on " + address + ": " + e.getMessage(), e);
            }
        }));
    }

    /** A host that refuses the connection has not started its server yet, which is no fault at this point. */
    private void probe(String peer, Probe.Action action) {
        probes.add(Probe.ofPeer(Probe.ALL, peer, tests -> {
            try {
                Profile profile = action.run(tests);
                // Its own probes fail as long as this instance is missing.
                return profile == null ? null : profile.onlySettings();
            } catch (IOException e) {
                if (!e.getMessage().endsWith("Connection refused")) {
                    throw e;
                }
                findings.add(new Finding(FindingCode.PEER_NOT_RUNNING, peer, Health.GOOD, peer + " is not running, or a firewall rejects the connection",
                        "start that server too; if it is already running, check the firewall"));
                return null;
            }
        }));
    }

    @Override
    public List<Probe> probes() {
        return probes;
    }

    @Override
    public SortedMap<String, String> settings() {
        return settings;
    }

    @Override
    public List<Finding> warnings() {
        return Stream.concat(findings.stream(), HostProbes.certificates(tls, Instant.now()).stream()).toList();
    }
}
