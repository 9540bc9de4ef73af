package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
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
import dev.understudy.serve.transact.Databases;
import dev.understudy.server.session.TlsConfiguration;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Checks an instance that is not running, as before its first start: its options, files and ports, and the members that run already. */
final class StoppedInstanceCheck implements ReadinessWatch.Plan {
    private static final List<String> FILE_OPTIONS = List.of("private-key", "certificate", "ca-cert", "crl", "group-secret", "cluster-secret", "http-token");

    private final Instance instance;
    private final DefaultDirectories directories;
    private final Tls tls = new Tls(Runnable::run);
    private final List<Probe> probes = new ArrayList<>();
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final List<Finding> findings = new CopyOnWriteArrayList<>();

    StoppedInstanceCheck(Instance instance, DefaultDirectories directories) {
        this.instance = instance;
        this.directories = directories;
    }

    /** @param stopped says that the instance is not running, which is a fault once it has been started */
    CheckReport run(String stopped) {
        boolean wasStarted = Files.exists(directories.instancesLog().resolve(instance.name() + ".log"));
        findings.add(new Finding(FindingCode.NOT_RUNNING, wasStarted || !instance.missing().isEmpty() ? Health.BROKEN : Health.GOOD, stopped, ""));
        // The report has everything that the probes would log.
        Vlog.system().set("off");
        try {
            // Logging options take effect as they are read.
            List<String> arguments = instance.arguments().stream().filter(word -> !word.matches("-v.*|--verbose.*|--log-file.*|--syslog.*")).toList();
            checkFiles();
            instance.ports().stream().filter(port -> !ThisHost.isFree(port)).forEach(port -> findings.add(
                    new Finding(FindingCode.PORT_IN_USE, port.toString(), Health.DEGRADED, "port " + port + " is in use",
                            Remedy.of("see which process has it", "ss", "-ltnp"))));
            if (instance.kind().equals(Instance.WITNESS)) {
                plan(WitnessSettings.read(instance.name(), directories, arguments));
            } else {
                plan(ServerSettings.read(instance.name(), directories, arguments));
            }
        } catch (FatalException | GroupException | OvsdbException e) {
            findings.add(new Finding(FindingCode.CONFIGURATION_INVALID, Health.BROKEN, e.getMessage(), ""));
        }
        try (ReadinessWatch watch = new ReadinessWatch(this)) {
            return new CheckReport(watch, () -> Map.of(instance.name(), HealthJudgement.of(false, watch.findings(Probe.ALL), Resilience.NONE)));
        }
    }

    private void checkFiles() {
        ServiceAccount account = new ServiceAccount(new ProgramRunner());
        String user = account.isRoot() ? "the server's user (understudy)" : "the current user";
        String caveat = account.isRoot() ? "" : "if the server runs as another user, repeat this check as root; otherwise ";
        FILE_OPTIONS.stream().map(instance::option).filter(name -> isFile(name) && !account.mayRead(Path.of(name))).forEach(name -> findings.add(
                new Finding(FindingCode.FILE_INACCESSIBLE, name, Health.BROKEN, user + " cannot read " + name,
                        Remedy.of(caveat + "check that the file exists and is readable", "ls", "-l", name))));
        Stream.concat(instance.databases().stream(), instance.votes(directories).stream()).map(Path::toAbsolutePath)
                .flatMap(file -> Files.isDirectory(file) ? Stream.of(file) : Stream.of(file, file.getParent())).distinct()
                .filter(file -> Files.exists(file) && !account.mayWrite(file)).forEach(file -> findings.add(
                        new Finding(FindingCode.FILE_INACCESSIBLE, file.toString(), Health.BROKEN, user + " cannot write to " + file,
                                Remedy.of(caveat + "check its owner", "ls", "-ld", file.toString()))));
    }

    private static boolean isFile(String name) {
        return name != null && !name.startsWith("db:") && !name.equals("none");
    }

    private void requireCertificates() {
        if (tls.obstacle() != null) {
            throw new FatalException(tls.obstacle());
        }
    }

    private void plan(WitnessSettings witness) throws GroupException {
        tls.configure(witness.tls());
        if (witness.hasCertificates()) {
            requireCertificates();
        }
        plan(Group.outside(witness.group(), witness.hasCertificates() ? tls::engines : null), witness.voters());
    }

    private void plan(ServerSettings server) throws GroupException {
        new TlsConfiguration(server.tls(), tls, new Databases()).look();
        if (isFile(server.tls().privateKey())) {
            requireCertificates();
        }
        FailoverSettings failover = server.failover();
        SyncSettings sync = server.configuration().sync();
        if (failover.group() != null) {
            plan(Group.outside(failover.group(), server.tls().forGroup(tls)), failover.voters());
        } else if (sync.source() != null && !sync.replica()) {
            RemoteList.of(sync.source()).remotes().forEach(remote -> probe(remote, () -> RemoteProbe.inquire("the partner", remote, tls)));
        }
        for (Path database : instance.databases().stream().filter(Files::exists).toList()) {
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
        group.settings().others().forEach(member -> probe(member.name(), () -> GroupProbes.inquire(group, member)));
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
        others.forEach(other -> probe(other.text(), () -> {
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
        probes.add(Probe.ofPeer(Probe.ALL, peer, () -> {
            try {
                Profile profile = action.run();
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
