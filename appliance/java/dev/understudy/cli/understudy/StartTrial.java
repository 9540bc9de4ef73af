package dev.understudy.cli.understudy;

import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.server.ServerSettings;
import dev.understudy.cli.witness.WitnessSettings;
import dev.understudy.net.group.Health;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.configuration.ColumnName;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ParsedConfiguration;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.transact.Databases;
import dev.understudy.server.assembly.ConfigurationCheck;
import dev.understudy.server.http.HttpSettings;
import dev.understudy.server.session.TlsConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what would keep an instance from starting or listening. It reads the options as the instance does, and changes nothing. */
public final class StartTrial {
    /** JVM options that claim a port, a file or much memory, which a running server still has. */
    private static final String EXCLUSIVE_JVM_OPTIONS = "-(agent|javaagent|Xlog|Xrun|XX:StartFlightRecording|XX:.AlwaysPreTouch|Dcom.sun.management).*";

    private final Instance instance;
    private final DefaultDirectories directories;
    private final ServiceAccount account;
    private final long process;
    private final Tls tls;
    private final Consumer<Finding> findings;
    /** The TCP ports, by the options that name them. */
    private final Map<String, Remote.PortPlace> ports = new LinkedHashMap<>();

    /**
     * @param process the running instance, which has its ports and files; or 0
     * @param tls is given the instance's settings
     */
    public StartTrial(Instance instance, DefaultDirectories directories, ServiceAccount account, long process, Tls tls, Consumer<Finding> findings) {
        this.instance = instance;
        this.directories = directories;
        this.account = account;
        this.process = process;
        this.tls = tls;
        this.findings = findings;
    }

    /** @throws FatalException if an option is wrong */
    public WitnessSettings ofWitness() {
        checkJvm("understudy-witness");
        WitnessSettings witness = WitnessSettings.read(instance.name(), directories, instance.arguments());
        Stream.concat(instance.databases().stream(), instance.votes(directories).stream()).forEach(this::requireDirectory);
        tls.configure(witness.tls());
        if (witness.hasCertificates()) {
            requireCertificates();
        }
        checkProcess(witness.daemon(), witness.unixctl(), witness.http());
        return witness;
    }

    /** @throws FatalException if an option is wrong */
    public ServerSettings ofServer() {
        checkJvm("ovsdb-server");
        ServerSettings server = ServerSettings.read(instance.name(), directories, instance.arguments());
        ParsedConfiguration parsed = server.readConfiguration();
        Configuration configuration = parsed.configuration();
        parsed.ignored().forEach(remark -> report(Health.GOOD, remark));
        parsed.misplaced().forEach(fault -> report(Health.BROKEN, fault));
        new ConfigurationCheck(new ConfigurationCheck.Context(server.tls(), server.failover(), directories.run(), server.repairsItself(), process))
                .check(configuration, Set.of()).faults().forEach(fault -> report(Health.BROKEN, fault));
        checkFiles(server, configuration);
        configuration.remotes().keySet().forEach(this::checkRemote);
        new TlsConfiguration(server.tls(), tls, new Databases()).look();
        if (server.tls().privateKey() != null && Stream.of(server.tls().privateKey(), server.tls().certificate(), server.tls().caCert())
                .noneMatch(name -> name != null && ColumnName.looksLike(name))) {
            requireCertificates();
        }
        checkProcess(server.daemon(), server.unixctl(), server.http());
        return server;
    }

    private void report(Health health, String reason) {
        findings.accept(new Finding(FindingCode.CONFIGURATION_INVALID, health, reason, ""));
    }

    /** Only a JVM knows which options it accepts, and the launcher adds its own. */
    private void checkJvm(String program) {
        List<String> options = instance.jvmOptions().stream().filter(option -> process == 0 || !option.matches(EXCLUSIVE_JVM_OPTIONS)).toList();
        if (options.isEmpty()) {
            return;
        }
        ProgramRunner programs = new ProgramRunner();
        List<String> command = new ArrayList<>(List.of("env", "UNDERSTUDY_JVM_OPTIONS=-XX:+DisplayVMOutputToStderr " + String.join(" ", options)));
        command.addAll(programs.own(program, "--version"));
        try {
            programs.ask(account.command(command));
        } catch (FatalException e) {
            report(Health.BROKEN, "Java does not start with -J" + String.join(" -J", options) + ": "
                    + e.getMessage().lines().limit(2).collect(Collectors.joining("; ")));
        }
    }

