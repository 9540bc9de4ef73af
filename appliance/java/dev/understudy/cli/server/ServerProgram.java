package dev.understudy.cli.server;

import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.CrashRestarts;
import dev.understudy.cli.DaemonLifecycle;
import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.Detachment;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ServiceManager;
import dev.understudy.cli.Teardown;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.ParsedConfiguration;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Configurator;
import dev.understudy.server.control.AuditCommands;
import dev.understudy.server.control.ClusterCommands;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.CommandReply;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.ConfigurationCommands;
import dev.understudy.server.control.ConstantCommands;
import dev.understudy.server.control.CoverageCommands;
import dev.understudy.server.control.DatabaseCommands;
import dev.understudy.server.control.FileCommands;
import dev.understudy.server.control.GeneralCommands;
import dev.understudy.server.control.LogCommands;
import dev.understudy.server.control.ManagementCommands;
import dev.understudy.server.control.MemoryReport;
import dev.understudy.server.control.ReadinessCommands;
import dev.understudy.server.control.RemoteCommands;
import dev.understudy.server.control.ReplyOptions;
import dev.understudy.server.control.Version;
import dev.understudy.server.http.ClientList;
import dev.understudy.server.http.HttpEndpoint;
import dev.understudy.server.http.OverviewJson;
import dev.understudy.server.metrics.ProgramFacts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of a server process, from its arguments to its exit status. */
final class ServerProgram {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");
    private static final String FAILURE = "server configuration failed: ";

    private final String program;
    private final DaemonLifecycle daemon;
    private final BiFunction<ServerSettings, DefaultDirectories, Administration> starter;
    private final Runnable ready;

    /**
     * Makes a program that has not started.
     *
     * @param program its name in messages and in the names of its files
     * @param starter makes a server without databases and remotes
     * @param ready what to run when it serves, for somebody in this process who handles the signals; null when nobody does
     */
    ServerProgram(String program, Map<String, String> environment, BiFunction<ServerSettings, DefaultDirectories, Administration> starter, Runnable ready) {
        this.program = program;
        this.daemon = new DaemonLifecycle(program, environment);
        this.starter = starter;
        this.ready = ready;
    }

    /** Runs until the server is told to end; returns the exit status. */
    int run(List<String> arguments) {
        return daemon.run(logging -> serve(new ServerCommandLine(program, daemon.directories(), logging).read(arguments)));
    }

    /** Has it end in good order; {@link #run} returns when that is done. */
    void end() {
        daemon.end();
    }

    /** The order is the peer's: what a script may rely on once it sees the pidfile, the sockets, or the end of {@code --detach}. */
    private void serve(ServerSettings settings) {
        Teardown teardown = daemon.teardown();
        RestartConfiguration kept = null;
        if (settings.daemon().monitor()) {
            CrashRestarts.tellOfLastProcess();
            kept = teardown.add(RestartConfiguration.open());
        }
        daemon.begin(settings.daemon(), ready == null);
        Administration server = teardown.add(start(settings));
        CoverageRates rates = CoverageRates.start();
        // Large databases take a while to read: who asks meanwhile is told that this process is alive.
        HttpEndpoint http = settings.http() == null ? null
                : teardown.add(HttpEndpoint.open(settings.http(), server, new ProgramFacts(Version.PEER, daemon.directories().run(), rates)));
        Configurator configurator = configure(server, settings, kept);
        if (settings.tls().serverCertificates() != null) {
            tellWhereNoCertificatesAreShown(server, settings.configuration().sync());
        }
        CommandTable commands = commands(program, server, configurator, settings, rates, daemon::end, resolver(settings.daemon()));
        ServiceManager manager = teardown.add(ServiceManager.of(daemon.directories()));
        commands.wrap("ovsdb-server/reload", reload -> (options, arguments) -> manager.reloading(() -> reload.run(options, arguments)));
        server.watchReadiness();
        daemon.listen(settings.unixctl(), commands, settings.tape());
        if (http != null) {
            http.started(() -> commands.run(new ReplyOptions(), "understudy/status", List.of("--json")).text());
        }
        // A vote takes about as long to begin as databases to read. Those that follow others go on meanwhile, which is why it comes after them.
        takePart(server);
        settings.tape().begin();
        RunOptionCommand child = settings.run() == null ? null : RunOptionCommand.start(settings.run(), daemon::end);
        if (http != null) {
            http.awaitListening();
        }
        if (settings.daemon().detach()) {
            Detachment.announce(settings.daemon().changeDirectory(), false);
        }
        manager.ready(() -> ServiceStatus.of(server));
        if (ready != null) {
            ready.run();
        }
        List<Thread> watchers = List.of(HeapKeeper.start(server), MemoryReport.start(server));
        teardown.add((AutoCloseable) () -> {
            watchers.forEach(Thread::interrupt);
            rates.stop();
        });
        if (child == null) {
            LOG.info("{}", Version.line(program));
        }
        daemon.awaitEnd();
        if (child != null) {
            child.check();
        }
    }

