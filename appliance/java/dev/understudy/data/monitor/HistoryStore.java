package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.value.UuidAtom;
import java.util.List;

/** Keeps the transactions of the last minutes outside the heap, in a form that undoes them. It is a cache: it may lose any of them. Calls may block. */
public interface HistoryStore {
    /** A transaction, with the id before it and its own. */
    record Step(UuidAtom parent, UuidAtom id, Changes changes) {}

    /** Whether two ids stand for the same persistent contents. A relay's ids may carry the tags of its source. */
    static boolean isSame(UuidAtom id, UuidAtom other) {
        return id.high() == other.high() && EphemeralTag.invariant(id).equals(EphemeralTag.invariant(other));
    }

    /** Whether it holds anything. */
    boolean isInUse();

    /** Adds transactions, oldest first. One caller at a time. */
    void append(List<Step> steps);

    /** Drops all transactions. Not while {@link #append} runs. */
    void delete();

    /** The high words of the ids before a transaction, newest first, as far as it has them without a gap. */
    long[] ancestors(UuidAtom id, long maxCount);

    /**
     * Rebuilds the transactions up to one, newest first. Ephemeral columns and row versions are not restored. It returns fewer than were asked for when it
     * lacks some, or when they would take more than {@code limitBytes}.
     *
     * @param since the transactions from there to {@code present}, oldest first
     */
    List<Step> read(UuidAtom id, int count, long limitBytes, List<Changes> since, DatabaseSnapshot present);
}
