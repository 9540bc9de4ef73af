package dev.understudy.cli.understudy;

import dev.understudy.cli.CertificateOptions;
import dev.understudy.cli.Command;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.TlsOptions;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.InstanceLines;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.store.disk.FilePaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command that makes an instance: its database and the file that describes it; or only the database, where that is missing. It starts nothing. What the
 * command line does not say is asked for at a terminal.
 */
final class SetupCommand {
    private static final int FIRST_PORT = 6641;
    private static final int VOTERS_MIN = 3;
    private static final List<String> VALUES = List.of("schema", "listen", "partner", "server-name", "address", "join", "group", "group-secret",
            "cluster-secret", "follow", "ssl-server-certificates", "ssl-admin-certificates");
    private static final List<String> FLAGS = List.of("active", "cluster", "witness");

    private final DefaultDirectories directories;
    private final Instances instances;
    private final ProgramRunner programs;
    private final Dialog dialog;
    private final TlsOptions tls;
    private final Map<String, String> given = new LinkedHashMap<>();
    /** What is asked for only once the command runs, because it takes a while. */
    private FreePorts ports;
    private ServiceAccount account;
    private String name;
    /** Whether somebody chose by an answer how it is to run; whoever says that by options is asked only for what must be known. */
    private boolean isGuided;

    SetupCommand(DefaultDirectories directories, Instances instances, ProgramRunner programs, Dialog dialog, TlsOptions tls) {
        this.directories = directories;
        this.instances = instances;
        this.programs = programs;
        this.dialog = dialog;
        this.tls = tls;
    }

    /** Its own options; it takes the files for TLS, too. */
    List<Option> options() {
        return Stream.concat(VALUES.stream().map(option -> Option.required(option, value -> given.put(option, value))),
                FLAGS.stream().map(option -> Option.flag(option, () -> given.put(option, "yes")))).map(Option::yielding).toList();
    }

    Subcommand task() {
        return new Subcommand(new Command("setup", "[NAME] [OPTION]...", 0, 1, this::run),
                Stream.of(VALUES, FLAGS, List.of("private-key", "certificate", "ca-cert", "crl")).flatMap(List::stream).toList());
    }

    private int run(List<String> arguments) {
        account = new ServiceAccount(programs);
        name = dialog.ask("Instance name", arguments.isEmpty() ? null : arguments.getFirst(), offeredName(), this::readName);
        ports = new FreePorts(instances.others(name));
        if (Files.exists(instances.description(name))) {
            renew();
            return 0;
        }
        for (Path directory : List.of(directories.instances(), directories.instancesData())) {
            if (!Files.isWritable(directory)) {
                throw new FatalException("cannot write to " + directory
                        + (Files.notExists(directory) ? ": it does not exist; create it first" : "; run this command as root"));
            }
        }
        make();
        return 0;
    }

    /** The first of OVN's databases that no instance has yet. */
    private String offeredName() {
        return InitialDatabase.schemas(directories).keySet().stream().filter(schema -> schema.startsWith("ovn-") && !instances.names().contains(schema))
                .findFirst().orElse("");
    }

    private String readName(String text) {
        if (!text.matches("[a-zA-Z0-9_-][a-zA-Z0-9_.-]*")) {
            throw new FatalException(text.isEmpty() ? "an instance name is required, such as ovn-nb"
                    : "'" + text + "' is not a valid instance name; use letters, digits, '-', '_' and '.' (not first)");
        }
        if (Files.exists(instances.description(text)) && instances.read(text).missing().isEmpty()) {
            throw new FatalException(instances.description(text) + " already exists; edit it, or choose another name");
        }
        return text;
    }

