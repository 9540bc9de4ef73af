package dev.understudy.cluster;

import dev.understudy.engine.Database;
import dev.understudy.raft.MemberStatus;
import dev.understudy.schema.DatabaseSchema;
import dev.understudy.transact.CommitListener;
import dev.understudy.transact.Execution;
import dev.understudy.transact.Journal;
import dev.understudy.transact.PendingTransaction;
import dev.understudy.transact.ServedDatabase;
import dev.understudy.transact.ServiceModel;
import dev.understudy.value.UuidAtom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A database that several servers have in common (ovsdb(7), "Clustered"; docs/raft.md). The leader of the cluster executes what may change something; the
 * others bring it there. Reads and monitors are served by each from its own copy.
 */
final class ClusteredModel implements ServiceModel {
    private final DatabaseSchema schema;
    private final ClusterHost host;
    private final Execution execution;

    ClusteredModel(Database database, ClusterHost host, Journal journal, CommitListener listener, Execution.Means means) {
        this.schema = database.schema();
        this.host = host;
        this.execution = new Execution(database, journal, listener, false, false, means, host.outgoing());
    }

    @Override
    public Execution execution() {
        return execution;
    }

    @Override
    public String word() {
        return "clustered";
    }

    @Override
    public boolean isAvailable() {
        return host.availability().isAvailable();
    }

    @Override
    public boolean isConnected() {
        return host.availability().isConnected();
    }

    @Override
    public boolean isSteady() {
        return isAvailable() && host.contacts().isSteady();
    }

    @Override
    public boolean isLeader() {
        return host.leads();
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }

    @Override
    public UuidAtom clusterId() {
        return host.clusterId() == null ? UuidAtom.ZERO : host.clusterId();
    }

    @Override
    public UuidAtom serverId() {
        return host.serverId();
    }

    @Override
    public long index() {
        return host.availability().index();
    }

    @Override
    public long lagEntries() {
        return host.availability().lagEntries();
    }

    @Override
    public Map<String, Long> memory() {
        Map<String, Long> counts = new HashMap<>(execution.memory());
        MemberStatus member = Clusters.status(host);
        if (member != null) {
            counts.put("raft-log", member.last() + 1 - member.first());
        }
        return counts;
    }

    /** Does nothing: what this server has to say of itself is not for the others. */
    @Override
    public void change(Edit edit, String comment) {}

    @Override
    public CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema next, Consumer<ServedDatabase> installed) {
        return host.conversion().convert(expected, next).thenAccept(installed);
    }

    @Override
    public void compact() {
        host.compact();
    }

    @Override
    public String trouble() {
        return host.availability().failure();
    }

    @Override
    public void cancel(PendingTransaction transaction, Executor loop) {
        execution.cancel(transaction, () -> {
            if (host.outgoing().withdraw(transaction)) {
                transaction.client().canceled(transaction);
            }
        }, loop);
    }
}
