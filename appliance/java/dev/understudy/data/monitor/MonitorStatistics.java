package dev.understudy.data.monitor;

import dev.understudy.base.vlog.Coverage;
import java.util.concurrent.atomic.LongAdder;

/** How often work was done and how often it was shared. Any thread may count and read. */
public final class MonitorStatistics {
    private static final Coverage.Counter ENCODED = Coverage.counter("monitor_update_encoded");
    private static final Coverage.Counter SHARED = Coverage.counter("monitor_update_shared");

    private final LongAdder updatesEncoded = new LongAdder();
    private final LongAdder updatesShared = new LongAdder();
    final LongAdder pagesEncoded = new LongAdder();
    final LongAdder pagesShared = new LongAdder();
    final LongAdder backlogs = new LongAdder();
    final LongAdder resumed = new LongAdder();
    final LongAdder forgotten = new LongAdder();
    final LongAdder dumps = new LongAdder();

    void countEncoded() {
        updatesEncoded.increment();
        ENCODED.increment();
    }

    void countShared(int updates) {
        updatesShared.add(updates);
        SHARED.add(updates);
    }

    /** How many updates were made from changes. */
    public long updatesEncoded() {
        return updatesEncoded.sum();
    }

    /** How many updates were taken from another monitor. */
    public long updatesShared() {
        return updatesShared.sum();
    }

    /** How many pages of rows were encoded for initial contents. */
    public long pagesEncoded() {
        return pagesEncoded.sum();
    }

    /** How many pages of rows were sent again as they had been encoded. */
    public long pagesShared() {
        return pagesShared.sum();
    }

    /** How often a client went on from a transaction that it had seen. */
    public long resumed() {
        return resumed.sum();
    }

    /** How often a client wanted to go on from a transaction that was not remembered. */
    public long forgotten() {
        return forgotten.sum();
    }

    /** How often all contents were sent to a client. */
    public long dumps() {
        return dumps.sum();
    }

    /** How often the changes that a slow client missed were merged to free the history. */
    public long backlogs() {
        return backlogs.sum();
    }
}
