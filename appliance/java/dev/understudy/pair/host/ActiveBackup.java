package dev.understudy.pair.host;

import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.transact.CommitListener;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.store.record.StoredRecords;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A database in a file, of which other servers may have copies, one of which is active at a time (docs/failover.md). Which one that is changes in place:
 * sessions and monitors stay. As long as nobody else has a copy, this is a standalone database.
 */
final class ActiveBackup implements ServiceModel {
    /** How long a server may need for what it has missed, after it has become a backup or found its source. */
    private static final long CATCH_UP_MS = 3_000;

    private final DatabaseSchema schema;
    private final Execution.Means means;
    private final Execution execution;
    private final DatabaseHost host;
    private volatile ClientService service = new ClientService.Active(Epoch.NONE);
    private volatile long serviceSinceMs;
    /** When {@code _Server} was told that this server does not lead; null as long as it may say something else. */
    private volatile Long ledUntilNs;

    /** @param alwaysDurable whether every transaction is answered only when it is on stable storage */
    ActiveBackup(Database database, DatabaseHost host, Journal journal, CommitListener listener, boolean alwaysDurable, Execution.Means means) {
        this.host = host;
        this.means = means;
        this.schema = database.schema();
        this.execution = new Execution(database, journal, listener, false, alwaysDurable, means, null);
        execution.setBackpressure(host.snapshots()::delaysWrites);
    }

    @Override
    public Execution execution() {
        return execution;
    }

    @Override
    public String word() {
        return (copy().isShownAsClustered() ? PairModel.CLUSTERED : PairModel.STANDALONE).word();
    }

    @Override
    public boolean isAvailable() {
        return execution.hasContents();
    }

    @Override
    public UuidAtom serverId() {
        return copy().serverId();
    }

    @Override
    public boolean isLeader() {
        return !copy().isShownAsClustered() || leads(service);
    }

    /**
     * As a member of a cluster without a majority: clients that only read are to try another server too. With manual failover a stale backup may be the
     * only copy left, and tools refuse a server that is not connected, so it {@linkplain #sendsClientsAway sends clients away} instead.
     */
    @Override
    public boolean isConnected() {
        ClientService now = service;
        return isAvailable() && (!copy().isShownAsClustered() || !(mayBeDeposed(now) || isStale(now) && !host.failsOverManually()));
    }

    @Override
    public boolean sendsClientsAway() {
        return copy().isShownAsClustered() && isStale(service) && host.failsOverManually();
    }

    private static boolean isStale(ClientService service) {
        return service instanceof ClientService.Backup backup && backup.isStale();
    }

    @Override
    public OptionalLong index() {
        return host.index().value();
    }

    private static boolean leads(ClientService service) {
        return !(service instanceof ClientService.Backup) && !mayBeDeposed(service);
    }

    private static boolean mayBeDeposed(ClientService service) {
        return service instanceof ClientService.Refusing refusing && refusing.mayBeDeposed();
    }

    @Override
    public boolean wasShownAsLeaderSince(long ns) {
        Long until = ledUntilNs;
        return copy().isShownAsClustered() && (until == null || until - ns > 0);
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }

    /** What those ask who keep it equal to the copies of other servers. */
    ServedCopy copy() {
        return host.copy();
    }

    @Override
    public ClientService service() {
        return service;
    }

    @Override
    public boolean mayForward() {
        return !(service instanceof ClientService.Active) && host.forwarding().isPresent();
    }

    @Override
    public boolean takesWrites() {
        return !(service instanceof ClientService.Backup) || host.forwarding().filter(PairForwarding::takesWrites).isPresent();
    }

    @Override
    public void cancel(PendingTransaction transaction, Executor loop) {
        execution.cancel(transaction, () -> {
            if (host.forwarding().filter(forwarding -> forwarding.forwarder().withdraw(transaction)).isPresent()) {
                transaction.client().canceled(transaction);
            }
        }, loop);
    }

    @Override
    public boolean isCatchingUp() {
        return switch (service) {
            case ClientService.Draining _ -> true;
            case ClientService.Backup _ -> means.nowMs() - serviceSinceMs < CATCH_UP_MS || takesWrites() && host.hasUnapplied();
            case ClientService.Active _, ClientService.Refusing _ -> false;
        };
    }

    @Override
    public CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema next, Consumer<ServedDatabase> installed) {
        return host.convert(expected, next, converted -> {
            installed.accept(converted);
            return host.settled();
        });
    }

    @Override
    public void compact() {
        host.compact();
    }

    @Override
    public StoredRecords stored(UuidAtom shown) {
        return host.model() == this ? host.stored() : null;
    }

    @Override
    public String trouble() {
        return host.storage().trouble();
    }

    /** Serves clients so, from the transactions on that come after this. */
    void serve(ClientService next) {
        change(next, execution::serve);
    }

    /** The same at once, on the writer. */
    void serveNow(ClientService next) {
        change(next, execution.transactor()::serve);
    }

    private void change(ClientService next, Consumer<ClientService> admission) {
        host.index().serve(next);
        if (!next.equals(service)) {
            serviceSinceMs = isStale(next) ? serviceSinceMs : means.nowMs();
            service = next;
        }
        admission.accept(next);
        host.tellOfService();
        if (leads(next)) {
            ledUntilNs = null;
        } else if (ledUntilNs == null) {
            ledUntilNs = System.nanoTime();
        }
    }
}
