package dev.understudy.server.assembly;

import dev.understudy.base.memory.Use;
import dev.understudy.cluster.file.IdentityCopy;
import dev.understudy.cluster.file.MemberHint;
import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.ClusterResources;
import dev.understudy.cluster.host.Clusters;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.SecretKeys;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.pair.host.BackupRepair;
import dev.understudy.pair.host.BackupSources;
import dev.understudy.pair.host.DatabaseHost;
import dev.understudy.pair.host.PairProbes;
import dev.understudy.pair.host.Participations;
import dev.understudy.pair.host.PromotionRanking;
import dev.understudy.pair.host.SyncState;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.relay.host.Relays;
import dev.understudy.relay.host.SourceLink;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.transact.Census;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.server.drain.ClientMover;
import dev.understudy.server.drain.Drain;
import dev.understudy.server.manage.ManagedServer;
import dev.understudy.server.manage.Management;
import dev.understudy.server.session.Remotes;
import dev.understudy.server.session.Sessions;
import dev.understudy.server.session.TlsConfiguration;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** An OVSDB server: databases, remotes, and the sessions that the remotes bring, in one process. */
public final class Server implements Administration, Sessions.Converter, DatabaseOwner, AutoCloseable {
    /** How often it is looked for what monitors keep and nobody used for a time. */
    private static final int IDLE_LOOK_SECONDS = 3;
    /** How often clients without updates get the current transaction id. */
    private static final int ID_REFRESH_SECONDS = 60;

    private final ServerOptions options;
    private final UuidAtom id;
    private final IoLoops loops;
    private final Databases databases = new Databases();
    private final Sessions sessions;
    private final SharedLocks locks;
    private final TlsConfiguration tls;
    private final Remotes remotes;
    private final Relays relays;
    private final Clusters clusters;
    private final BackupSources backups;
    private final Participations participations;
    private final ServerDatabase serverDatabase;
    private final FileLocks fileLocks = new FileLocks();
    private final Map<String, DatabaseHost> hosts = new ConcurrentHashMap<>();
    private final Map<String, HistoryWriter> histories = new ConcurrentHashMap<>();
    private final Map<String, Census> censuses = new ConcurrentHashMap<>();
    private final WorkerThreads threads;
    private final Audits audits;
    private final MemoryTrim memoryTrim;
    private final HealthWatch health;
    private final ReadinessWatch readiness;
    private final ClientMover mover;
    private final Management management;
    private boolean columnDiffs;
    private boolean isClosed;
    private volatile List<String> configurationFaults = List.of();

    public Server(ServerOptions options) {
        this(options, Network.SOCKETS, new LocalDisk());
    }

