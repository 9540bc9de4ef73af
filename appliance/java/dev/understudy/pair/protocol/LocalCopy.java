package dev.understudy.pair.protocol;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.Spool;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A server's own copy of a database, on which the effects of its {@link Participant} are carried out: the log, what is in memory, and what clients may do.
 * The methods are called one at a time, in the order of the effects, by any thread, and return without waiting for the disk, but for {@link #save}.
 * What becomes of the others is told later, as the event that {@link Effect} names.
 */
public interface LocalCopy {
    /** A full copy that has arrived, and is not in memory yet. */
    interface Contents {
        /**
         * Builds the database, once, and frees what has arrived. Takes a time that grows with it.
         *
         * @throws dev.understudy.data.schema.OvsdbException when the copy cannot be used
         */
        Database load(Predecessor predecessor);

        /** Frees what has arrived, if it is not going to be loaded. May wait for the disk. */
        default void close() {}
    }

    /** The log as far as it was written at the last {@link #advanceLog}. */
    RecordLog log();

    /** Lets {@link #log} show what was written meanwhile; called before each step. */
    void advanceLog();

    /** As {@link Effect.Append}. */
    void append(List<? extends LogEntry> entries);

    /** As {@link Effect.AppendFork}. */
    void appendFork(Epoch epoch, Position parent, String reason);

    /** As {@link Effect.Cut}. */
    void cut(Position end, boolean losesWrites);

    /** As {@link Effect.Install}. */
    void install(Position at, Contents contents, boolean losesWrites);

    /** Calls, on any thread, with the database as it was at the last release, and its position: what a copy of it is made of. */
    void withReleased(BiConsumer<Position, HistorySnapshot> reader);

    /** As {@link dev.understudy.serve.transact.HeldSnapshots#hold}, for a snapshot of {@link #withReleased}. Thread-safe. */
    default Runnable hold(DatabaseSnapshot snapshot, Runnable hurry) {
        return () -> { };
    }

    /** Room for a full copy that comes or goes. Thread-safe. */
    Spool newSpool();

    /** As {@link Effect.Release}. */
    void release(long index);

    /** As {@link Effect.Serve}. */
    void serve(ClientService service);

    /** Calls, on any thread, when everything is done in memory and in the file that was asked before. */
    void settle(Runnable then);

    /** Whether it is time to go on after an I/O error; true once. Any thread. */
    boolean hasRecovered();

    /** Describes the stall of the copy's disk; null when there is none. Thread-safe. */
    String stall();

    /**
     * Another server has named an epoch. While the disk is stalled the participant cannot act on it, because it must save it first. So if the epoch is later
     * than the one that clients are served in, the copy turns them away at once. Thread-safe.
     */
    void heardOf(Epoch epoch);

    /** As {@link Effect.SaveFacts}: returns when the facts are on disk, or fails. */
    void save(PersistentFacts facts);

    /** Says why replication waits for facts that cannot be saved; null when it goes on. */
    default void setSaveFailure(String reason) {
    }
}
