package dev.understudy.server.assembly;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.pair.host.DatabaseHost;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ObservedQueue;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.server.session.ObservedSession;
import dev.understudy.server.session.Remotes;
import dev.understudy.server.session.Sessions;
import dev.understudy.store.disk.DiskWatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What can be seen of a running server while nobody waits for anybody: what belongs together may be a moment apart. Any thread may call. */
public final class Observation {
    private final Databases databases;
    private final Sessions sessions;
    private final Map<String, DatabaseHost> hosts;
    private final Remotes remotes;
    private final IoLoops loops;
    private final Tls tls;
    private final HealthWatch health;

    /** @param hosts the databases in files, by name */
    Observation(Databases databases, Sessions sessions, Map<String, DatabaseHost> hosts, Remotes remotes, IoLoops loops, Tls tls, HealthWatch health) {
        this.databases = databases;
        this.sessions = sessions;
        this.hosts = hosts;
        this.remotes = remotes;
        this.loops = loops;
        this.tls = tls;
        this.health = health;
    }

    /** Says where nobody can ask for all this over HTTP, though they should. That is part of the server's health. */
    public void setDeafHttp(List<HealthFacts.DeafRemote> ports) {
        health.setDeafHttp(ports);
    }

    /** The databases that are served, in the order of their names, without those of the server's own. */
    public List<ObservedDatabase> databases() {
        return databases.all().stream().filter(database -> !database.isReserved()).map(this::observed).toList();
    }

    private ObservedDatabase observed(ServedDatabase database) {
        DatabaseHost host = hosts.get(database.name());
        ServiceModel model = database.model();
        ObservedDatabase.ClusterPart part = model.lagEntries() < 0 ? null : new ObservedDatabase.ClusterPart(model.isLeader(), model.lagEntries());
        return new ObservedDatabase(database.name(), database.schema().version(), model.isConnected(), part,
                database.history().head().sequence(), database.monitors().viewCount(), database.monitors().statistics(),
                database.timings(), model.execution().queues(), host == null ? null : file(host));
    }

    /** The tables of a database; none while its contents are not available. */
    public List<ObservedTable> tables(String name) {
        ServedDatabase database = databases.get(name);
        return database == null || !database.model().isAvailable() || !database.model().execution().hasContents() ? List.of()
                : database.volumes().stream().map(volume -> new ObservedTable(database.model().execution().approximateRowCount(volume.table()), volume))
                        .toList();
    }

    private static ObservedDatabase.StoredFile file(DatabaseHost host) {
        return new ObservedDatabase.StoredFile(host.path(), host.sizeBytes(), host.firstPosition().index(), host.isCompacting(),
                host.storage().trouble(), host.storage().lost().size(), host.syncer().durations());
    }

    /** How long the oldest outstanding operation on the disk of a database has taken so far, in ms. */
    public long diskWaitMs(String database) {
        Path directory = health.directory(database);
        return directory == null ? 0 : DiskWatch.waitedMs(directory);
    }

    public Authentication authentication() {
        return sessions.authentication();
    }

    public MemoryBudget budget() {
        return loops.limits().budget();
    }

    /** The clients. */
    public List<ObservedSession> sessions() {
        return sessions.observed();
    }

    /** What waits or is held for all databases together. */
    public List<ObservedQueue> queues() {
        List<ObservedQueue> queues = new ArrayList<>();
        queues.add(new ObservedQueue("connections", loops.acceptedConnections(), loops.limits().connections()));
        queues.add(new ObservedQueue("unfinished message bytes", budget().bytes(Use.REQUESTS), budget().limitBytes()));
        queues.add(new ObservedQueue("unread bytes of the slowest client", sessions.slowestBytes(), budget().limitBytes()));
        return queues;
    }

    /** On which TCP ports clients can connect, by the remotes that say so. */
    public Map<String, Integer> ports() {
        return remotes.ports();
    }

    /** The TLS of the server's remotes, by the same keys and certificates. */
    public Tls tls() {
        return tls;
    }

    /** The contents of a database as everybody may see them, as soon as its writer has a moment; null when there is no such database. */
    public CompletableFuture<DatabaseSnapshot> contents(String name) {
        ServedDatabase database = databases.get(name);
        CompletableFuture<DatabaseSnapshot> contents = new CompletableFuture<>();
        if (database == null || !database.model().isAvailable()) {
            contents.complete(null);
        } else {
            database.model().withSnapshot(contents::complete, null);
        }
        return contents;
    }

    /**
     * Charges an account, until it is closed, for the rows of these contents that the database replaces.
     *
     * @param letGo runs, on any thread, when the database is replaced as a whole. It must release the contents without blocking
     */
    public void pin(DatabaseSnapshot contents, Account account, Runnable letGo) {
        ServedDatabase database = databases.get(contents.schema().name());
        if (database != null && database.schema() == contents.schema()) {
            database.monitors().snapshots().pin(contents.tables(), account, Use.SNAPSHOTS, letGo);
        } else {
            letGo.run();
        }
    }
}