    /** Makes the missing database of an instance, as with a new disk. */
    private void renew() {
        Instance instance = instances.read(name);
        List<Path> missing = instance.missing();
        if (missing.size() > 1) {
            throw new FatalException("several databases are missing (" + String.join(" ", missing.stream().map(Path::toString).toList())
                    + "); put them back or, if they are lost, recreate each as the user understudy: a standalone one with "
                    + "'understudy tool create FILE SCHEMA', a clustered one with 'understudy tool join-cluster FILE DB_NAME LOCAL REMOTE'");
        }
        boolean isMember = instance.kind().equals(Instance.MEMBER);
        if (!tlsFiles().isEmpty() || !(isMember ? List.of("schema", "cluster", "address", "join") : List.of("schema")).containsAll(given.keySet())) {
            throw new FatalException(instances.description(name) + " already exists; to recreate its missing database, give only "
                    + (isMember ? "--schema, --address and --join" : "--schema"));
        }
        InitialDatabase plan = plan(missing.getFirst());
        if (isMember) {
            plan.clustered(name, instance.option("private-key") == null ? "tcp" : "ssl", ports, true, false);
        } else {
            plan.single(name);
        }
        plan.make(account);
        System.out.println("Start it:  " + instances.startCommand(name, "start"));
    }

    private InitialDatabase plan(Path database) {
        return new InitialDatabase(database, given, dialog, programs, directories);
    }

    /** Finds out everything, and then makes the database and the description. */
    private void make() {
        Path database = directories.instancesData().resolve(name + ".db");
        DeploymentModel model = model(database);
        model.check(given);
        List<String> lines = new ArrayList<>(List.of(
                "# Instance " + name + ". One option of " + (model == DeploymentModel.WITNESS ? "understudy-witness(8)" : "ovsdb-server(1)")
                        + " per line. To apply a change, "
                        + (instances.haveUnits() ? "run: " + instances.startCommand(name, "restart") : "restart the instance."),
                model == DeploymentModel.WITNESS ? "# Java heap: at most 64 MB."
                        : "# Java heap: at most 35 % of the machine's memory, or 70 % of its own cgroup limit. For another limit, add a line: -J-Xmx4g"));
        NextSteps steps = new NextSteps(name, instances.startCommand(name, "enable --now"), tlsFiles().keySet());
        if (model == DeploymentModel.WITNESS) {
            lines.add(Instance.WITNESS);
            readTls(lines);
            lines.addAll(group(steps, true));
            write(lines);
            steps.print();
            return;
        }
        steps.server(directories);
        lines.add("--archive");
        InitialDatabase plan = plan(database);
        String scheme = readTls(lines);
        lines.addAll(certificateNames());
        if (model == DeploymentModel.RECORDER) {
            recorder(database, lines, scheme, steps);
            return;
        } else if (model != DeploymentModel.CLUSTER) {
            plan.single(name);
        }
        boolean needsPort = model == DeploymentModel.PAIR || model == DeploymentModel.GROUP;
        Integer port = dialog.ask("TCP port for clients" + (needsPort ? " and for replication" : "; 'none' for this machine only"),
                given.get("listen"), Integer.toString(ports.free(FIRST_PORT)), text -> text.isEmpty() || text.equals("none") ? null : ports.read(text),
                value -> value == null ? "" : ports.use(value));
        if (port != null) {
            lines.add("--remote=p" + scheme + ":" + port);
            ports.reserve(port, name);
        } else if (needsPort) {
            throw new FatalException("a " + model.word() + " needs --listen: the TCP port for clients and for replication, such as --listen=" + FIRST_PORT);
        }
        switch (model) {
            case ALONE -> {
                if (given.containsKey("server-name")) {
                    lines.add("--server-name=" + given.get("server-name"));
                }
            }
            case PAIR -> lines.addAll(pair(scheme, port, steps));
            case GROUP -> {
                lines.addAll(group(steps, false));
                lines.addAll(InstanceLines.VOTING);
            }
            case CLUSTER -> {
                lines.add(Instance.MEMBER);
                clusterSecret().ifPresent(lines::add);
                plan.clustered(name, scheme, ports, false, isGuided);
            }
            case WITNESS, RECORDER -> throw new IllegalStateException("creates no database");
        }
        plan.make(account);
        if (model == DeploymentModel.CLUSTER) {
            steps.cluster(Instance.membership(database), clusterSecret());
        } else if (model != DeploymentModel.ALONE) {
            lines.addAll(InstanceLines.FORWARDING);
            steps.clients();
        }
        write(lines);
        steps.print();
    }

