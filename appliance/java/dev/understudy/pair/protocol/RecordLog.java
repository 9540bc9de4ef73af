package dev.understudy.pair.protocol;

import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.List;

/** What the protocol asks of the log of a database. The log changes only through effects, and between two steps. */
public interface RecordLog {
    /** The position before the oldest record that can still be read. */
    Position first();

    /** The position after the newest record, whether on disk or not. */
    Position last();

    /** The position with an index from that of {@link #first} to that of {@link #last}. */
    Position at(long index);

    /** The records after an index and up to another, as many as fit into one message, at least one if there is any. */
    List<? extends LogEntry> read(long after, long upTo);

    /** How much memory there is for what is under way to one backup, and again for all replicas together, in bytes. Thread-safe. */
    default long windowBytes() {
        return Long.MAX_VALUE;
    }

    /** Whether a position is part of this log's history, as far as the log can tell. */
    default boolean holds(Position position) {
        return position.index() >= first().index() && position.index() <= last().index() && at(position.index()).equals(position);
    }

    /** Whether a position was once part of this log's history: what compactions have removed is believed if the lineage is the same. */
    default boolean hasHad(Position position) {
        return holds(position) || position.index() < first().index() && (position.index() == 0 || position.lineage().equals(first().lineage()));
    }
}
