package dev.understudy.server.assembly;

import dev.understudy.pair.host.SyncState;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.configuration.SyncSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a server from the configuration that it has to another one: closes what is not wanted any more, opens what is missing, and leaves the
 * rest alone but for settings that can change while it runs. What cannot be done is left out, and everything else is done nevertheless.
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

    /**
     * What could not be done, in the peer's words, and why.
     *
     * @param isOfDatabase whether a database is missing, or not as it should be
     */
    private record Failure(String what, String reason, boolean isOfDatabase) {}

    private enum Occasion {
        /** One thing is changed. */
        CHANGE,
        /** Remotes that stay must be possible still: a database in which one was named may have gone. */
        RELOAD,
        /** No remote is opened if a database fails: a server that runs may have its lock, and would lose its unix sockets to this one. */
        START
    }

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
        throwAny(configure(change.apply(present), Occasion.CHANGE));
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
        throwAny(configure(present.withSync(present.sync().withBackup(backup)), Occasion.CHANGE));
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

    /** Goes to a whole configuration; what cannot be done is logged, and returned one reason each. */
    public synchronized List<String> load(Configuration wanted) {
        forgetLost();
        return logged(configure(wanted, Occasion.RELOAD));
    }

    /** The same for a server that ends if anything cannot be done. */
    public synchronized List<String> start(Configuration wanted) {
        return logged(configure(wanted, Occasion.START));
    }

    private static List<String> logged(List<Failure> failures) {
        failures.forEach(failure -> LOG.warn("{}: {}", failure.what(), failure.reason()));
        if (failures.stream().anyMatch(Failure::isOfDatabase)) {
            LOG.warn("failed to configure databases");
        }
        return failures.stream().map(Failure::reason).toList();
    }

    private List<Failure> configure(Configuration wanted, Occasion occasion) {
        List<Failure> failures = new ArrayList<>();
        SortedMap<String, DatabaseSettings> databases = configureDatabases(wanted, failures);
        if (occasion == Occasion.START && !failures.isEmpty()) {
            return failures;
        }
        // A role that was refused is not kept for the next start.
        boolean refused = wanted.sync().backup() != present.sync().backup() && failures.stream().anyMatch(Failure::isOfDatabase);
        SyncSettings sync = refused ? present.sync() : wanted.sync();
        present = new Configuration(configureRemotes(wanted.remotes(), occasion != Occasion.CHANGE, failures), databases, wanted.pairs(), sync);
        if (occasion == Occasion.RELOAD) {
            // A server that starts runs without such a remote, as without one whose port is busy.
            wanted.remotes().entrySet().stream().filter(remote -> remote.getValue().fault() != null).forEach(remote -> failures.add(
                    new Failure("failed to configure remotes", remote.getKey() + ": " + remote.getValue().fault(), false)));
        }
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
            if (wanted.containsKey(name) && canBecome(name, settings, wanted.get(name))) {
                served.put(name, settings);
            } else {
                server.removeDatabase(names.remove(name));
                pairs.remove(name);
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
        return server.addDatabase(name, kind, database -> {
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
            server.setPair(database, isRoleSaid ? pair : pair.withBackup(!(server.syncStates().get(database) instanceof SyncState.Active)));
            pairs.put(name, pair);
        }
    }

    private SortedMap<String, RemoteSettings> configureRemotes(SortedMap<String, RemoteSettings> wanted, boolean anew, List<Failure> failures) {
        SortedMap<String, RemoteSettings> open = new TreeMap<>(present.remotes());
        Stream.of(open.keySet().toArray(String[]::new)).filter(text -> !wanted.containsKey(text)).forEach(text -> {
            server.removeRemote(text);
            open.remove(text);
        });
        wanted.forEach((text, settings) -> {
            try {
                if (anew || !settings.equals(open.get(text))) {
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
