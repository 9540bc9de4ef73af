package dev.understudy.cluster.host;

import dev.understudy.cluster.file.MemberRecords;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.forward.OutgoingTransactions;
import dev.understudy.serve.transact.CommitListener;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.store.record.StoredRecords;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A database that several servers have in common (ovsdb(7), "Clustered"; docs/raft.md). The leader of the cluster executes what may change something; the
 * others bring it there. Reads and monitors are served by each from its own copy.
 */
final class ClusteredModel implements ServiceModel {
    /** What outlasts a conversion, and answers for the database. */
    record Parts(ClusterIdentity self, MemberSupervisor supervisor, ClusterMembership membership, ClusterAvailability availability, ClusterContacts contacts,
            OutgoingTransactions outgoing, ClusterConversion conversion, ClusterCompaction compaction) {}

    private final DatabaseSchema schema;
    private final Parts parts;
    private final Execution execution;

    ClusteredModel(Database database, Parts parts, Journal journal, CommitListener listener, Execution.Means means) {
        this.schema = database.schema();
        this.parts = parts;
        this.execution = new Execution(database, journal, listener, false, false, means, parts.outgoing());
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
        return parts.availability().isAvailable();
    }

    /** Before the first snapshot, the schema is a placeholder without tables. */
    @Override
    public boolean hasContents() {
        return isAvailable() || !schema.tables().isEmpty();
    }

    @Override
    public boolean isConnected() {
        return parts.availability().isConnected();
    }

    @Override
    public boolean isSteady() {
        return isAvailable() && parts.contacts().isSteady();
    }

    @Override
    public boolean isCatchingUp() {
        Member member = parts.supervisor().member();
        return !isLeader() && member != null && member.hasUndelivered();
    }

    /** Without a leader, reads do not wait for the writes before them. */
    @Override
    public boolean mayForward() {
        return !isLeader() && isConnected();
    }

    @Override
    public boolean isLeader() {
        return parts.availability().leads();
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }

    @Override
    public UuidAtom clusterId() {
        return parts.membership().clusterId() == null ? UuidAtom.ZERO : parts.membership().clusterId();
    }

    @Override
    public UuidAtom serverId() {
        return parts.self().file().header().serverId();
    }

    @Override
    public OptionalLong index() {
        long index = parts.availability().index();
        return index == 0 ? OptionalLong.empty() : OptionalLong.of(index);
    }

    @Override
    public long lagEntries() {
        return parts.availability().lagEntries();
    }

    @Override
    public Map<String, Long> memory() {
        Map<String, Long> counts = new HashMap<>(execution.memory());
        MemberStatus member = parts.contacts().status();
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
        return convert(expected, next, () -> false, installed);
    }

    @Override
    public CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema next, BooleanSupplier hasLeft, Consumer<ServedDatabase> installed) {
        return parts.conversion().convert(expected, next, hasLeft, installed);
    }

    @Override
    public void compact() {
        try {
            parts.compaction().compactAll().join();
        } catch (CompletionException e) {
            throw OvsdbException.io(schema.name() + ": compaction failed", String.valueOf(e.getCause().getMessage()));
        }
    }

    @Override
    public StoredRecords stored(UuidAtom shown) {
        return new MemberRecords(parts.self().file(), shown);
    }

    @Override
    public String trouble() {
        return parts.supervisor().failure();
    }

    @Override
    public void cancel(PendingTransaction transaction, Executor loop) {
        execution.cancel(transaction, () -> {
            if (parts.outgoing().withdraw(transaction)) {
                transaction.client().canceled(transaction);
            }
        }, loop);
    }
}
