package dev.understudy.serve.transact;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import java.util.function.Consumer;

/** Where the committed transactions of a database go before anybody is told of them. */
public interface Journal {
    /**
     * A transaction in the journal.
     *
     * @param index counts what is kept: that of the last transaction up to this which is; 0 where nothing is
     * @param id the transaction's id
     * @param persistent whether the id outlives the server
     */
    record Entry(long index, UuidAtom id, boolean persistent, Provenance provenance) {}

    /**
     * That of a database that lives in memory only: gives out ids and keeps nothing.
     *
     * @param uuids where the ids come from
     */
    record InMemory(UuidSource uuids) implements Journal {
        @Override
        public Entry append(Changes changes, String comment, String client) {
            return new Entry(0, UuidAtom.of(uuids.nextHigh(), uuids.nextLow()), changes.isPersistent(), Provenance.NONE);
        }

        @Override
        public void flush() {}

        @Override
        public void whenDurable(Consumer<OvsdbException> callback) {
            callback.accept(null);
        }
    }

    /**
     * Adds a transaction to what the next {@link #flush} writes.
     *
     * @param client as in {@link Provenance}
     */
    Entry append(Changes changes, String comment, String client);

    /** Whether records name their clients. Otherwise {@link #append} is given none. */
    default boolean namesClients() {
        return false;
    }

    /**
     * Hands everything appended since the last flush to the operating system, in one piece.
     *
     * @throws OvsdbException "I/O error" when that fails; nothing appended since the last flush is then in the journal
     */
    void flush();

    /** Whether everything flushed up to an index is known to be on stable storage already. */
    default boolean isDurable(long index) {
        return false;
    }

    /** Calls back, on any thread, once everything flushed so far is on stable storage; with an error when that cannot be promised, else null. */
    void whenDurable(Consumer<OvsdbException> callback);
}
