package dev.understudy.server.assembly;

import dev.understudy.pair.host.SyncState;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ConfigurationFile;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.ParsedConfiguration;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.configuration.SyncSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a server from the configuration that it has to another one: closes what is not wanted any more, opens what is missing, and leaves the
 * rest alone but for settings that can change while it runs. A reload is checked whole first, and undone if a step fails nevertheless.
 * Any thread may call.
 */
public final class Configurator {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final Administration server;
    private final FailoverSettings failover;
    private final Consumer<Configuration> keeper;
    /** The names of the databases that are served, by their names in the configuration. */
    private final Map<String, String> names = new ConcurrentHashMap<>();
    /** What the databases were told about other servers, by their names in the configuration. */
    private final Map<String, PairSettings> pairs = new TreeMap<>();
    private volatile Configuration present = Configuration.EMPTY;
    /** Whether the configuration file has faults that keep the server degraded. */
    private boolean hasFaults;

    /**
     * What could not be done, in the peer's words, and why.
     *
     * @param isOfDatabase whether a database is missing, or not as it should be
     */
    private record Failure(String what, String reason, boolean isOfDatabase) {}

    /**
     * Takes a server that serves nothing yet.
     *
     * @param failover what holds where nothing is said of a database
     * @param keeper is given the configuration after each change
     */
    public Configurator(Administration server, FailoverSettings failover, Consumer<Configuration> keeper) {
        this.server = server;
        this.failover = failover;
        this.keeper = keeper;
    }

    /** What the server does now. */
    public Configuration present() {
        return present;
    }

    /** The name of the database that is served for one of the {@link Configuration#databases}, or null. */
    public String databaseName(String name) {
        return names.get(name);
    }

    /** The entry of {@link Configuration#databases} for which a database with this name is served, or null. */
    public String entryOf(String databaseName) {
        return names.entrySet().stream().filter(entry -> entry.getValue().equals(databaseName)).map(Map.Entry::getKey).findFirst().orElse(null);
    }

    /**
     * Changes one thing.
     *
     * @throws AdministrationException saying why that cannot be
     */
    public synchronized void change(UnaryOperator<Configuration> change) {
        forgetLost();
        throwAny(configure(change.apply(present), false));
    }

    /**
     * Makes all databases in files backups of the source that is named, or active, also those that are something else than the configuration says:
     * roles change without it, too.
     *
     * @throws AdministrationException saying why that cannot be; it may be so for some of them
     */
    public synchronized void setBackup(boolean backup) {
        present.databases().forEach((name, settings) -> {
            if (settings instanceof InFile) {
                pairs.remove(name);
            }
        });
        throwAny(configure(present.withSync(present.sync().withBackup(backup)), false));
    }

    /** Leaves out the databases that the server has ceased to serve of its own accord, as it does when it is removed from a cluster. */
    private void forgetLost() {
        List<String> served = server.listDatabases();
        for (String name : List.copyOf(names.keySet())) {
            if (!served.contains(names.get(name))) {
                names.remove(name);
                pairs.remove(name);
                present = present.withoutDatabase(name);
            }
        }
    }

    private static void throwAny(List<Failure> failures) {
        if (!failures.isEmpty()) {
            throw new AdministrationException(String.join("\n", failures.stream().map(Failure::reason).toList()));
        }
    }

    /** Gives a new server its configuration. Returns the reasons why it must not start, which are logged too. */
    public synchronized List<String> start(ParsedConfiguration wanted) {
        Stream.concat(wanted.misplaced().stream(), wanted.ignored().stream()).forEach(remark -> LOG.warn("{}", remark));
        setFaults(wanted.misplaced());
        return logged(configure(wanted.configuration(), true));
    }

    /** Applies the file as it is now, or else changes nothing. Returns the faults, which are logged, and keep the server degraded. */
    public synchronized List<String> reload(ConfigurationFile file) {
        return reported(file, (wanted, check) -> {
            wanted.ignored().forEach(remark -> LOG.warn("{}", remark));
            List<String> faults = changeDatabases(wanted.configuration(), check.names());
            return faults.isEmpty() ? configure(wanted.configuration(), false).stream().map(Failure::reason).toList() : faults;
        });
    }

    /** Only reports the faults that a reload of the file would find. A correction clears earlier ones only if the server already runs as the file says. */
    public synchronized void review(ConfigurationFile file) {
        reported(file, (wanted, _) -> hasFaults && !wanted.configuration().equals(present)
                ? List.of("the configuration in " + file.path() + " passes the check, but has not been applied") : List.of());
    }

