package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Provenance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The last records of a file, as long as their number and size stay within limits; each follows the one before it. Used by the writer only. */
public final class RecentRecords {
    /**
     * A record.
     *
     * @param position the position after it
     * @param weightBytes an estimate of what remembering it costs
     */
    private record Entry(Position position, Changes changes, Provenance provenance, long weightBytes) {}

    private final int limitRecords;
    private final long limitBytes;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long weightBytes;
    /** The position before the first record that is remembered. */
    private Position start;
    /** Up to here nothing is taken back any more; what comes after is remembered in any case. */
    private long released = Long.MAX_VALUE;

    RecentRecords(int limitRecords, long limitBytes, Position start) {
        this.limitRecords = limitRecords;
        this.limitBytes = limitBytes;
        this.start = start;
    }

    /** Adds a record, which takes so many bytes of the file. */
    public void add(Position position, Changes changes, Provenance provenance, long lengthBytes) {
        long weight = lengthBytes + Footprint.retainedBy(changes);
        entries.addLast(new Entry(position, changes, provenance, weight));
        weightBytes += weight;
        forgetSurplus();
    }

    private void forgetSurplus() {
        while ((entries.size() > limitRecords || weightBytes > limitBytes) && entries.getFirst().position().index() <= released) {
            removeFirst();
        }
    }

    /** Records up to an index are not taken back any more, and may be forgotten. */
    public void release(long index) {
        released = index;
        forgetSurplus();
    }

    private void removeFirst() {
        Entry first = entries.removeFirst();
        weightBytes -= first.weightBytes();
        start = first.position();
    }

    /** Forgets the records after a position, the last of which were never written. */
    public void rewind(Position position) {
        while (!entries.isEmpty() && entries.getLast().position().index() > position.index()) {
            weightBytes -= entries.removeLast().weightBytes();
        }
        if (entries.isEmpty()) {
            start = position;
        }
    }

    /** Forgets everything; the next record follows a position. */
    public void reset(Position position) {
        entries.clear();
        weightBytes = 0;
        start = position;
    }

    /** Forgets the records up to an index. */
    public void forgetUpTo(long index) {
        while (!entries.isEmpty() && entries.getFirst().position().index() <= index) {
            removeFirst();
        }
    }

    /** The position before the first record that is remembered. */
    public Position start() {
        return start;
    }

    /** All that are remembered, oldest first. */
    public List<HistoryEntry> history() {
        List<HistoryEntry> history = new ArrayList<>(entries.size());
        entries.forEach(entry -> history.add(new HistoryEntry(entry.position(), entry.changes(), entry.provenance())));
        return history;
    }

    /** What the records after an index changed, newest first; null when they are not remembered. */
    public List<Changes> after(long index) {
        if (index < start.index()) {
            return null;
        }
        List<Changes> newestFirst = new ArrayList<>();
        for (Iterator<Entry> backward = entries.descendingIterator(); backward.hasNext(); ) {
            Entry entry = backward.next();
            if (entry.position().index() <= index) {
                break;
            }
            newestFirst.add(entry.changes());
        }
        return newestFirst;
    }

    /** The last records that together take no more than so many bytes of the file, but at least those that are not released. */
    public Tail newest(LogView log, long atMostBytes) {
        List<Changes> newestFirst = new ArrayList<>();
        long end = entries.isEmpty() ? 0 : log.end(entries.getLast().position().index());
        for (Iterator<Entry> backward = entries.descendingIterator(); backward.hasNext(); ) {
            Entry entry = backward.next();
            long index = entry.position().index();
            if (index <= released && end - log.end(index - 1) > atMostBytes) {
                return new Tail(entry.position(), log.end(index), newestFirst);
            }
            newestFirst.add(entry.changes());
        }
        return new Tail(start, log.end(start.index()), newestFirst);
    }

    /**
     * Some of the last records.
     *
     * @param start the position before them
     * @param offset where in the file the first of them begins
     * @param newestFirst what they changed
     */
    public record Tail(Position start, long offset, List<Changes> newestFirst) {}
}
