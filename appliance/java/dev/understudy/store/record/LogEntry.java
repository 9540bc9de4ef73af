package dev.understudy.store.record;

/** A record of a log of transactions. */
public interface LogEntry {
    /** The position after it. */
    Position position();

    /** How many bytes it takes, about; by this is limited how much is on its way to another server. */
    int size();
}
