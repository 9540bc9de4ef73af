package dev.understudy.cli.server;

import dev.understudy.base.replay.Tape;
import dev.understudy.cli.CertificateOptions;
import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.HttpOptions;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.TapeOptions;
import dev.understudy.cli.TlsOptions;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.Configuration.NamedDatabase;
import dev.understudy.serve.configuration.ConfigurationFile;
import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.server.control.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the command line of ovsdb-server. */
final class ServerCommandLine {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final String program;
    private final DefaultDirectories directories;
    private final LogOptions logging;

    private final DaemonOptions daemon;
    private final TlsOptions tls = new TlsOptions();
    private final TapeOptions tape;
    private final List<String> remotes = new ArrayList<>();
    private String unixctl;
    private boolean noDatabases;
    private boolean columnDiff = true;
    private boolean dataConversion = true;
    private boolean repairsItself = true;
    private String configurationFile;
    private final PairOptionsReader pair;
    private final HttpOptions http = new HttpOptions();
    private final ArchiveOptions archive = new ArchiveOptions();
    private String run;
    private String clusterSecret;
    private String serverCertificates;
    private String adminCertificates;
    private Durability durability = Durability.ALWAYS;
    private String tlsRole = "";
    private ConnectionSettings clients = ConnectionSettings.DEFAULT;

    ServerCommandLine(String program, DefaultDirectories directories, LogOptions logging) {
        this.program = program;
        this.directories = directories;
        this.logging = logging;
        this.daemon = new DaemonOptions(directories, program);
        this.tape = new TapeOptions(directories);
        this.pair = new PairOptionsReader(directories);
    }

    /**
     * Reads the arguments; logging options take effect meanwhile.
     *
     * @throws FatalException when one is wrong
     * @throws dev.understudy.cli.EarlyExit at the first that asks for help or version, when it has been answered
     */
    ServerSettings read(List<String> arguments) {
        return read(arguments, TapeOptions::ofServer);
    }

    ServerSettings read(List<String> arguments, Function<TapeOptions, Tape> tapes) {
        List<String> operands = new OptionParser(options(), arguments, true).parse();
        Configuration configuration = configuration(operands);
        if (pair.isRecorder()) {
            archive.require();
        }
        if (tape.areGiven()) {
            checkThatTapesCan(configuration);
        }
        ConfigurationFile file = file(operands);
        return new ServerSettings(configuration, file, controlSocket(), daemon, run, tlsNames(), durability, columnDiff, dataConversion, tapes.apply(tape),
                pair.failover(daemon::lasting, () -> databaseFiles(configuration, file)), http.settings(tls, daemon::lasting), clusterSecret(),
                repairsItself, archive.settings(daemon::lasting), pair.defaultVotes());
    }

    /** The database files that the server starts with, sorted by name. */
    private static List<Path> databaseFiles(Configuration given, ConfigurationFile file) {
        try {
            return (file == null ? given : file.read().configuration()).files();
        } catch (AdministrationException e) {
            throw new FatalException(e.getMessage(), e);
        }
    }

    /** All options, in the order in which an ambiguity lists them. */
    List<Option> options() {
        return Stream.of(
                List.of(Option.required("remote", remotes::add),
                        Option.required("unixctl", value -> unixctl = value),
                        Option.required("run", value -> run = value),
                        Option.answer("help", 'h', () -> LocalManuals.of("ovsdb-server", program, directories)),
                        Option.answer("version", 'V', () -> Version.lines(program))),
                daemon.options(),
                logging.options(),
                tls.options(),
                tape.options(),
                pair.options(),
                http.options(),
                archive.options(),
                List.of(Option.flag("no-dbs", () -> noDatabases = true),
                        Option.flag("disable-file-column-diff", () -> columnDiff = false),
                        Option.flag("disable-file-no-data-conversion", () -> dataConversion = false),
                        Option.required("config-file", value -> configurationFile = value),
                        Option.required("cluster-secret", value -> clusterSecret = value).yielding(),
                        Option.required("ssl-server-certificates", value -> serverCertificates = value).yielding(),
                        Option.required("ssl-admin-certificates", value -> adminCertificates = value).yielding(),
                        Option.required("ssl-role", value -> tlsRole = role(value)).yielding(),
                        Option.required("inactivity-probe", value -> clients = clients.withProbeInterval(probeIntervalMs(value))).yielding(),
                        Option.required("durability", value -> durability = durability(value)).yielding(),
                        Option.flag("no-self-repair", () -> repairsItself = false).yielding()))
                .flatMap(List::stream).toList();
    }

    private static String role(String name) {
        if (name.isEmpty()) {
            throw new FatalException("--ssl-role needs the name of a role, such as ovn-controller");
        }
        return name;
    }

