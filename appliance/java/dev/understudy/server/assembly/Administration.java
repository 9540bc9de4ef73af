package dev.understudy.server.assembly;

import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.net.group.GroupView;
import dev.understudy.pair.host.PromotionRanking;
import dev.understudy.pair.host.SyncState;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.server.drain.Drain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What an operator may ask of a running server, as plain calls: the {@link Configurator} and the control socket's commands stand on
 * these. All may be called from any thread and may block the caller (a compaction does until it is done), but none holds up the databases meanwhile.
 *
 * <p>A refusal is an {@link AdministrationException} whose message is the text the operator gets, in the peer's words
 * (ovsdb-server(1), "Runtime management commands").
 */
public interface Administration extends AutoCloseable {
    /** The names of all databases served, {@code _Server} among them, in byte order. */
    List<String> listDatabases();

    /**
     * Opens a database file and serves it.
     *
     * @param kind what the file has to be
     * @param pair what the database of that name is told about other servers; called before anybody can write it
     * @return the name of the database
     * @throws AdministrationException such as {@code ovsdb error: p.db: already open}
     */
    String addDatabase(String file, DatabaseSettings.FileKind kind, Function<String, PairSettings> pair);

    /**
     * Creates an empty database file with the schema of a recorder's source. Blocks.
     *
     * @throws AdministrationException if the schema cannot be fetched, or the file cannot be created
     */
    void createRecorderFile(Path file, SourceSettings source);

    /** Opens a database file and serves it, whatever its kind, as one that nobody has said anything about. */
    default String addDatabase(String file) {
        return addDatabase(file, DatabaseSettings.FileKind.ANY, name -> PairSettings.standalone(FailoverSettings.DEFAULT_POLICY));
    }

    /**
     * Begins with everything that this server was told to take part in when it was made, such as the vote, and returns when it does. Called when it
     * listens: what others may object to begins now.
     *
     * @throws AdministrationException when it cannot
     */
    default void takePart() {
    }

    /**
     * Has a database in a file be active, or follow a source, from now on. Being told again what it does already does not disturb it; a source that could not
     * be followed is tried again at once.
     *
     * @throws AdministrationException when it cannot be active because acknowledged writes might be missing here
     */
    void setPair(String database, PairSettings settings);

    /** The members of this server's group, or null when it is in none. */
    default GroupView group() {
        return null;
    }

    /** What the databases in files are to the servers that they follow, by their names. */
    SortedMap<String, SyncState> syncStates();

    /**
     * Serves a copy of a database that another server has. Returns at once: the database becomes available when the source has been reached.
     *
     * @param name the name of the database, here and there
     * @throws AdministrationException such as {@code ovsdb error: D: duplicate database name}
     */
    void addRelay(String name, SourceSettings source);

    /**
     * Has a relay follow another source, or the same in another way. Its contents stay, and become those of the new source; clients stay connected.
     *
     * @throws AdministrationException {@code Failed to find the database.}
     */
    void setRelaySource(String name, SourceSettings source);

    /**
     * Stops serving a database and closes its file.
     *
     * @throws AdministrationException {@code Failed to find the database.} or {@code Cannot remove reserved database.}
     */
    void removeDatabase(String name);

    /**
     * Makes sure that the TLS settings which are {@code db:} ones name columns that exist.
     *
     * @throws AdministrationException such as {@code "db:x,y,z": no database named x}
     */
    void checkTlsNames();

    /**
     * Checks a configuration that is to replace the present one. Changes nothing.
     *
     * @param kept the entries of the configuration whose databases stay open
     * @param closed the names of the databases that would be closed
     */
    ConfigurationCheck.Result examine(Configuration wanted, Set<String> kept, Set<String> closed);

    /** Makes the server degraded for these faults of its configuration file, in place of earlier ones. */
    void setConfigurationFaults(List<String> faults);

    /** The configured remotes in byte order, {@code db:} ones as given. */
    List<String> listRemotes();

    /**
     * Adds a remote, or gives one that is there other settings. A remote that cannot be bound or reached is no refusal: it is
     * logged and tried again.
     *
     * @throws AdministrationException such as {@code "db:x,y,z": no database named x}
     */
    void setRemote(String remote, RemoteSettings settings);

    /** Adds a remote about which nothing is said but where it is. */
    default void addRemote(String remote) {
        setRemote(remote, RemoteSettings.DEFAULT);
    }

    /**
     * Removes a remote and closes its sessions.
     *
     * @throws AdministrationException {@code no such remote}
     */
    void removeRemote(String remote);

    /**
     * Compacts the file of one database, or of all when the name is null; returns when that is done.
     *
     * @throws AdministrationException {@code no database by that name}, {@code cannot compact built-in databases}, or what storage says, one
     *     line for each database that failed
     */
    void compact(String database);

    /** Says whether memory freed by a compaction is given back to the system. */
    void setMemoryTrim(boolean on);

    /** Returns when no member of a cluster is away or coming back, or after half a minute. */
    void awaitSteady() throws InterruptedException;

    /** How many transactions were committed so far. */
    long commitCount();

    /** Numbers of things held in memory, by the names that {@code memory/show} prints. */
    SortedMap<String, Long> memory();

    /** What can be seen without waiting. */
    Observation observation();

    /** The archives and the verifiers of the databases. */
    Audits audits();

    Drain drain();

    /** Closes every session, so that clients come back: {@code CONN: disconnecting (user ran ovsdb-server/reconnect)} is logged for each. */
    void reconnectAll();

    /**
     * Turns the logging of committed changes of one table on or off.
     *
     * @throws AdministrationException {@code no such database} or {@code no such table}
     */
    void setTransactionLog(String database, String table, boolean on);

    /** For each database and each of its tables, whether committed changes are logged. Byte order. */
    SortedMap<String, SortedMap<String, Boolean>> transactionLog();

    /**
     * The state of a database's file: {@code ok}, or what is wrong with it.
     *
     * @throws AdministrationException {@code Failed to find the database.}
     */
    String storageStatus(String database);

    /** Lets records of database files hold differences of columns from now on, for good. */
    void enableColumnDiffs();

    /** Forgets the methods {@code monitor_cond} and {@code monitor_cond_since} for good and closes every session; for tests of clients. */
    void disableMonitorCond();

    /** What may be asked about clustered databases. */
    ClusterAdministration clustering();

    /** What may be asked about databases of which other servers have copies. */
    PairAdministration pairing();

    /** How all databases stand that other servers have, too, clusters among them, in the order of their names. */
    default List<DatabaseStatus> shared() {
        return Stream.concat(pairing().status().stream(), clustering().states().stream().map(ClusterState::overview))
                .sorted(Comparator.comparing(DatabaseStatus::database)).toList();
    }

    /** Starts to probe what a failover will need. Call once the databases are open. */
    void watchReadiness();

    /** Runs those probes now. Blocks. */
    CheckReport check();

    /** As {@link dev.understudy.pair.vote.VoterUpkeep#reset}. */
    void resetVotes() throws IOException;

    /** How this server fares with each database that clients can know, by name. Nothing waits. */
    default SortedMap<String, HealthJudgement> health() {
        return Collections.emptySortedMap();
    }

    /** Who may be active, for each database of which other servers have copies, in the order of their names. */
    List<PromotionRanking> rankings();

    /** What became of this server's part in a database, oldest first; empty when there is no such database in a file. */
    List<RoleChange> roleHistory(String database);

    /** Ends the server in good order: sessions are closed, sockets removed, files complete and closed. */
    @Override
    void close();
}