    /** With the network and the disk that the members of clusters use. */
    public Server(ServerOptions options, Network memberNetwork, Disk memberDisk) {
        this.options = options;
        this.columnDiffs = options.columnDiff();
        RandomUuids uuids = new RandomUuids(options.tape());
        this.id = UuidAtom.of(uuids.nextHigh(), uuids.nextLow());
        this.loops = new IoLoops(options.ioLoops(), WireLimits.defaults(), options.tape());
        this.threads = new WorkerThreads(loops, options.tape());
        this.audits = new Audits(options.archive(), options.failover().serverName(), threads);
        this.memoryTrim = new MemoryTrim(threads.timer(), databases::commitCount, System::gc);
        this.serverDatabase = new ServerDatabase(databases, options.tape(), threads, this::nowMs);
        databases.add(serverDatabase.served());
        threads.budget().setCacheDropper(() -> databases.all().forEach(database -> database.monitors().dropCaches()));
        threads.timer().scheduleWithFixedDelay(this::releaseIdle, IDLE_LOOK_SECONDS, IDLE_LOOK_SECONDS, TimeUnit.SECONDS);
        this.tls = new TlsConfiguration(options.tls(), new Tls(loops.background()), databases);
        this.locks = new SharedLocks(threads.timer(), this::lockDeciders);
        this.participations = new Participations(id.toString(), options, threads, loops.newOrderedExecutor(), hosts, this::syncStates, this::health, locks);
        this.sessions = new Sessions(new Sessions.Means(id, databases, locks, threads.clientWork(), participations.peers(), this,
                () -> profile(Probe.ALL), new Authentication(options.tls())));
        threads.timer().scheduleWithFixedDelay(sessions::sampleLoad, IDLE_LOOK_SECONDS, IDLE_LOOK_SECONDS, TimeUnit.SECONDS);
        if (options.tape().isLive()) {
            threads.timer().scheduleWithFixedDelay(() -> databases.all().forEach(ServedDatabase::refreshIds), ID_REFRESH_SECONDS, ID_REFRESH_SECONDS,
                    TimeUnit.SECONDS);
        }
        this.remotes = new Remotes(sessions, loops, tls.tls(), options.runDirectory(), threads.administration(), options.tape().isLive());
        SourceLink.Network network = new SourceLink.Network(loops, tls.tls(), options.runDirectory(), threads.timer(), this::nowMs,
                new SplittableRandom(id.low()));
        this.backups = new BackupSources(id.toString(), network, threads.encoders(), threads.administration(), participations);
        Function<String, Execution.Means> means = name -> threads.means("writer-" + name, this::nowMs);
        this.relays = new Relays(network, means, this);
        Credentials secret = options.clusterSecret() == null ? null : SecretKeys.of(options.clusterSecret()::secrets, "members");
        this.clusters = new Clusters(new ClusterResources(fileLocks, options.runDirectory(), means, tls::forMembers, secret,
                options.repairsItself(), options.archive() != null, threads.administration(), memoryTrim::compacted, this::removeDatabase,
                memberNetwork, memberDisk, this::profile), this, locks);
        ServerReadiness plan = new ServerReadiness(options, participations,
                new PairProbes(participations, hosts, options.failover(), tls.tls(), ClientMover::profile), clusters, tls.tls(), remotes, sessions, databases,
                () -> configurationFaults);
        this.readiness = new ReadinessWatch(plan);
        this.mover = new ClientMover(sessions, databases, plan::siblings, readiness,
                () -> remotes.takeClients() && health().values().stream().allMatch(HealthJudgement::isServing));
        Drain drain = new Drain(mover);
        this.health = new HealthWatch(new HealthWatch.Sources(databases, hosts, clusters, participations::known,
                () -> participations.pairing().server(), backups::settings, backups::obstacle, backups::recorderFacts, relays, remotes, tls.tls(),
                options.failover(), participations::voterTrouble, audits, threads.budget(), readiness, drain), options.tape()::dateMs);
        this.management = new Management(new ManagedServer(participations.pairing(), participations::known, clusters, plan::siblings, participations::group,
                this::health, sessions::countClients, () -> profile(Probe.ALL).settings().get(Profile.VERSION), drain, options.failover()), this::nowMs);
        threads.timer().scheduleWithFixedDelay(management::expire, 1, 1, TimeUnit.SECONDS);
        participations.join(remotes::sources, backups::activeIs); // The members hear at once how this server fares.
        Optional.ofNullable(participations.group()).ifPresent(group -> group.setProfile(() -> profile(Probe.ALL).encode()));
        if (options.tape().isLive()) {
            health.start();
        }
    }

    private List<SharedLocks.Decider> lockDeciders() {
        return Stream.concat(clusters.lockDeciders(), participations.lockDeciders()).toList();
    }

    private Profile profile(String database) {
        return readiness.profile(database);
    }

    @Override
    public void watchReadiness() {
        if (options.tape().isLive()) {
            readiness.start();
        }
    }

    @Override
    public CheckReport check() {
        tls.tls().look();
        return new CheckReport(readiness, this::health);
    }

    @Override
    public void resetVotes() throws IOException {
        participations.resetVotes();
    }

    private void releaseIdle() {
        databases.all().forEach(database -> database.monitors().releaseIdle(nowMs()));
        censuses.values().forEach(Census::review);
    }

    Participations participations() {
        return participations;
    }

    Databases databases() {
        return databases;
    }

    /** Milliseconds of a clock that never goes back. */
    long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public List<String> listDatabases() {
        return databases.all().stream().map(ServedDatabase::name).toList();
    }

