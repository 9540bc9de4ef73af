package dev.understudy.server.assembly;

import dev.understudy.base.replay.Tape;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.MemoryOnlyModel;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Serves {@code _Server}. The server's changes are committed on the calling thread, so that a session can report a new index before the data that it covers.
 * Clients' transactions run on a copy, where they cannot hold up such a change. Thread-safe.
 */
final class ServerModel implements ServiceModel {
    private final ServedDatabase served;
    private final Runnable refreshIndexes;
    private final Database contents;
    private final Journal journal;
    private final MemoryOnlyModel copy;
    private boolean isCopyStale;
    /** The inserts that have filled the copy. Used on its writer. */
    private Changes copied = Changes.NONE;

    /** @param refreshIndexes commits the indexes that have changed */
    ServerModel(DatabaseSchema schema, ServedDatabase served, Runnable refreshIndexes, Tape tape, Execution.Means means) {
        this.served = served;
        this.refreshIndexes = refreshIndexes;
        this.contents = new Database(schema, new RandomUuids(tape));
        this.journal = new Journal.InMemory(new RandomUuids(tape));
        this.copy = new MemoryOnlyModel(new Database(schema, new RandomUuids(tape)), journal, served, true, false, means);
    }

    /** Commits a change without waking the clients. They get it with their next update, or at the next {@link #change}. */
    synchronized void commit(Edit edit) {
        Changes changes = edit.commit(contents);
        if (!changes.isEmpty()) {
            served.committed(journal.append(changes, "", ""), changes);
            isCopyStale = true;
        }
    }

    @Override
    public void change(Edit edit, String comment) {
        commit(edit);
        updateCopy();
        served.batchEnded();
    }

    private synchronized void updateCopy() {
        if (!isCopyStale) {
            return;
        }
        isCopyStale = false;
        List<RowChange> rows = new ArrayList<>();
        contents.forEachRow(schema().tables().getFirst(), row -> rows.add(new RowChange(null, row)));
        Changes inserts = new Changes(List.of(new TableChanges(schema().tables().getFirst(), rows)));
        execution().executeInOrder(() -> {
            Database database = execution().transactor().database();
            database.revert(copied);
            database.redo(inserts);
            copied = inserts;
            execution().replace(database); // Retries the transactions that wait.
        });
    }

    @Override
    public void refreshIndex() {
        refreshIndexes.run();
    }

    @Override
    public void transact(PendingTransaction transaction, Executor loop) {
        refreshIndex();
        updateCopy();
        copy.transact(transaction, loop);
    }

    @Override
    public void withSnapshot(Consumer<DatabaseSnapshot> reader, Executor loop) {
        refreshIndex();
        execute(() -> read(reader), loop);
    }

    private synchronized void read(Consumer<DatabaseSnapshot> reader) {
        reader.accept(contents.snapshot());
    }

    @Override
    public Execution execution() {
        return copy.execution();
    }

    @Override
    public String word() {
        return copy.word();
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public DatabaseSchema schema() {
        return copy.schema();
    }
}
