package dev.understudy.serve.transact;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ClientService;
import dev.understudy.store.record.StoredRecords;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * How a database is served: what becomes of a transaction, and what {@code _Server} says of it (ovsdb(7), "Service Models"). A session
 * talks to this and does not ask which one it is. Any thread may call.
 */
public interface ServiceModel {
    /** What executes its transactions. */
    Execution execution();

    /** The word for it in the "model" column of {@code _Server}. */
    String word();

    /** Whether the schema and the contents are known; until then clients are refused. */
    default boolean isAvailable() {
        return true;
    }

    /** Whether there is a copy from which the server can take its own settings, though clients may not use it yet. */
    default boolean hasContents() {
        return isAvailable();
    }

    /** Whether the database is connected to its storage, or to what it is a copy of. */
    default boolean isConnected() {
        return true;
    }

    /** Whether network clients that could use another server are disconnected, although the database {@linkplain #isConnected is connected}. */
    default boolean sendsClientsAway() {
        return false;
    }

    /** False while this server, or another one of the database's cluster, is away or coming back. */
    default boolean isSteady() {
        return true;
    }

    /** Whether writes are decided here. */
    boolean isLeader();

    /** Whether {@code _Server} has called this server the leader among several at some time since then, by {@link System#nanoTime}. */
    default boolean wasShownAsLeaderSince(long ns) {
        return false;
    }

    DatabaseSchema schema();

    /** The id of the cluster that the database belongs to: zero when that is not known yet, null when there is none. */
    default UuidAtom clusterId() {
        return null;
    }

    /** The id of this server in that cluster, or null. */
    default UuidAtom serverId() {
        return null;
    }

    /** How far this server has come in the history of its cluster or pair. It must cover a transaction before clients can see that. */
    default OptionalLong index() {
        return OptionalLong.empty();
    }

    /** For {@code _Server}: brings its indexes up to date before returning, without waking its other clients. */
    default void refreshIndex() {}

    /** How many entries of a cluster's log are committed, as far as known here, and not shown yet; -1 when there is none. */
    default long lagEntries() {
        return -1;
    }

    /** What clients may do, where that depends on which of several servers is active; else null. */
    default ClientService service() {
        return null;
    }

    /** False for a backup or replica that does not forward writes. */
    default boolean takesWrites() {
        return true;
    }

    /** Whether this server forwards writes, or may be about to. A client's reads then wait for its earlier writes. */
    default boolean mayForward() {
        return false;
    }

    /** Null unless this is a relay. */
    default LockSource lockSource() {
        return null;
    }

    /** Whether transactions that clients have seen at another server may arrive here in a moment. */
    default boolean isCatchingUp() {
        return false;
    }

    /** Numbers of things held in memory, by the names that the control command "memory/show" prints. Waits for the writer, so not for I/O loops. */
    default Map<String, Long> memory() {
        return execution().memory();
    }

    /**
     * Executes a transaction and answers it.
     *
     * @param loop the I/O loop that calls, or null
     */
    default void transact(PendingTransaction transaction, Executor loop) {
        execution().transact(transaction, loop);
    }

    /** A change of the server's own. */
    interface Edit {
        /** Makes the change; on the database's writer. */
        void apply(Database database, Transaction transaction);

        /** Makes the change as a transaction of its own; or nothing of it when an exception is thrown. */
        default Changes commit(Database database) {
            Transaction transaction = new Transaction(database);
            try {
                apply(database, transaction);
            } catch (RuntimeException | Error e) {
                transaction.abort();
                throw e;
            }
            return transaction.commit();
        }
    }

    /**
     * Makes a change of the server's own, unless that is for another server to make. When it cannot be made or written, nothing changes and the log
     * says so.
     */
    default void change(Edit edit, String comment) {
        execution().change(edit, comment);
    }

    /**
     * Brings the database under another schema, at once or not at all.
     *
     * @param expected what serves it now; when that is another already, nothing happens
     * @param installed is told, on the database's writer, what serves it from then on
     * @return done when that is committed; or fails with an {@link OvsdbException}, also when it may not last
     */
    default CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema schema, Consumer<ServedDatabase> installed) {
        return CompletableFuture.failedFuture(new OvsdbException(ErrorTag.NOT_ALLOWED,
                "conversion is not allowed for read-only database " + expected.name()));
    }

    /** The same for a client. A model that would repeat the conversion for another leader does not, once the client has left. */
    default CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema schema, BooleanSupplier hasLeft, Consumer<ServedDatabase> installed) {
        return convert(expected, schema, installed);
    }

    /**
     * Has what is stored take as little as it can, and returns when that is done.
     *
     * @throws OvsdbException when it failed
     */
    default void compact() {}

    /**
     * The records in the database's file up to what clients see. Null if it has no file, or that is being rewritten. Call on the writer, between batches.
     *
     * @param shown the id of the last persistent transaction that clients see
     */
    default StoredRecords stored(UuidAtom shown) {
        return null;
    }

    /** What is wrong with where the database is stored, in one line; or null. */
    default String trouble() {
        return null;
    }

    /** Runs something short on the database's writer, with nothing half done. */
    default void execute(Runnable action, Executor loop) {
        execution().execute(action, loop);
    }

    /** Withdraws a transaction that still waits. */
    default void cancel(PendingTransaction transaction, Executor loop) {
        execution().cancel(transaction, () -> { }, loop);
    }

    /** Calls, on the database's writer, with its contents and nothing happening meanwhile. */
    default void withSnapshot(Consumer<DatabaseSnapshot> reader, Executor loop) {
        execution().withSnapshot(reader, loop);
    }
}
