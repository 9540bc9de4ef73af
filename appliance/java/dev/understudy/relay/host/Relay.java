package dev.understudy.relay.host;

import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.transact.CommitListener;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.LockSource;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A copy of a database that another server has (ovsdb(7), "Relay"). Reads and monitors are served from the copy. A transaction that may change
 * something is only {@linkplain dev.understudy.data.engine.TransactRequest#screen screened} here, because the copy may lag; the source decides it.
 */
final class Relay implements ServiceModel {
    private final DatabaseSchema schema;
    private final boolean available;
    private final BooleanSupplier connected;
    private final ForwardedTransactions forwarding;
    private final LockSource locks;
    private final Execution execution;

    /**
     * @param available whether this holds what the source has, rather than the place of it until that is known
     * @param connected whether the source was followed lately
     */
    Relay(Database database, boolean available, BooleanSupplier connected, ForwardedTransactions forwarding, LockSource locks, CommitListener listener,
            Execution.Means means) {
        this.schema = database.schema();
        this.available = available;
        this.connected = connected;
        this.forwarding = forwarding;
        this.locks = locks;
        this.execution = new Execution(database, new Journal.InMemory(new RandomUuids()), listener, false, false, means, forwarding::forward);
    }

    @Override
    public Execution execution() {
        return execution;
    }

    @Override
    public String word() {
        return "relay";
    }

    @Override
    public boolean isAvailable() {
        return available;
    }

    @Override
    public boolean isConnected() {
        return connected.getAsBoolean();
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    /** While the source is unreachable, reads do not wait for the writes before them. */
    @Override
    public boolean mayForward() {
        return forwarding.hasSource();
    }

    @Override
    public LockSource lockSource() {
        return locks;
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }

    /** Does nothing: a copy holds what its source holds, so this server writes nothing of its own into it. */
    @Override
    public void change(Edit edit, String comment) {}

    @Override
    public CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema next, Consumer<ServedDatabase> installed) {
        return CompletableFuture.failedFuture(new OvsdbException(ErrorTag.NOT_ALLOWED, "database " + expected.name()
                + " cannot be converted on a relay; run \"ovsdb-client convert\" against the relay's source to convert it to version " + next.version()));
    }

    @Override
    public void cancel(PendingTransaction transaction, Executor loop) {
        execution.cancel(transaction, () -> {
            if (forwarding.withdraw(transaction)) {
                transaction.client().canceled(transaction);
            }
        }, loop);
    }
}
