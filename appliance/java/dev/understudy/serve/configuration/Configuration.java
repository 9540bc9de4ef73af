package dev.understudy.serve.configuration;

import dev.understudy.serve.role.CommitPolicy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * What a server is to do: which remotes it has, and which databases it serves and how. The command line, a configuration file and the
 * control commands all make one of these; {@code Administration.configure} brings the server there. Immutable.
 *
 * @param remotes the remotes by their text, which may be {@code db:DB,TABLE,COLUMN}
 * @param databases the databases: those in files by the name of the file, relays by the name of their schema
 * @param pairs what else is said of databases in files, by the name of the file
 * @param sync what is said of all databases in files at once about another server
 */
public record Configuration(SortedMap<String, RemoteSettings> remotes, SortedMap<String, DatabaseSettings> databases, SortedMap<String, PairOptions> pairs,
        SyncSettings sync) {
    /** No remote and no database. */
    public static final Configuration EMPTY = new Configuration(Collections.emptySortedMap(), Collections.emptySortedMap(), Collections.emptySortedMap(),
            SyncSettings.NONE);

    public Configuration {
        remotes = Collections.unmodifiableSortedMap(new TreeMap<>(remotes));
        databases = Collections.unmodifiableSortedMap(new TreeMap<>(databases));
        pairs = Collections.unmodifiableSortedMap(new TreeMap<>(pairs));
    }

    /** A database as a command line names it. */
    public record NamedDatabase(String name, DatabaseSettings settings) {
        private static final String RELAY = "relay:";

        /** Reads {@code relay:NAME:REMOTE[,REMOTE...]}, or else the name of a file. */
        public static NamedDatabase parse(String text) {
            int colon = text.startsWith(RELAY) ? text.indexOf(':', RELAY.length()) : -1;
            if (colon < 0 || colon == text.length() - 1) {
                return new NamedDatabase(text, DatabaseSettings.InFile.ANY);
            }
            return new NamedDatabase(text.substring(RELAY.length(), colon),
                    new DatabaseSettings.Relay(new SourceSettings(text.substring(colon + 1), ConnectionSettings.DEFAULT)));
        }
    }

    /** The database files, sorted by name. */
    public List<Path> files() {
        return databases.keySet().stream().filter(name -> !(databases.get(name) instanceof DatabaseSettings.Relay)).map(Path::of).toList();
    }

    /** The same with one remote more, or with other settings of one. */
    public Configuration withRemote(String remote, RemoteSettings settings) {
        return new Configuration(changed(remotes, map -> map.put(remote, settings)), databases, pairs, sync);
    }

    /** The same without one of its remotes. */
    public Configuration withoutRemote(String remote) {
        return new Configuration(changed(remotes, map -> map.remove(remote)), databases, pairs, sync);
    }

    /** The same with one database more, or with other settings of one. */
    public Configuration withDatabase(String name, DatabaseSettings settings) {
        return new Configuration(remotes, changed(databases, map -> map.put(name, settings)), pairs, sync);
    }

    /** The same, with all that another configuration says of one database. */
    public Configuration withDatabaseOf(Configuration other, String name) {
        return new Configuration(remotes, changed(databases, map -> map.put(name, other.databases.get(name))),
                changed(pairs, map -> map.compute(name, (_, _) -> other.pairs.get(name))), sync);
    }

    /** The same without one of its databases. */
    public Configuration withoutDatabase(String name) {
        return new Configuration(remotes, changed(databases, map -> map.remove(name)), changed(pairs, map -> map.remove(name)), sync);
    }

    /**
     * What a database in a file is told about the other servers that have it.
     *
     * @param entry the name of the file
     * @param database the name of the database
     * @param defaults what holds where nothing is said of the database
     */
    public PairSettings pair(String entry, String database, FailoverSettings defaults) {
        PairOptions options = pairs.getOrDefault(entry, PairOptions.NONE);
        CommitPolicy policy = options.policy() == null ? defaults.policy() : options.policy();
        PairModel model = options.model() == null ? defaults.model() : options.model();
        if (databases.get(entry) instanceof DatabaseSettings.ActiveBackup pair) {
            return new PairSettings(pair.source(), pair.backup(), new TreeSet<>(pair.excludedTables()), policy, model, options.replica());
        }
        SourceSettings source = sync.followed() == null ? null
                : new SourceSettings(sync.followed(), ConnectionSettings.DEFAULT.withProbeInterval(sync.probeIntervalMs()));
        return new PairSettings(source, sync.backup(), sync.excludedTables().of(database), policy, model,
                sync.replica() || options.replica(), sync.recorder());
    }

    /** The same with another thing said of all databases at once. */
    public Configuration withSync(SyncSettings newSync) {
        return new Configuration(remotes, databases, pairs, newSync);
    }

    /** The same with another probe interval for the sources of all relays. */
    public Configuration withRelayProbeInterval(int probeIntervalMs) {
        return new Configuration(remotes, changed(databases, map -> map.replaceAll((name, settings) ->
                settings instanceof DatabaseSettings.Relay(SourceSettings source)
                        ? new DatabaseSettings.Relay(new SourceSettings(source.target(), source.connection().withProbeInterval(probeIntervalMs)))
                        : settings)), pairs, sync);
    }

    private static <V> SortedMap<String, V> changed(SortedMap<String, V> map, Consumer<SortedMap<String, V>> change) {
        SortedMap<String, V> changed = new TreeMap<>(map);
        change.accept(changed);
        return changed;
    }
}
