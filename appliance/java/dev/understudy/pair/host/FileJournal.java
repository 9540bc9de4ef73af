package dev.understudy.pair.host;

import dev.understudy.base.vlog.Durations;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Journal;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.Syncer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** The journal of a database that is kept in a file. Ids of transactions that the file does not hold, as they are ephemeral, are random. */
final class FileJournal implements Journal {
    private final DatabaseFile file;
    private final Syncer syncer;
    private final UuidSource uuids;
    private final LongSupplier dateMs;
    private final Durations writes;
    private final boolean namesClients;
    private final LongSupplier replicated;
    /** Whether something was appended since the last write. */
    private boolean isWaiting;

    /**
     * @param dateMs the time that records tell, in ms since 1970
     * @param writes where it is counted how long writing takes
     * @param replicated the index up to which replication has synced the file; -1 outside a pair
     */
    FileJournal(DatabaseFile file, Syncer syncer, UuidSource uuids, LongSupplier dateMs, Durations writes, boolean namesClients, LongSupplier replicated) {
        this.replicated = replicated;
        this.file = file;
        this.syncer = syncer;
        this.uuids = uuids;
        this.dateMs = dateMs;
        this.writes = writes;
        this.namesClients = namesClients;
    }

    @Override
    public Entry append(Changes changes, String comment, String client) {
        return append(changes, dateMs -> new Provenance(dateMs, client, comment));
    }

    /** @param dated makes the provenance from the date */
    Entry append(Changes changes, LongFunction<Provenance> dated) {
        if (!changes.isPersistent()) {
            return new Entry(file.position().index(), UuidAtom.of(uuids.nextHigh(), uuids.nextLow()), false, Provenance.NONE);
        }
        isWaiting = true;
        Provenance provenance = dated.apply(dateMs.getAsLong());
        Position position = file.append(changes, provenance);
        return new Entry(position.index(), position.id(), true, provenance);
    }

    @Override
    public boolean namesClients() {
        return namesClients;
    }

    @Override
    public void flush() {
        if (!isWaiting) {
            return;
        }
        isWaiting = false;
        long startNs = System.nanoTime();
        try {
            file.flush();
            writes.add(System.nanoTime() - startNs);
        } catch (RuntimeException | Error e) {
            file.rewind();
            throw e;
        }
    }

    @Override
    public boolean isDurable(long index) {
        return Math.min(index, file.position().index()) <= replicated.getAsLong();
    }

    @Override
    public void whenDurable(Consumer<OvsdbException> callback) {
        syncer.sync(callback::accept);
    }
}