    private void checkFiles(ServerSettings server, Configuration configuration) {
        Optional.ofNullable(server.configurationFile()).ifPresent(file -> requireReadable(file.path()));
        configuration.files().stream().filter(Files::exists).map(Path::toAbsolutePath).flatMap(file -> Stream.of(file, file.getParent())).distinct()
                .forEach(this::requireWritable);
        Optional.ofNullable(server.failover().voteDirectory()).ifPresent(this::requireDirectory);
        Optional.ofNullable(server.archive()).map(ArchiveSettings::directory).ifPresent(this::requireDirectory);
    }

    private void checkRemote(String text) {
        try {
            Remote remote = Remote.parse(text, directories.run());
            if (remote.direction() == Remote.Direction.PASSIVE && remote.place() instanceof Remote.PortPlace port) {
                ports.put(text, port);
            } else if (remote.direction() == Remote.Direction.PASSIVE && remote.place() instanceof Remote.FilePlace(Path socket)) {
                requireCreatable(socket);
            }
        } catch (MalformedRemoteException e) {
            // It is a db: remote, or has been reported.
        }
    }

    private void requireCertificates() {
        if (tls.obstacle() != null) {
            report(Health.BROKEN, tls.obstacle());
        }
    }

    private void checkProcess(DaemonOptions daemon, Path controlSocket, HttpSettings http) {
        Stream.of("private-key", "certificate", "ca-cert", "peer-ca-cert", "crl", "group-secret", "cluster-secret", "http-token").map(instance::option)
                .filter(name -> name != null && !ColumnName.looksLike(name) && !name.equals("none")).map(Path::of).forEach(this::requireReadable);
        Stream.of(daemon.pidfile(), controlSocket, Optional.ofNullable(instance.option("log-file")).map(Path::of).orElse(null)).filter(Objects::nonNull)
                .forEach(this::requireCreatable);
        if (daemon.user() != null && !new ProgramRunner().succeeds(List.of("id", "--", daemon.user().replaceFirst(":.*", "").replaceFirst("^$", "0")))) {
            report(Health.BROKEN, "--user=" + daemon.user() + ": no such user");
        }
        if (http != null) {
            ports.put("--http", new Remote.PortPlace(http.address().getAddress().getHostAddress(), http.address().getPort()));
        }
        checkPorts();
    }

    private void checkPorts() {
        try (ListenTrial trial = new ListenTrial()) {
            ports.forEach((option, place) -> Optional.ofNullable(trial.obstacle(place.host(), process == 0 ? place.port() : 0)).ifPresent(obstacle ->
                    findings.accept(obstacle.contains("in use") ? inUse(place.port())
                            : new Finding(FindingCode.LISTEN_PROBE, option, Health.BROKEN, "cannot listen on " + option + ": " + obstacle,
                                    Remedy.of("check that the address belongs to this host", "ip", "address")))));
            if (process == 0) {
                instance.memberPorts().stream().filter(port -> !ThisHost.isFree(port)).forEach(port -> findings.accept(inUse(port)));
            }
        }
    }

    private static Finding inUse(int port) {
        return new Finding(FindingCode.PORT_IN_USE, Integer.toString(port), Health.DEGRADED, "port " + port + " is in use",
                Remedy.of("check that only one option names it, and see which process has it", "ss", "-ltnp"));
    }

    private void requireReadable(Path file) {
        if (!account.mayRead(file)) {
            inaccessible(file, "read", "check that the file exists and is readable");
        }
    }

    private void requireWritable(Path file) {
        if (!account.mayWrite(file)) {
            inaccessible(file, "write to", Files.exists(file) ? "check its owner" : "create it");
        }
    }

    private void requireCreatable(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file) || Files.isRegularFile(directory)) {
            inaccessible(file, "create", "check the name");
        } else if (Files.exists(directory) || !directory.equals(directories.run()) && !directory.equals(directories.log())) {
            requireWritable(directory); // The service creates those two.
        }
    }

    /** The server creates the directory if it is missing. */
    private void requireDirectory(Path directory) {
        Path existing = Stream.iterate(directory.toAbsolutePath(), Path::getParent).filter(path -> !Files.notExists(path)).findFirst().orElseThrow();
        if (Files.isRegularFile(existing)) {
            inaccessible(directory, "create the directory", "check the name");
        } else {
            requireWritable(existing);
        }
    }

    private void inaccessible(Path file, String verb, String advice) {
        findings.accept(new Finding(FindingCode.FILE_INACCESSIBLE, file.toString(), Health.BROKEN,
                (account.isRoot() ? "the server's user (understudy)" : "the current user") + " cannot " + verb + " " + file,
                Remedy.of((account.isRoot() ? "" : "if the server runs as another user, repeat this check as root; otherwise ") + advice,
                        "ls", "-ld", file.toString())));
    }
}