    /** A recorder takes its schema from its source, and has no port. */
    private void recorder(Path database, List<String> lines, String scheme, NextSteps steps) {
        Instance.recordingObstacle(database).ifPresent(obstacle -> {
            throw new FatalException(obstacle);
        });
        lines.add("--follow=" + dialog.ask("The servers to record, such as ssl:HOST-A:6641,ssl:HOST-B:6641", given.get("follow"), "",
                text -> readSource(text, scheme)));
        write(lines);
        steps.print();
    }

    private String readSource(String text, String scheme) {
        List<String> remotes = RemoteList.of(text).remotes();
        if (text.isBlank() || remotes.isEmpty() || !remotes.stream().allMatch(remote -> remote.matches("(tcp|ssl|unix):\\S+"))) {
            throw new FatalException("--follow=" + text + ": give the source's remotes, such as ssl:HOST:PORT or unix:FILE, separated by commas");
        } else if (scheme.equals("tcp") && remotes.stream().anyMatch(remote -> remote.startsWith("ssl:"))) {
            throw new FatalException("--follow=" + text + ": an ssl: remote requires --private-key, --certificate and --ca-cert");
        }
        return text;
    }

    /** The option that names it, if there is one. */
    private Optional<String> clusterSecret() {
        return Optional.ofNullable(given.get("cluster-secret")).map(file -> "--cluster-secret=" + readSecret(file));
    }

    private DeploymentModel model(Path database) {
        DeploymentModel named = DeploymentModel.of(given.keySet());
        if (Instance.membership(database) != null && (named == null || named == DeploymentModel.CLUSTER)) {
            return DeploymentModel.CLUSTER;
        } else if (named != null || !dialog.isAnswered() || given.containsKey("listen")) {
            return named == null ? DeploymentModel.ALONE : named;
        }
        isGuided = true;
        dialog.tell(DeploymentModel.descriptions());
        return dialog.ask("Deployment model", null, DeploymentModel.ALONE.word(), DeploymentModel::read);
    }

    /** The files for TLS that the command line names, by their options. */
    private Map<String, String> tlsFiles() {
        Map<String, String> files = new LinkedHashMap<>();
        files.put("private-key", tls.privateKey());
        files.put("certificate", tls.certificate());
        files.put("ca-cert", tls.caCert());
        files.put("crl", tls.crl());
        files.values().removeIf(Objects::isNull);
        return files;
    }

    /** Adds the lines about TLS, if it is wanted; returns the scheme of remotes. */
    private String readTls(List<String> lines) {
        Map<String, String> files = tlsFiles();
        if (files.isEmpty()) {
            return "tcp";
        } else if (!files.keySet().containsAll(List.of("private-key", "certificate", "ca-cert"))) {
            throw new FatalException("TLS requires all three of --private-key, --certificate and --ca-cert");
        }
        files.forEach((option, file) -> lines.add("--" + option + "=" + readable(file)));
        return "ssl";
    }

    /** The lines that name the certificates of servers and administrators. */
    private List<String> certificateNames() {
        CertificateOptions.check(given.get("ssl-server-certificates"), given.get("ssl-admin-certificates"), tls);
        return DeploymentModel.CERTIFICATE_NAMES.stream().filter(given::containsKey).map(option -> "--" + option + "=" + given.get(option)).toList();
    }

    private Path readable(String file) {
        Path path = Path.of(file).toAbsolutePath().normalize();
        if (!account.mayRead(path)) {
            throw new FatalException(path + " does not exist, or the user understudy cannot read it");
        }
        return path;
    }