    /** @param use runs if the file passes the check, and returns its own faults */
    private List<String> reported(ConfigurationFile file, BiFunction<ParsedConfiguration, ConfigurationCheck.Result, List<String>> use) {
        forgetLost();
        List<String> faults = new ArrayList<>();
        try {
            ParsedConfiguration wanted = file.read();
            Set<String> kept = names.keySet().stream().filter(name -> stays(name, wanted.configuration())).collect(Collectors.toSet());
            ConfigurationCheck.Result check = server.examine(wanted.configuration(), kept,
                    names.keySet().stream().filter(name -> !kept.contains(name)).map(names::get).collect(Collectors.toSet()));
            faults.addAll(wanted.misplaced());
            faults.addAll(check.faults());
            if (faults.isEmpty()) {
                faults.addAll(use.apply(wanted, check));
            }
        } catch (AdministrationException e) {
            faults.add(e.getMessage());
        }
        faults.forEach(fault -> LOG.warn("{}", fault));
        setFaults(faults);
        return faults;
    }

    private void setFaults(List<String> faults) {
        hasFaults = !faults.isEmpty();
        server.setConfigurationFaults(List.copyOf(faults));
    }

    private boolean stays(String name, Configuration wanted) {
        return wanted.databases().containsKey(name) && canBecome(name, present.databases().get(name), wanted.databases().get(name));
    }

