package dev.understudy.server.assembly;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.base.timer.IdleTimer;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.host.Clusters;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.host.DatabaseHost;
import dev.understudy.relay.host.Relays;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.role.VoterTrouble;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.server.drain.Drain;
import dev.understudy.server.session.Remotes;
import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.Quarantine;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges how a server fares with each of its databases, and remembers since when something is the matter. Any thread may ask, and waits for nobody: what only a
 * disk can tell is asked all the time by a thread of its own.
 */
final class HealthWatch implements AutoCloseable {
    /** How often disks are asked, and judgements are made though nobody asks: while there is a finding, and otherwise. */
    private static final int LOOK_MS = 1_000;
    private static final int IDLE_LOOK_MS = 3_000;
    private static final Logger LOG = LoggerFactory.getLogger("health");

    private final Sources sources;
    private final LongSupplier dateMs;
    private final Map<Subject, Long> sinceMs = new ConcurrentHashMap<>();
    private final ScheduledExecutorService looker = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("health", true));
    private final IdleTimer looks = new IdleTimer(IdleTimer.Scheduler.of(looker), LOOK_MS, IDLE_LOOK_MS, _ -> look());
    /** The quarantined files of each database, as of the last look. */
    private volatile Map<String, List<Path>> quarantined = Map.of();
    private volatile List<HealthFacts.DeafRemote> deafHttp = List.of();

    /** What something is about that is the matter. */
    private record Subject(String database, String text) {}

    /**
     * Where the facts come from. None of these waits, but {@link DatabaseHost#look}, {@link Clusters#look}, {@link Remotes#lookForSockets} and
     * {@link Tls#look}.
     *
     * @param hosts the databases in files, by name
     * @param copies how they stand among the servers that have them
     * @param self how this server is called
     * @param pair what one of them was told
     * @param obstacle why the server that one of them was told of cannot be reached, or null
     * @param recorder the state of one of them if it is a recorder's, else null
     */
    record Sources(Databases databases, Map<String, DatabaseHost> hosts, Clusters clusters, Supplier<List<DatabaseStatus>> copies,
            Supplier<ServerId> self, Function<String, PairSettings> pair, Function<String, String> obstacle,
            Function<String, HealthFacts.Recorder> recorder, Relays relays, Remotes remotes, Tls tls, FailoverSettings failover,
            Supplier<VoterTrouble> voter, Audits audits, MemoryBudget budget, ReadinessWatch readiness, Drain drain) {}

    /** @param dateMs ms since 1970 */
    HealthWatch(Sources sources, LongSupplier dateMs) {
        this.sources = sources;
        this.dateMs = dateMs;
    }

    /** Begins to look. */
    void start() {
        looker.execute(this::look);
        looks.start();
    }

    void setDeafHttp(List<HealthFacts.DeafRemote> ports) {
        deafHttp = ports;
    }

    private void look() {
        try {
            sources.hosts().values().forEach(DatabaseHost::look);
            sources.clusters().look();
            lookForQuarantined();
            sources.tls().look();
            sources.remotes().lookForSockets();
            Set<Subject> present = new HashSet<>();
            judgements().forEach((database, judgement) -> judgement.findings().forEach(finding -> present.add(new Subject(database, finding.subject()))));
            sinceMs.keySet().retainAll(present);
            if (!present.isEmpty()) {
                looks.stir();
            }
        } catch (RuntimeException e) {
            LOG.warn("internal error in the health check; retrying; please report this bug", e);
        }
    }

    private void lookForQuarantined() {
        Map<String, List<Path>> found = new HashMap<>(sources.clusters().quarantined());
        sources.hosts().forEach((name, host) -> found.put(name, Quarantine.list(host.directory(), FilePaths.followLinks(host.path()).getFileName() + ".")));
        quarantined = found;
    }

    /** The directory that holds a database; null when it is only in memory. */
    Path directory(String database) {
        DatabaseHost host = sources.hosts().get(database);
        return host != null ? host.directory() : sources.clusters().directory(database);
    }

    private HealthFacts.Disk disk(String database) {
        Path directory = directory(database);
        return directory == null ? HealthFacts.Disk.HEALTHY
                : new HealthFacts.Disk(DiskWatch.stall(directory), DiskWatch.wasStalled(directory), DiskWatch.isSlow(directory),
                        quarantined.getOrDefault(database, List.of()));
    }

    /** How this server fares with each database that clients can know, by name. */
    SortedMap<String, HealthJudgement> judgements() {
        Map<String, DatabaseStatus> copies = sources.copies().get().stream().collect(Collectors.toMap(DatabaseStatus::database, status -> status));
        List<HealthFacts.DeafRemote> deaf = new ArrayList<>(sources.remotes().deaf());
        boolean isReachable = deaf.isEmpty() || deaf.size() < sources.remotes().count() || deaf.stream().anyMatch(HealthFacts.DeafRemote::keepsClients);
        deaf.addAll(deafHttp);
        SortedMap<String, HealthJudgement> all = new TreeMap<>();
        for (ServedDatabase database : sources.databases().all()) {
            HealthFacts.Part part = database.isReserved() ? null : part(database, copies.get(database.name()));
            if (part != null) {
                MemoryBudget budget = sources.budget();
                HealthFacts facts = new HealthFacts(database.name(), part, disk(database.name()), deaf, isReachable, sources.audits().facts(database.name()),
                        new HealthFacts.Memory(budget.bytes(Use.DATA), budget.dataLimitBytes(), budget.isUnderPressure(),
                                sources.audits().othersLimits(database.name())), sources.readiness().findings(database.name()));
                HealthJudgement judgement = HealthJudgement.of(facts);
                all.put(database.name(), dated(database.name(), (sources.drain().isOn() ? judgement.drained() : judgement)
                        .withBackup(sources.audits().backupStatus(database.name()))));
            }
        }
        return all;
    }

    /** Whether this server commits the database's transactions, or receives them as they are committed. */
    boolean isCurrent(String name) {
        DatabaseStatus copy = sources.copies().get().stream().filter(status -> status.database().equals(name)).findFirst().orElse(null);
        return sources.databases().all().stream().filter(database -> database.name().equals(name)).map(ServedDatabase::model)
                .anyMatch(model -> switch (model.service()) {
                    case null -> model.isAvailable() && model.isConnected();
                    case ClientService.Active _, ClientService.Draining _ -> true;
                    case ClientService.Refusing refusing -> !refusing.mayBeDeposed();
                    case ClientService.Backup _ -> copy != null && copy.roleStatus().isFollowing();
                });
    }

    /** Null when the database is about to come or go. */
    private HealthFacts.Part part(ServedDatabase database, DatabaseStatus status) {
        String name = database.name();
        ServiceModel model = database.model();
        DatabaseHost host = sources.hosts().get(name);
        HealthFacts.Recorder recorder = sources.recorder().apply(name);
        if (recorder != null) {
            return recorder;
        } else if (host != null && status != null) {
            PairSettings pair = sources.pair().apply(name);
            String partner = pair.source() == null || pair.followsGroup() ? null : pair.source().target();
            return new HealthFacts.Copy(status, sources.self().get(), sources.failover().mode(), sources.failover().voters(), sources.voter().get(), partner,
                    sources.obstacle().apply(name), host.storage());
        } else if (sources.clusters().has(name)) {
            ClusterState state = sources.clusters().state(name);
            return new HealthFacts.Member(state.overview(), state.condition(), model.isAvailable(), model.trouble(), state.remotes(), state.obstacle(),
                    sources.clusters().gone(name), state.voters());
        }
        String source = sources.relays().source(name);
        return source == null ? null : new HealthFacts.Relay(source, model.isAvailable(), model.isConnected(), sources.relays().refusal(name));
    }

    private HealthJudgement dated(String database, HealthJudgement judgement) {
        List<Finding> findings = new ArrayList<>();
        for (Finding finding : judgement.findings()) {
            findings.add(finding.since(sinceMs.computeIfAbsent(new Subject(database, finding.subject()), subject -> dateMs.getAsLong())));
        }
        return new HealthJudgement(judgement.isServing(), judgement.isFit(), judgement.backups(), findings, judgement.resilience(), judgement.archive(),
                judgement.backup());
    }

    @Override
    public void close() {
        looker.shutdownNow();
    }
}