    private List<String> pair(String scheme, int port, NextSteps steps) {
        ListenAddress partner = dialog.ask("Host of the other server", given.get("partner"), "", text -> readPartner(text, port),
                place -> ThisHost.isKnown(place) ? "" : "cannot resolve the host name " + place.host());
        String trouble = ThisHost.unreachable(partner);
        System.out.println(trouble.isEmpty() ? partner + " can be reached" : "the other server is not reachable yet: " + trouble);
        boolean isActive = given.containsKey("active") || isGuided && dialog.ask(
                "Start this server as the active one, with the other as its backup (yes or no)", null, trouble.isEmpty() ? "no" : "", SetupCommand::readYes);
        steps.pair(partner, isActive);
        return InstanceLines.pair(given.getOrDefault("server-name", ThisHost.name()), scheme + ":" + partner, isActive);
    }

    private static ListenAddress readPartner(String text, int port) {
        if (text.isEmpty()) {
            throw new FatalException("a pair needs --partner: the host of the other server");
        }
        ListenAddress partner = ListenAddress.read(text, port);
        if (partner.port() == port && (partner.host().equals(ThisHost.name()) || ThisHost.addresses().contains(partner.host()))) {
            throw new FatalException(partner + " is this server itself; give the other server's host");
        }
        return partner;
    }

    private static boolean readYes(String text) {
        if (!List.of("yes", "no").contains(text)) {
            throw new FatalException("answer yes or no");
        }
        return text.equals("yes");
    }

    private List<String> group(NextSteps steps, boolean isWitness) {
        List<MemberAddress> members = dialog.ask("All members, including this one, such as a=HOST-A:7800,b=HOST-B:7800,w=HOST-W:7800", given.get("group"), "",
                SetupCommand::readGroup);
        List<String> names = members.stream().map(MemberAddress::name).toList();
        String offered = members.stream().filter(member -> member.host().equals(ThisHost.name()) || ThisHost.addresses().contains(member.host()))
                .map(MemberAddress::name).findFirst().orElse("");
        String own = dialog.ask("Name of this member", given.getOrDefault("server-name", isGuided || offered.isEmpty() ? null : offered),
                offered, text -> {
            if (!names.contains(text)) {
                throw new FatalException((text.isEmpty() ? "cannot tell which member of the group this host is" : "the group has no member '" + text + "'")
                        + "; give its name (--server-name), one of " + String.join(", ", names));
            }
            return text;
        });
        String usual = directories.instances().resolve("group.secret").toString();
        Path secret = dialog.ask("File that contains the group's shared secret", given.getOrDefault("group-secret", isGuided ? null : usual), usual,
                this::readSecret);
        String group = String.join(",", members.stream().map(MemberAddress::toString).toList());
        steps.group(group, secret);
        List<String> lines = new ArrayList<>(InstanceLines.group(own, group, secret));
        int port = members.get(names.indexOf(own)).port();
        ports.check(port);
        // The other instance may not have marked its directory yet.
        if (instances.others(name).stream().anyMatch(other -> other.member().filter(member -> member.name().equals(own)).isPresent())) {
            lines.add(InstanceLines.votes(InstanceLines.numberedVotes(directories, own, port), isWitness));
        }
        return lines;
    }

    private static List<MemberAddress> readGroup(String text) {
        try {
            List<MemberAddress> members = MemberAddress.parse(text);
            if (members.size() < VOTERS_MIN) {
                throw new FatalException("--group: automatic failover requires at least " + VOTERS_MIN + " members; add a server or a witness");
            }
            return members;
        } catch (GroupException e) {
            throw new FatalException("--group: " + e.getMessage());
        }
    }

    private Path readSecret(String text) {
        try {
            return readable(text);
        } catch (FatalException e) {
            String file = FilePaths.shellWord(Path.of(text));
            throw new FatalException(Files.notExists(Path.of(text))
                    ? text + " does not exist. All members need the same secret, so copy it from another member. If none has it yet, run: "
                            + "openssl rand -hex 32 > " + file + (account.isRoot() ? "; chown understudy " + file : "") + "; chmod 600 " + file
                    : "the user understudy cannot read " + text + "; check the permissions of its directory, and run: chown understudy " + file);
        }
    }

    private void write(List<String> lines) {
        instances.write(name, lines);
        System.out.println("wrote " + instances.description(name));
    }
}