    /**
     * Takes the steps of a reload that can fail although the check has passed, and undoes them if one does. The harder a step is to undo, the later it comes.
     *
     * @param expected the names of the databases that are to be opened, by their entries
     */
    private List<String> changeDatabases(Configuration wanted, Map<String, String> expected) {
        Map<Boolean, List<String>> byStaying = wanted.databases().keySet().stream()
                .collect(Collectors.partitioningBy(name -> names.containsKey(name) && stays(name, wanted)));
        Map<Boolean, List<String>> byNewRole = byStaying.get(true).stream().collect(Collectors.partitioningBy(name -> getsNewRole(name, wanted)));
        // The served entries that must be closed before an entry can be opened.
        Function<String, List<String>> rivals = name -> Stream.of(name, entryOf(expected.get(name))).filter(old -> old != null && names.containsKey(old))
                .distinct().toList();
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            byNewRole.get(false).forEach(name -> update(name, wanted, undo));
            for (String name : byStaying.get(false).stream().sorted(Comparator.comparing(name -> rivals.apply(name).size())).toList()) {
                Configuration before = present;
                for (String old : rivals.apply(name)) {
                    close(old);
                    undo.push(() -> open(old, before));
                }
                open(name, wanted);
                undo.push(() -> close(name));
            }
            for (String name : byNewRole.get(true)) {
                update(name, wanted, undo);
                undo.pop(); // Clients may already have written to the new active server.
            }
            return List.of();
        } catch (AdministrationException e) {
            List<String> faults = new ArrayList<>(List.of(e.getMessage()));
            undo.forEach(step -> {
                try {
                    step.run();
                } catch (AdministrationException failure) {
                    faults.add("cannot return to the previous configuration: " + failure.getMessage());
                }
            });
            return faults;
        }
    }

    /** A replica's promotion does not count, because it is always refused. */
    private boolean getsNewRole(String name, Configuration wanted) {
        PairSettings pair = wanted.pair(name, names.get(name), failover);
        return pairs.containsKey(name) && pairs.get(name).backup() != pair.backup() && (pair.backup() || !pair.replica());
    }

    private void update(String name, Configuration wanted, Deque<Runnable> undo) {
        Configuration before = present;
        PairSettings told = pairs.get(name);
        undo.push(() -> {
            if (told == null) {
                change(name, present.databases().get(name), before.databases().get(name), before);
            } else if (!told.equals(wanted.pair(name, names.get(name), failover))) {
                server.setPair(names.get(name), withPresentRole(names.get(name), told));
                pairs.put(name, told);
            }
            present = present.withDatabaseOf(before, name);
        });
        change(name, before.databases().get(name), wanted.databases().get(name), wanted);
        present = present.withDatabaseOf(wanted, name);
    }

    private void open(String name, Configuration configuration) {
        names.put(name, open(name, configuration.databases().get(name), configuration));
        present = present.withDatabaseOf(configuration, name);
    }

    private void close(String name) {
        server.removeDatabase(names.remove(name));
        pairs.remove(name);
        present = present.withoutDatabase(name);
    }

    private static List<String> logged(List<Failure> failures) {
        failures.forEach(failure -> LOG.warn("{}: {}", failure.what(), failure.reason()));
        if (failures.stream().anyMatch(Failure::isOfDatabase)) {
            LOG.warn("failed to configure databases");
        }
        return failures.stream().map(Failure::reason).toList();
    }

    /** @param isStart whether to open no remote if a database fails: a server that runs may have its lock, and would lose its unix sockets to this one */
    private List<Failure> configure(Configuration wanted, boolean isStart) {
        List<Failure> failures = new ArrayList<>();
        SortedMap<String, DatabaseSettings> databases = configureDatabases(wanted, failures);
        if (isStart && !failures.isEmpty()) {
            return failures;
        }
        // A role that was refused is not kept for the next start.
        boolean refused = wanted.sync().backup() != present.sync().backup() && failures.stream().anyMatch(Failure::isOfDatabase);
        SyncSettings sync = refused ? present.sync() : wanted.sync();
        present = new Configuration(configureRemotes(wanted.remotes(), failures), databases, wanted.pairs(), sync);
        if (refused) {
            names.forEach((name, database) -> pairs.put(name, present.pair(name, database, failover)));
        }
        try {
            server.checkTlsNames();
        } catch (AdministrationException e) {
            failures.add(new Failure("failed to configure SSL/TLS", e.getMessage(), false));
        }
        keeper.accept(present);
        return failures;
    }

    private SortedMap<String, DatabaseSettings> configureDatabases(Configuration configuration, List<Failure> failures) {
        SortedMap<String, DatabaseSettings> wanted = configuration.databases();
        SortedMap<String, DatabaseSettings> served = new TreeMap<>();
        present.databases().forEach((name, settings) -> {
            if (stays(name, configuration)) {
                served.put(name, settings);
            } else {
                close(name);
            }
        });
        wanted.forEach((name, settings) -> {
            try {
                if (!served.containsKey(name)) {
                    names.put(name, open(name, settings, configuration));
                } else {
                    change(name, served.get(name), settings, configuration);
                }
                served.put(name, settings);
            } catch (AdministrationException e) {
                failures.add(new Failure("failed to open database '" + name + "'", e.getMessage(), true));
            }
        });
        return served;
    }

    /** Whether a database can go on in another way; a file that may be anything is what was found when it was opened. */
    private boolean canBecome(String name, DatabaseSettings before, DatabaseSettings wanted) {
        if (!InFile.ANY.equals(before) || InFile.ANY.equals(wanted)) {
            return before.canBecome(wanted);
        }
        boolean isOfCluster = server.clustering().states().stream().anyMatch(state -> state.name().equals(names.get(name)));
        return new InFile(isOfCluster ? FileKind.CLUSTERED : FileKind.STANDALONE).canBecome(wanted);
    }

    /** Serves a database; returns its name. */
    private String open(String name, DatabaseSettings settings, Configuration configuration) {
        return switch (settings) {
            case InFile(FileKind kind) -> open(name, kind, configuration);
            case ActiveBackup pair -> open(name, FileKind.STANDALONE, configuration);
            case Relay(SourceSettings source) -> {
                server.addRelay(name, source);
                yield name;
            }
        };
    }

    private String open(String name, FileKind kind, Configuration configuration) {
        PairSettings common = configuration.pair(name, "", failover);
        if (common.recorder() && common.source() != null && Files.notExists(Path.of(name))) {
            server.createRecorderFile(Path.of(name), common.source());
        }
        return server.addDatabase(name, common.recorder() ? FileKind.STANDALONE : kind, database -> {
            PairSettings pair = configuration.pair(name, database, failover);
            pairs.put(name, pair);
            return pair;
        });
    }

    private void change(String name, DatabaseSettings before, DatabaseSettings settings, Configuration configuration) {
        if (settings instanceof Relay(SourceSettings source)) {
            if (!settings.equals(before)) {
                server.setRelaySource(name, source);
            }
            return;
        }
        String database = names.get(name);
        PairSettings told = pairs.get(name);
        PairSettings pair = configuration.pair(name, database, failover);
        if (!pair.equals(told)) {
            // Roles change without the configuration, too: what it does not say anew stays as it is.
            boolean isRoleSaid = told == null || told.backup() != pair.backup();
            server.setPair(database, isRoleSaid ? pair : withPresentRole(database, pair));
            pairs.put(name, pair);
        }
    }

    private PairSettings withPresentRole(String database, PairSettings pair) {
        return pair.withBackup(!(server.syncStates().get(database) instanceof SyncState.Active));
    }

    private SortedMap<String, RemoteSettings> configureRemotes(SortedMap<String, RemoteSettings> wanted, List<Failure> failures) {
        SortedMap<String, RemoteSettings> open = new TreeMap<>(present.remotes());
        Stream.of(open.keySet().toArray(String[]::new)).filter(text -> !wanted.containsKey(text)).forEach(text -> {
            server.removeRemote(text);
            open.remove(text);
        });
        wanted.forEach((text, settings) -> {
            try {
                if (!settings.equals(open.get(text))) {
                    server.setRemote(text, settings);
                    open.put(text, settings);
                }
            } catch (AdministrationException e) {
                failures.add(new Failure("failed to configure remotes", e.getMessage(), false));
            }
        });
        return open;
    }
}