    @Override
    public synchronized String addDatabase(String file, DatabaseSettings.FileKind kind, Function<String, PairSettings> pair) {
        DatabaseHost host;
        if (hosts.values().stream().anyMatch(other -> other.isOf(Path.of(file))) || clusters.isOpen(Path.of(file))) {
            throw new AdministrationException("ovsdb error: " + file + ": already open");
        }
        try {
            host = open(Path.of(file), pair);
        } catch (OvsdbException e) {
            if ((RecordFile.isOfCluster(e) || MemberHint.namesMemberOf(Path.of(file))) && kind != DatabaseSettings.FileKind.STANDALONE) {
                return clusters.add(file, options.tape().isLive(), databases::checkNew, this::added, this::removeDatabase);
            }
            throw new AdministrationException(!RecordFile.isOfCluster(e) ? e.getMessage()
                    : "ovsdb error: " + file + ": database is clustered and not standalone", e);
        }
        try {
            if (kind == DatabaseSettings.FileKind.CLUSTERED) {
                throw new AdministrationException("ovsdb error: " + file + ": database is standalone and not clustered");
            }
            databases.checkNew(host.served().name());
        } catch (AdministrationException e) {
            host.close();
            throw e;
        }
        MemberHint.remove(Path.of(file));
        hosts.put(host.served().name(), host);
        if (columnDiffs && !options.columnDiff()) {
            host.enableColumnDiffs();
        }
        try {
            backups.add(host, pair.apply(host.served().name()));
        } catch (OvsdbException | AdministrationException e) {
            hosts.remove(host.served().name()).close();
            throw new AdministrationException(e.getMessage(), e);
        }
        added(host.served());
        return host.served().name();
    }

    @Override
    public void createRecorderFile(Path file, SourceSettings source) {
        backups.createRecorderFile(file, source, fileLocks);
    }

    /** Throws for the file of a cluster's member too, after repairing it if need be. */
    private DatabaseHost open(Path file, Function<String, PairSettings> pair) {
        Supplier<DatabaseHost> opener = () -> DatabaseHost.open(file, options, fileLocks, threads, this::nowMs, memoryTrim::compacted, this);
        if (!options.repairsItself()) {
            return opener.get();
        }
        IdentityCopy.restoreIfDamaged(file, fileLocks, System.currentTimeMillis());
        return new BackupRepair(file, fileLocks, pair).open(opener);
    }

    private void added(ServedDatabase database) {
        observe(database);
        databases.add(database);
        lookAtLocks();
        serverDatabase.add(database);
        tls.look();
        remotes.databasesChanged();
        sessions.closeUnaware("adding " + database.name() + " database");
    }

    @Override
    public void setPair(String name, PairSettings settings) {
        if (!clusters.has(name)) { // Those have their own way to agree, whatever is said of all databases at once.
            backups.set(name, settings);
        }
    }

    @Override
    public SortedMap<String, SyncState> syncStates() {
        return backups.states();
    }

    @Override
    public void takePart() {
        participations.takePart();
    }

    @Override
    public GroupView group() {
        return participations.group();
    }

    @Override
    public synchronized void addRelay(String name, SourceSettings source) {
        if (!options.tape().isLive()) {
            throw new AdministrationException(name + ": only standalone databases can be recorded and replayed");
        }
        databases.checkNew(name);
        added(relays.add(name));
        relays.follow(name, source);
    }

    @Override
    public synchronized void setRelaySource(String name, SourceSettings source) {
        relays.follow(name, source);
    }

    private void observe(ServedDatabase database) {
        DatabaseHost host = hosts.get(database.name());
        Path file = host != null ? host.path() : clusters.file(database.name());
        if (options.tape().isLive()) {
            String name = database.name();
            Optional.ofNullable(censuses.remove(name)).ifPresent(Census::close);
            censuses.put(name, new Census(database, threads.budget(), threads.database("census")));
            Copies copies = host != null ? backups.recorder(name).orElseGet(() -> participations.copies(name))
                    : file != null ? clusters.copies(name) : relays.copies(name);
            HistoryWriter history = histories.computeIfAbsent(name, any -> new HistoryWriter(file, threads));
            history.follow(database, copies);
            audits.follow(database, file, copies, () -> health.isCurrent(name));
            database.setVerifier(history.answering(database.verifier()));
        }
        database.observe(changes -> {
            remotes.changed(database, changes);
            tls.changed(database, changes, threads.administration());
        });
    }

