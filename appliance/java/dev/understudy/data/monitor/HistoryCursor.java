package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.List;

/**
 * A reader's place in a {@link History}. It keeps the commits after that place in memory, even if the history has forgotten them. The reader gets them as
 * steps, which do not lead to later commits, so a reader that hangs holds on to no more than it has taken. Thread-safe.
 */
public final class HistoryCursor {
    private final History history;
    private Commit place;

    /**
     * A transaction that changed more than ephemeral columns.
     *
     * @param parent the id before it
     * @param provenance null if it stands for transactions that this server has missed
     */
    public record Step(UuidAtom parent, UuidAtom id, Provenance provenance, Changes changes, long sequence) {}

    /**
     * The transactions up to a commit.
     *
     * @param start the id before them
     * @param sequence that of the commit
     */
    public record Steps(UuidAtom start, List<Step> list, long sequence) {
        /** The id after them. */
        public UuidAtom end() {
            return list.isEmpty() ? start : list.getLast().id();
        }

        public Steps first(int count) {
            return count == list.size() ? this : new Steps(start, list.subList(0, count), list.get(count).sequence() - 1);
        }
    }

    /** Starts before the oldest transaction that the history has. */
    public HistoryCursor(History history) {
        this(history, history.oldest());
    }

    public HistoryCursor(History history, Commit place) {
        this.history = history;
        this.place = place;
    }

    /** The transactions after the cursor, which stays where it is. */
    public Steps peek(Commit upTo) {
        Commit first = place();
        List<Step> steps = new ArrayList<>();
        for (Commit at = first; at.sequence() < upTo.sequence(); at = at.next()) {
            Commit next = at.next();
            if (next.isPersistent()) {
                steps.add(new Step(at.lastPersistentId(), next.id(), next.provenance(), next.changes(), next.sequence()));
            }
        }
        return new Steps(first.lastPersistentId(), steps, upTo.sequence());
    }

    private synchronized Commit place() {
        return place;
    }

    /** Moves behind transactions that the reader has dealt with. */
    public synchronized void pass(Steps steps) {
        while (place.sequence() < steps.sequence()) {
            place = place.next();
        }
    }

    /** The memory of the commits that the history has forgotten, and that this still holds. */
    public long pinnedBytes() {
        return history.forgottenBytes(place());
    }

    /** Gives up the commits after the cursor. The reader notices that its next steps do not start where its last ones ended. */
    public synchronized void skipAll() {
        place = history.head();
    }
}
