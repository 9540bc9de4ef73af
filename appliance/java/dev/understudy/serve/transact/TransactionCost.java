package dev.understudy.serve.transact;

import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.OperationSurvey;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Charges the time of a transaction to its client, and logs the transaction if it was slow. */
final class TransactionCost {
    /** Other writers have waited this long for it. */
    static final int SLOW_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger("transaction");
    private static final RateLimit SLOW = new RateLimit(60, 20);

    private TransactionCost() {}

    static void charge(PendingTransaction transaction, long durationNs) {
        transaction.setCostNs(durationNs);
        transaction.client().addWork(durationNs);
        logIfSlow(transaction, durationNs);
    }

    static void logIfSlow(PendingTransaction transaction, long durationNs) {
        long ms = TimeUnit.NANOSECONDS.toMillis(durationNs);
        if (ms >= SLOW_MS && SLOW.allows(LOG, Level.INFO)) {
            LOG.info("{}: slow transaction from {}: {} ms, {} bytes, operations by table: {}", transaction.database().name(),
                    transaction.client().description(), ms, transaction.request().text().length,
                    OperationSurvey.countByTable(transaction.params(), transaction.database().schema()));
        }
    }
}