    private static int probeIntervalMs(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw new FatalException("--inactivity-probe=" + text + ": must be a number of milliseconds, or 0 for no probes");
        }
        return Integer.parseInt(text);
    }

    private static Durability durability(String word) {
        return switch (word) {
            case "peer" -> Durability.PEER;
            case "always" -> Durability.ALWAYS;
            default -> throw new FatalException("--durability=" + word + ": must be \"always\" (sync every write to disk)"
                    + " or \"peer\" (sync if the transaction requests it, as Open vSwitch does)");
        };
    }

    /** What the command line says of remotes and databases; nothing when a file says it. */
    private Configuration configuration(List<String> operands) {
        if (configurationFile != null) {
            return Configuration.EMPTY;
        }
        Configuration configuration = Configuration.EMPTY.withSync(pair.sync(remotes));
        for (String remote : remotes) {
            boolean isTls = remote.startsWith("pssl:");
            configuration = configuration.withRemote(remote,
                    isTls || remote.startsWith("ptcp:") ? new RemoteSettings(clients, false, isTls ? tlsRole : "") : RemoteSettings.DEFAULT);
        }
        if (!tlsRole.isEmpty() && remotes.stream().noneMatch(remote -> remote.startsWith("pssl:"))) {
            throw new FatalException("--ssl-role=" + tlsRole + ": requires --remote=pssl:PORT; a remote in a database has its own role");
        }
        if (pair.isRecorder() && operands.isEmpty()) {
            throw new FatalException("--follow needs the name of a database file for the copy; the file need not exist");
        }
        List<String> databases = operands.isEmpty() && !noDatabases ? List.of(directories.defaultDatabase().toString()) : operands;
        for (String operand : databases) {
            NamedDatabase database = NamedDatabase.parse(operand);
            String name = database.settings() instanceof InFile ? daemon.lasting(database.name()) : database.name();
            if (configuration.databases().containsKey(name)) {
                LOG.warn("Duplicate database configuration: {}", database.name());
            }
            configuration = configuration.withDatabase(name, database.settings());
        }
        return configuration;
    }

    /** What comes from other servers, and when, is not recorded. */
    private void checkThatTapesCan(Configuration configuration) {
        if (archive.settings(daemon::lasting) != null) {
            throw new FatalException(tape.given() + " is mutually exclusive with " + (pair.isRecorder() ? "--follow" : "--archive"));
        } else if (adminCertificates != null) {
            throw new FatalException(tape.given() + " is mutually exclusive with --ssl-admin-certificates, because a recording holds no certificates");
        }
        if (configurationFile != null || configuration.sync().backup()) {
            throw new FatalException(tape.given() + " is mutually exclusive with " + (configurationFile != null ? "--config-file"
                    : configuration.sync().source() == null ? "this --failover mode" : "--sync-from"));
        }
        configuration.databases().forEach((name, settings) -> {
            if (!(settings instanceof InFile)) {
                throw new FatalException(tape.given() + ": " + name + ": only standalone databases can be recorded and replayed");
            }
        });
    }

    private ConfigurationFile file(List<String> operands) {
        if (configurationFile == null) {
            return null;
        }
        if (!remotes.isEmpty()) {
            throw new FatalException("--config-file is mutually exclusive with --remote");
        } else if (!tlsRole.isEmpty() || clients.probeIntervalMs() != null) {
            throw new FatalException("--config-file is mutually exclusive with --ssl-role and --inactivity-probe; set them for each remote in the file");
        }
        pair.refuseBesideFile();
        if (!operands.isEmpty()) {
            throw new FatalException("Databases should be specified in a config file");
        }
        // Relative names mean the same at every reading of the file, wherever this process is then.
        return new ConfigurationFile(directories.database().resolve(configurationFile), daemon::lasting,
                options().stream().filter(Option::yields).map(Option::name).toList());
    }

    private TlsNames tlsNames() {
        CertificateOptions.check(serverCertificates, adminCertificates, tls);
        return new TlsNames(tls.privateKey(), tls.certificate(), tls.caCert(), tls.bootstrap(), tls.peerCaCert(), tls.protocols(), tls.ciphers(),
                tls.ciphersuites(), tls.serverName(), serverCertificates, adminCertificates, tls.crl());
    }

    private SecretFiles clusterSecret() {
        try {
            return clusterSecret == null ? null : new SecretFiles(Path.of(clusterSecret));
        } catch (GroupException e) {
            throw new FatalException("--cluster-secret: " + e.getMessage());
        }
    }

    private Path controlSocket() {
        if ("none".equals(unixctl)) {
            return null;
        }
        String name = unixctl == null ? program + "." + ProcessHandle.current().pid() + ".ctl" : unixctl;
        return directories.run().resolve(name).toAbsolutePath();
    }
}