    private Administration start(ServerSettings settings) {
        try {
            return starter.apply(settings, daemon.directories());
        } catch (AdministrationException e) {
            throw new FatalException(e.getMessage(), e);
        }
    }

    private static void takePart(Administration server) {
        try {
            server.takePart();
        } catch (AdministrationException e) {
            throw new FatalException(e.getMessage(), e);
        }
    }

    /**
     * Gives the server its databases and remotes.
     *
     * @param kept what it had before it crashed, or null when nobody starts it again
     */
    private static Configurator configure(Administration server, ServerSettings settings, RestartConfiguration kept) {
        boolean isKept = kept != null && settings.configurationFile() == null;
        Configuration before = isKept ? kept.read() : null;
        Configurator configurator = new Configurator(server, settings.failover(), isKept ? kept::write : configuration -> { });
        List<String> failures = configurator.start(before == null ? read(settings) : new ParsedConfiguration(before));
        if (!failures.isEmpty()) {
            throw new FatalException(FAILURE + failures.getFirst());
        }
        return configurator;
    }

    private static void tellWhereNoCertificatesAreShown(Administration server, SyncSettings sync) {
        String source = sync.source();
        for (ClusterState cluster : server.clustering().states()) {
            if (!cluster.address().startsWith("ssl:")) {
                LOG.warn("--ssl-server-certificates has no effect on the cluster of {}: its address {} does not use TLS"
                        + ", so members are not checked by certificate; move the member to an ssl: address, or remove the option",
                        cluster.name(), cluster.address());
            }
        }
        if (source != null && !source.equals(PairSettings.GROUP) && !source.startsWith("ssl:")) {
            LOG.warn("--ssl-server-certificates has no effect on {}={}, which does not use TLS"
                    + ", so that server is not checked by certificate; use an ssl: address, or remove the option",
                    sync.recorder() ? "--follow" : "--sync-from", source);
        }
    }

    private static ParsedConfiguration read(ServerSettings settings) {
        try {
            return settings.readConfiguration();
        } catch (AdministrationException e) {
            throw new FatalException(FAILURE + e.getMessage(), e);
        }
    }

    /** All commands of a server's control socket; the resolver makes names of files absolute if need be. */
    static CommandTable commands(String program, Administration server, Configurator configurator, ServerSettings settings, CoverageRates rates,
            Runnable exit, UnaryOperator<String> resolver) {
        CommandTable commands = new CommandTable();
        GeneralCommands.register(commands, program, server, exit);
        LogCommands.register(commands, Vlog.system());
        CoverageCommands.register(commands, rates);
        DatabaseCommands.register(commands, server);
        RemoteCommands.register(commands, server);
        ConstantCommands.register(commands);
        commands.add(new Command("understudy/figures", "", 0, 0, (options, arguments) -> CommandReply.text(OverviewJson.json(server))));
        commands.add(new Command("understudy/clients", ClientList.USAGE, 0, 3,
                (options, arguments) -> CommandReply.text(ClientList.answer(server.observation().sessions(), arguments))));
        ClusterCommands.register(commands, server);
        ReadinessCommands.register(commands, () -> {
            Optional.ofNullable(settings.configurationFile()).ifPresent(configurator::review);
            return server.check();
        }, () -> server.resetVotes());
        AuditCommands.register(commands, () -> server.audits());
        ManagementCommands.register(commands, () -> server.management());
        ConfigurationCommands.register(commands, server, configurator, settings.configurationFile(), resolver);
        if (!settings.columnDiff()) {
            FileCommands.registerColumnDiff(commands, server);
        }
        if (!settings.dataConversion()) {
            FileCommands.registerNoDataConversion(commands);
        }
        return commands;
    }

    /** Java goes on resolving relative names against the directory in which it was started; a daemon has left it. */
    private static UnaryOperator<String> resolver(DaemonOptions daemon) {
        return daemon.detach() && daemon.changeDirectory() ? name -> Path.of("/").resolve(name).toString() : name -> name;
    }
}
