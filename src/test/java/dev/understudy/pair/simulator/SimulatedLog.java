package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.RecordLog;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A log on a simulated disk: what was written stays when the process dies, and only what was synced when the power goes. */
final class SimulatedLog implements RecordLog {
    static final int MESSAGE_ENTRIES = 5;

    private Position first;
    private final List<LogEntry> entries = new ArrayList<>();
    /** Everything up to here survives a power failure. */
    private long synced;

    SimulatedLog(Position first) {
        this.first = first;
        this.synced = first.index();
    }

    @Override
    public Position first() {
        return first;
    }

    @Override
    public Position last() {
        return entries.isEmpty() ? first : entries.getLast().position();
    }

    @Override
    public Position at(long index) {
        return index == first.index() ? first : entries.get((int) (index - first.index() - 1)).position();
    }

    @Override
    public List<LogEntry> read(long after, long upTo) {
        int from = (int) (after - first.index());
        int to = (int) Math.min(upTo - first.index(), from + MESSAGE_ENTRIES);
        return List.copyOf(entries.subList(from, to));
    }

    /** How many bytes the records between two indexes take; 0 if the second is not after the first. */
    long bytes(long after, long upTo) {
        long from = Math.clamp(after, first.index(), upTo);
        long bytes = 0;
        for (long i = from; i < upTo; i++) {
            bytes += entries.get((int) (i - first.index())).size();
        }
        return bytes;
    }

    void append(LogEntry entry) {
        if (entry.position().index() != last().index() + 1) {
            throw new IllegalStateException("record " + entry.position() + " does not follow " + last());
        }
        entries.add(entry);
    }

    void sync(Position upTo) {
        if (holds(upTo)) {
            synced = Math.max(synced, upTo.index());
        }
    }

    /** Removes what comes after an index; returns it. */
    List<LogEntry> cut(long end) {
        List<LogEntry> tail = entries.subList((int) (end - first.index()), entries.size());
        List<LogEntry> removed = List.copyOf(tail);
        tail.clear();
        synced = Math.min(synced, end);
        return removed;
    }

    /** Loses some of what was not synced, from the end; returns it. */
    List<LogEntry> losePower(SplittableRandom random) {
        long kept = synced + random.nextLong(last().index() - synced + 1);
        List<LogEntry> gone = cut(kept);
        synced = kept;
        return gone;
    }

    void install(Position at) {
        first = at;
        entries.clear();
        synced = at.index();
    }

    /** Forgets the oldest records, as a compaction does. */
    void compact(long upTo) {
        if (upTo > first.index() && upTo <= synced) {
            Position start = at(upTo);
            entries.subList(0, (int) (upTo - first.index())).clear();
            first = start;
        }
    }

    long synced() {
        return synced;
    }

    /** The same log, which later changes do not reach. */
    SimulatedLog copy() {
        SimulatedLog copy = new SimulatedLog(first);
        copy.become(this);
        return copy;
    }

    /** Holds what another log holds, in place of what it held. */
    void become(SimulatedLog other) {
        first = other.first;
        entries.clear();
        entries.addAll(other.entries);
        synced = last().index();
    }
}
