package dev.understudy.cli.site;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.understudy.ThisHost;
import dev.understudy.store.disk.FileLocks;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The command line and the output of {@code understudy apply}. */
public final class ApplyMain {
    /** With {@code --detailed-exitcode}, as for Puppet and Terraform. */
    private static final int CHANGED = 2;

    private final PrintStream out;
    private boolean isDryRun;
    private boolean isJson;
    private boolean isDetailed;
    private boolean isForced;
    private boolean leaves;
    private String hostName;
    /** Null with {@code --leave}. */
    private SiteFile file;

    /** Reads the command line and the site file. */
    ApplyMain(List<String> arguments, PrintStream out) {
        this.out = out;
        List<String> files = new OptionParser(List.of(Option.flag("dry-run", () -> isDryRun = true), Option.flag("json", () -> isJson = true),
                Option.flag("detailed-exitcode", () -> isDetailed = true), Option.flag("force", () -> isForced = true),
                Option.flag("leave", () -> leaves = true), Option.required("host", name -> hostName = name),
                Option.answer("help", 'h', () -> LocalManuals.of("understudy", "understudy", new DefaultDirectories(System.getenv()), "apply"))),
                arguments, true).parse();
        if (leaves && (!files.isEmpty() || hostName != null)) {
            throw new FatalException("--leave takes this host out of its site, and takes neither a file nor --host");
        } else if (!leaves && files.size() != 1) {
            throw new FatalException("exactly one site file is required; use --help for help");
        }
        file = leaves ? null : new SiteFile(Path.of(files.getFirst()));
    }

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("understudy apply", () -> new ApplyMain(List.of(arguments), System.out).runHere()));
    }

    private int runHere() {
        DefaultDirectories directories = new DefaultDirectories(System.getenv());
        ServiceAccount account = new ServiceAccount(new ProgramRunner());
        if (!account.isRoot()) {
            throw new FatalException("run this command as root");
        } else if (!new Instances(directories).haveUnits() || !Files.isDirectory(Path.of("/run/systemd/system"))) {
            throw new FatalException("this command needs systemd and the package's directories; without them, use: understudy setup");
        }
        try (FileLocks.Held _ = new FileLocks().lock(Path.of("/run/understudy-apply"), "another 'understudy apply' is running")) {
            // The checks and probes log what they also report.
            Vlog.system().divertErrors(_ -> { });
            return run(new LiveHost(directories), directories, account);
        }
    }

    /** Returns the exit status. */
    int run(Host host, DefaultDirectories directories, ServiceAccount account) {
        Surroundings surroundings = new Surroundings(host, directories, account, isForced);
        Application application = new Application(surroundings, isDryRun, this::print);
        Map<String, Application.Server> servers = Map.of();
        if (leaves) {
            application.leave();
        } else {
            servers = application.apply(file.site(), new HostPlanner(surroundings, file, hostName != null ? hostName : ThisHost.name()));
        }
        boolean isChanged = !application.changes().isEmpty();
        Map<String, String> connections = leaves ? Map.of() : connections(file.site());
        if (isJson) {
            out.println(ServerStatus.JSON.createObjectNode().put("changed", isChanged).put("dry_run", isDryRun).putPOJO("changes", application.changes())
                    .putPOJO("servers", servers).putPOJO("connections", connections));
        } else {
            out.println(!isChanged ? "nothing to change" : isDryRun ? "dry run: nothing was changed" : "done");
            servers.forEach(this::print);
            if (!leaves && file.site().backup() == null) {
                out.println("no backups are made: name a place on another machine with the key backup, or write 'backup: none'");
            }
            printClients(connections);
        }
        return isChanged && isDetailed ? CHANGED : 0;
    }

    private void print(Plan.Change change) {
        if (!isJson) {
            out.println(change.subject() + ": " + change.action());
            change.difference().forEach(line -> out.println("    " + PlainText.line(line)));
        }
    }

    private void print(String name, Application.Server server) {
        if (!server.waitingFor().isEmpty()) {
            out.println(name + " is waiting for " + String.join(", ", server.waitingFor()) + "; apply the file there");
        } else {
            out.println(name + " is " + (server.health().equals("failed") ? "not serving" : server.health()));
            server.faults().forEach(fault -> out.println("    " + PlainText.line(fault)));
        }
    }

    /** Each database's connection string, and under {@code hypervisors} the southbound one with the relays. */
    private static Map<String, String> connections(Site site) {
        Map<String, String> connections = new LinkedHashMap<>();
        for (SiteDatabase database : site.follow().isEmpty() ? site.databases() : List.<SiteDatabase>of()) {
            connections.put(database.name(), site.remotes(site.servers(), database));
            if (database.name().equals("ovn-sb")) {
                connections.put("hypervisors", site.remotes(site.relays().isEmpty() || !database.hasRole() ? site.servers() : site.relays(), database));
            }
        }
        return connections;
    }

    private void printClients(Map<String, String> connections) {
        Map<String, String> others = new LinkedHashMap<>(connections);
        if (others.containsKey("ovn-nb") && others.containsKey("ovn-sb")) {
            out.print("""

                    ovn-northd:      --ovnnb-db=%1$s --ovnsb-db=%2$s
                    Neutron:         ovn_nb_connection = %1$s
                                     ovn_sb_connection = %2$s
                    hypervisors:     external-ids:ovn-remote=%3$s
                    metadata agent:  ovn_sb_connection = %3$s
                    """.formatted(others.remove("ovn-nb"), others.remove("ovn-sb"), others.remove("hypervisors")));
        }
        others.forEach((name, remotes) -> out.println("%-16s %s".formatted(name + ":", remotes)));
    }
}