    public CompletableFuture<Void> convert(ServedDatabase database, DatabaseSchema schema) {
        return convert(database, schema, () -> false);
    }

    @Override
    public CompletableFuture<Void> convert(ServedDatabase database, DatabaseSchema schema, BooleanSupplier hasLeft) {
        return database.model().convert(database, schema, hasLeft, converted -> {
            observe(converted);
            if (databases.replace(database, converted)) {
                sessions.forget(database);
                serverDatabase.update(converted.name()); // A client that has the reply finds the new schema there.
            }
        });
    }

    @Override
    public void converted(ServedDatabase before, Consumer<String> unaware) {
        if (databases.get(before.name()) != before) {
            threads.administration().execute(() -> {
                tellOfReplacement(before.name());
                unaware.accept("committed " + before.name() + " database schema conversion");
            });
        }
    }

    private synchronized void tellOfReplacement(String name) {
        ServedDatabase now = databases.get(name);
        if (now != null) {
            serverDatabase.update(name);
            tls.look();
            remotes.databasesChanged();
            participations.changed();
        }
    }

    @Override
    public void replaced(ServedDatabase before, ServedDatabase after) {
        observe(after);
        boolean first = !before.model().isAvailable();
        Consumer<String> unaware = sessions.unaware();
        if (databases.replace(before, after)) {
            sessions.forget(before);
            if (first) {
                unaware.accept("database " + after.name() + " connected to storage");
            } else {
                sessions.closeUnaware("database " + after.name() + " schema changed");
            }
            serverDatabase.update(after.name());
            threads.administration().execute(() -> tellOfReplacement(after.name()));
        }
    }

    @Override
    public void becameAvailable(ServedDatabase served) {
        sessions.closeUnaware("database " + served.name() + " connected to storage");
        threads.administration().execute(() -> tellOfReplacement(served.name()));
    }

    @Override
    public void connectedChanged(ServedDatabase served) {
        serverDatabase.update(served.name());
    }

    @Override
    public void serviceChanged(ServedDatabase served) {
        lookAtLocks();
        serverDatabase.update(served.name());
        if (served.model().sendsClientsAway()) {
            sessions.sendAway();
        }
    }

    @Override
    public void dismissClients(String reason) {
        sessions.closeAll(reason);
    }

    /** Lets nobody hold locks while there are only read-only backups. */
    private void lookAtLocks() {
        locks.setSuspended(databases.areBackups());
    }

    @Override
    public synchronized void removeDatabase(String name) {
        if (name.startsWith("_")) {
            throw new AdministrationException("Cannot remove reserved database.");
        }
        ServedDatabase removed = databases.remove(name);
        if (removed == null) {
            throw new AdministrationException("Failed to find the database.");
        }
        lookAtLocks();
        serverDatabase.remove(removed);
        sessions.forget(removed);
        sessions.closeUnaware("removing " + name + " database");
        remotes.databasesChanged();
        Optional.ofNullable(histories.remove(name)).ifPresent(HistoryWriter::delete);
        Optional.ofNullable(censuses.remove(name)).ifPresent(Census::close);
        relays.remove(name);
        clusters.remove(name);
        DatabaseHost host = hosts.remove(name);
        backups.remove(name);
        participations.remove(name);
        if (host != null) {
            host.close();
        }
        audits.remove(name);
    }

    @Override
    public List<String> listRemotes() {
        return remotes.list();
    }

    @Override
    public void setRemote(String remote, RemoteSettings settings) {
        remotes.set(remote, settings);
    }

    @Override
    public void checkTlsNames() {
        tls.check();
    }

