package dev.understudy.server.control;

import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.NoClusters;
import dev.understudy.pair.host.PromotionRanking;
import dev.understudy.pair.host.SyncState;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Audits;
import dev.understudy.server.assembly.ConfigurationCheck;
import dev.understudy.server.assembly.Observation;
import dev.understudy.server.drain.Drain;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** A server that serves nothing but remembers what it was told. */
public final class FakeAdministration implements Administration {
    final List<String> calls = new ArrayList<>();
    private final TreeSet<String> databases = new TreeSet<>(List.of("Theatre", "_Server"));
    private final TreeSet<String> remotes = new TreeSet<>();
    private final SortedMap<String, PairSettings> pairs = new TreeMap<>();
    private boolean logged;

    @Override
    public void watchReadiness() {
        // It has no other servers to probe.
    }

    @Override
    public ClusterAdministration clustering() {
        return new NoClusters();
    }

    @Override
    public CheckReport check() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ConfigurationCheck.Result examine(Configuration wanted, Set<String> kept, Set<String> closed) {
        return new ConfigurationCheck.Result(List.of(), Map.of());
    }

    @Override
    public void setConfigurationFaults(List<String> faults) {
        // It has no health.
    }

    @Override
    public void resetVotes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public synchronized List<String> listDatabases() {
        return List.copyOf(databases);
    }

    @Override
    public void createRecorderFile(Path file, SourceSettings source) {
        throw new AdministrationException(file + ": this server has no source");
    }

    @Override
    public synchronized String addDatabase(String file, DatabaseSettings.FileKind kind, Function<String, PairSettings> pair) {
        pairs.put(file, pair.apply(file));
        if (!databases.add(file)) {
            throw new AdministrationException("ovsdb error: " + file + ": already open");
        }
        return file;
    }

    @Override
    public synchronized void setPair(String database, PairSettings settings) {
        calls.add((settings.backup() ? "backup of " + settings.source().target() : "active") + " " + database);
        pairs.put(database, settings);
    }

    @Override
    public Audits audits() {
        throw new AdministrationException("no archives");
    }

    @Override
    public Drain drain() {
        throw new UnsupportedOperationException("there are no clients");
    }

    @Override
    public Observation observation() {
        throw new UnsupportedOperationException("there is nothing to see");
    }

    @Override
    public synchronized SortedMap<String, SyncState> syncStates() {
        SortedMap<String, SyncState> states = new TreeMap<>();
        pairs.forEach((name, pair) -> states.put(name, pair.backup() ? new SyncState.Connecting(pair.source().target()) : new SyncState.Active()));
        return states;
    }

    @Override
    public synchronized void addRelay(String name, SourceSettings source) {
        addDatabase(name);
        pairs.remove(name);
    }

    @Override
    public synchronized void setRelaySource(String name, SourceSettings source) {
        calls.add("source of " + name + " " + source.target());
    }

    @Override
    public synchronized void removeDatabase(String name) {
        if (!databases.remove(name)) {
            throw new AdministrationException("Failed to find the database.");
        }
    }

    @Override
    public synchronized List<String> listRemotes() {
        return List.copyOf(remotes);
    }

    @Override
    public synchronized void setRemote(String remote, RemoteSettings settings) {
        remotes.add(remote);
    }

    @Override
    public void checkTlsNames() {}

    @Override
    public synchronized void removeRemote(String remote) {
        if (!remotes.remove(remote)) {
            throw new AdministrationException("no such remote");
        }
    }

    @Override
    public synchronized void compact(String database) {
        calls.add("compact " + database);
        if ("broken".equals(database)) {
            throw new IllegalStateException("a defect");
        }
    }

    @Override
    public synchronized void setMemoryTrim(boolean on) {
        calls.add("trim " + on);
    }

    @Override
    public void awaitSteady() {}

    @Override
    public long commitCount() {
        return 0;
    }

    @Override
    public SortedMap<String, Long> memory() {
        return new TreeMap<>(Map.of("cells", 20L, "atoms", 14L));
    }

    @Override
    public synchronized void reconnectAll() {
        calls.add("reconnect");
    }

    @Override
    public synchronized void setTransactionLog(String database, String table, boolean on) {
        logged = on;
    }

    @Override
    public synchronized SortedMap<String, SortedMap<String, Boolean>> transactionLog() {
        return new TreeMap<>(Map.of("Open_vSwitch", new TreeMap<>(Map.of("Bridge", logged, "Flow_Sample_Collector_Set", false))));
    }

    @Override
    public String storageStatus(String database) {
        return "ok";
    }

    @Override
    public synchronized void enableColumnDiffs() {
        calls.add("differences");
    }

    @Override
    public synchronized void disableMonitorCond() {
        calls.add("disable");
    }

    @Override
    public PairAdministration pairing() {
        throw new AdministrationException("no other server has to do with it");
    }

    @Override
    public List<PromotionRanking> rankings() {
        return List.of();
    }

    @Override
    public List<RoleChange> roleHistory(String database) {
        return List.of();
    }

    @Override
    public synchronized void close() {
        calls.add("close");
    }
}
