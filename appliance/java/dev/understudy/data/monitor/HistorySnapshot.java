package dev.understudy.data.monitor;

import dev.understudy.data.engine.DatabaseSnapshot;

/**
 * A database as one transaction left it. Made by the writer between transactions, so that the two belong together; any thread may use it.
 *
 * @param commit the last transaction whose changes are in the snapshot
 */
public record HistorySnapshot(DatabaseSnapshot snapshot, Commit commit) {}
