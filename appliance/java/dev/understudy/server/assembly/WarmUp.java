package dev.understudy.server.assembly;

import dev.understudy.base.vlog.WarmUpThreads;
import dev.understudy.cluster.raft.ElectionWarmUp;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile what a server will need when it takes over. A backup has had no client, and then gets all of them at once. So it serves clients of its
 * own while it waits, on a {@link WarmUpServer}. A member of a cluster has an {@link ElectionWarmUp} first. Any thread may call.
 */
final class WarmUp implements AutoCloseable {
    /** How many clients make a server warm. docs/decisions/warm-up.md has the figures. */
    static final int WARM_CLIENTS = 1_000;
    /** How many of them are served without a rest. */
    private static final int TURN_CLIENTS = 50;
    /** How many times as long as a turn the rest after it is. */
    private static final int REST_FACTOR = 9;
    /** The rest before the first turn, and instead of a turn for which it is not the time. */
    static final long LONG_REST_MS = 30_000;
    /** The rest before elections are warmed up: a start is over by then. */
    private static final long ELECTIONS_REST_MS = 10_000;
    /** A server that commits more than this has no time to spare. A site of 5,000 hypervisors, which needs the warm-up most, commits about 800. */
    private static final long BUSY_COMMITS_PER_SECOND = 1_500;
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final Databases databases;
    private final Supplier<TlsContext> tls;
    private final int warmClients;
    private final long longRestMs;
    private final Thread background = Thread.ofPlatform().daemon().name("warm-up").unstarted(this::runWhileWaiting);
    private final ElectionWarmUp sampleCluster = new ElectionWarmUp();
    private final FutureTask<Void> elections = new FutureTask<>(sampleCluster);
    private volatile int servedClients;

    /** @param tls what the server uses at the moment, or null */
    WarmUp(Databases databases, Supplier<TlsContext> tls, int warmClients, long longRestMs) {
        this.databases = databases;
        this.tls = tls;
        this.warmClients = warmClients;
        this.longRestMs = longRestMs;
    }

    /** Goes on in the background from now on, whenever this server waits to take over and has little to do. */
    void start() {
        background.start();
    }

    private void runWhileWaiting() {
        try {
            Thread.sleep(Math.min(ELECTIONS_REST_MS, longRestMs));
            databases.awaitSteady();
            warmUpElections();
            for (long restMs = longRestMs; servedClients < warmClients; ) {
                long commits = databases.commitCount();
                Thread.sleep(restMs);
                boolean isBusy = (databases.commitCount() - commits) * TimeUnit.SECONDS.toMillis(1) > BUSY_COMMITS_PER_SECOND * restMs;
                restMs = isBusy || !isWaiting() ? longRestMs : REST_FACTOR * turn(this::isWaiting);
            }
        } catch (AdministrationException e) {
            LOG.warn("{}", e.getMessage());
        } catch (InterruptedException e) {
            LOG.debug("not warming up any more");
        }
    }

    /** Whether other servers lead all databases, and this one may be next. */
    boolean isWaiting() {
        List<ServiceModel> models = databases.all().stream().filter(database -> !database.isReserved()).map(ServedDatabase::model).toList();
        return !models.isEmpty()
                && models.stream().allMatch(model -> model.service() instanceof ClientService.Backup || model.clusterId() != null && !model.isLeader());
    }

    /** As {@link Administration#warmUp}. */
    void finish() {
        try {
            warmUpElections();
            while (servedClients < warmClients) {
                turn(() -> true);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdministrationException("cannot warm up: interrupted", e);
        }
    }

    /** Does it once. It need not work: a machine may have no directory for temporary files. */
    private void warmUpElections() throws InterruptedException {
        if (databases.all().stream().anyMatch(database -> database.model().clusterId() != null)) {
            WarmUpThreads.start(elections);
            try {
                elections.get();
                LOG.debug("warmed up for elections");
            } catch (ExecutionException e) {
                LOG.info("cannot warm up for elections: {}", e.getCause().toString());
            }
        }
    }

    /** Serves some clients; returns how long that took, in ms. */
    private synchronized long turn(BooleanSupplier goesOn) throws InterruptedException {
        long startNs = System.nanoTime();
        int most = Math.min(TURN_CLIENTS, warmClients - servedClients);
        FutureTask<Integer> turn = new FutureTask<>(() -> WarmUpServer.serve(tls.get(), most, goesOn));
        WarmUpThreads.start(turn);
        try {
            servedClients += turn.get();
        } catch (ExecutionException e) {
            throw new AdministrationException("cannot warm up: " + e.getCause(), e);
        }
        if (most > 0 && servedClients == warmClients) {
            LOG.info("warmed up for taking over");
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    @Override
    public void close() {
        background.interrupt();
        sampleCluster.end();
    }
}
