package dev.understudy.relay.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;

/** How much a relay or a backup takes from its source, in bytes. */
final class SourceLimits {
    private static final int QUEUE_LIMIT_BYTES = 4 << 20;
    /** Of the size at which writes are refused. The same rows may measure a little more here than at a source with an equal heap. */
    private static final int DOWNLOAD_PERCENT = 110;
    /** Higher still, so that contents which have just fitted are not downloaded again at the next update. */
    private static final int GROWTH_PERCENT = 115;

    private SourceLimits() {}

    /** While more text than this waits to be loaded or applied, no more is taken from the source. */
    static long queueBytes(MemoryBudget budget) {
        return Math.min(QUEUE_LIMIT_BYTES, budget.partMinBytes() / 4);
    }

    /** The longest update that is applied as a transaction, which takes about six times that. It is 0 once the source has outgrown this server. */
    static long updateBytes(MemoryBudget budget) {
        return budget.bytes(Use.DATA) > budget.dataLimitBytes() / 100 * GROWTH_PERCENT ? 0 : budget.partMinBytes() / 2;
    }

    /** An update fails if new versions of rows copy more than this, and the contents are downloaded instead. */
    static long copyBytes(MemoryBudget budget) {
        return 2 * budget.partBytes();
    }

    /** A download fails if it would make the server's databases larger than this. */
    static long downloadBytes(MemoryBudget budget) {
        return budget.dataLimitBytes() / 100 * DOWNLOAD_PERCENT;
    }
}