    @Override
    public ConfigurationCheck.Result examine(Configuration wanted, Set<String> kept, Set<String> closed) {
        ConfigurationCheck check = new ConfigurationCheck(new ConfigurationCheck.Context(options.tls(), options.failover(), options.runDirectory(),
                options.repairsItself(), ProcessHandle.current().pid()));
        databases.all().stream().filter(database -> !closed.contains(database.name())).forEach(check::keep);
        return check.check(wanted, kept);
    }

    @Override
    public void setConfigurationFaults(List<String> faults) {
        configurationFaults = faults;
    }

    @Override
    public void removeRemote(String remote) {
        remotes.remove(remote);
    }

    @Override
    public void compact(String name) {
        databases.compact(name);
        // The file may hold no history any more.
        histories.values().forEach(HistoryWriter::flush);
        audits.compacted();
    }

    @Override
    public void setMemoryTrim(boolean on) {
        memoryTrim.set(on);
    }

    @Override
    public void awaitSteady() throws InterruptedException {
        databases.awaitSteady();
    }

    @Override
    public long commitCount() {
        return databases.commitCount();
    }

    @Override
    public SortedMap<String, Long> memory() {
        SortedMap<String, Long> memory = databases.memory();
        sessions.addMemory(memory);
        for (Use use : Use.values()) {
            memory.put(use.word() + "-kB", threads.budget().bytes(use) >> 10);
        }
        memory.put("budget-kB", threads.budget().limitBytes() >> 10);
        memory.put("data-limit-kB", threads.budget().dataLimitBytes() >> 10);
        return memory;
    }

    @Override
    public Observation observation() {
        return new Observation(databases, sessions, hosts, remotes, loops, tls.tls(), health);
    }

    @Override
    public Management management() {
        return management;
    }

    @Override
    public CompletableFuture<byte[]> answerManagement(JsonReader request) {
        return management.answer(request);
    }

    @Override
    public CompletableFuture<byte[]> answerLoad(JsonReader request) {
        return CompletableFuture.supplyAsync(() -> mover.answer(request), threads.administration());
    }

    @Override
    public Audits audits() {
        return audits;
    }

    @Override
    public void reconnectAll() {
        sessions.closeAll("user ran ovsdb-server/reconnect");
    }

    @Override
    public void setTransactionLog(String name, String table, boolean on) {
        databases.setTransactionLog(name, table, on);
    }

    @Override
    public SortedMap<String, SortedMap<String, Boolean>> transactionLog() {
        return databases.transactionLog();
    }

    @Override
    public String storageStatus(String name) {
        return databases.storageStatus(name);
    }

    @Override
    public synchronized void enableColumnDiffs() {
        columnDiffs = true;
        hosts.values().forEach(DatabaseHost::enableColumnDiffs);
    }

    @Override
    public ClusterAdministration clustering() {
        return clusters;
    }

    @Override
    public SortedMap<String, HealthJudgement> health() {
        return health.judgements();
    }

    @Override
    public PairAdministration pairing() {
        return participations.pairing();
    }

    @Override
    public List<PromotionRanking> rankings() {
        return participations.rankings();
    }

    @Override
    public List<RoleChange> roleHistory(String database) {
        return clusters.has(database) ? clusters.history(database) : participations.history(database);
    }

    @Override
    public void disableMonitorCond() {
        sessions.disableMonitorCond();
    }

    /** Takes no more connections, closes those there are, and closes the files. */
    @Override
    public void close() {
        close(() -> {
            participations.takeLeave();
            clusters.handOver();
            sessions.dismiss(databases.all());
        });
    }

    /** Closes without handing over, so that clients, a partner and the members of a cluster see the same as after a crash. */
    void vanish() {
        close(() -> sessions.closeAll("the server is shutting down"));
    }

    private synchronized void close(Runnable farewell) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        health.close();
        readiness.close();
        farewell.run();
        remotes.close();
        relays.close();
        backups.close();
        participations.close();
        clusters.close();
        loops.close();
        hosts.values().forEach(DatabaseHost::close);
        histories.values().forEach(HistoryWriter::close);
        audits.close();
        threads.close();
    }
}
