package dev.understudy.pair.host;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Transactor;
import dev.understudy.store.storage.DatabaseFile;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Brings into a database in a file what its source decided: each change is one record, and one transaction to those who watch. Used on the writer, with
 * nothing half done and nothing held.
 *
 * @param served who is told
 */
record SourceIntake(DatabaseFile file, FileJournal journal, Transactor transactor, ServedDatabase served) {
    /** Makes, writes and shows a change; or nothing of it when an exception is thrown. */
    void commit(Function<Database, Changes> change, LongFunction<Provenance> provenance) {
        Database database = transactor.database();
        Changes changes = change.apply(database);
        if (changes.isEmpty()) {
            return;
        }
        Journal.Entry entry;
        try {
            entry = write(changes, provenance);
        } catch (RuntimeException | Error e) {
            database.revert(changes);
            throw e;
        }
        served.committed(entry, changes);
        served.batchEnded();
        transactor.replace(database, entry.index());
    }

    /**
     * Puts another database of the same schema in the place of the one that is served; or does nothing when an exception is thrown.
     *
     * @param changes in what they differ
     * @param digest what history must know of the changes
     * @param provenance goes into the file with them. Unless it is that of a net change, the archive gets a gap
     */
    void replace(Database next, Changes changes, ChangeDigest digest, LongFunction<Provenance> provenance) {
        if (changes.isEmpty()) {
            return;
        }
        Journal.Entry entry = write(changes, provenance);
        file.adopt(next);
        transactor.replace(next, entry.index());
        served.replaced(entry.id(), changes, digest, entry.persistent(), true, entry.provenance().isNetChange() ? entry.provenance() : null);
    }

    private Journal.Entry write(Changes changes, LongFunction<Provenance> provenance) {
        Journal.Entry entry = journal.append(changes, provenance);
        journal.flush();
        return entry;
    }
}
