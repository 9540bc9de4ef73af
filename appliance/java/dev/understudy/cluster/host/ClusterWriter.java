package dev.understudy.cluster.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.serve.forward.Endpoint;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Transactor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clustered database as it is served now, and the way onto its writer. A conversion replaces the first and keeps the second. Thread-safe. */
final class ClusterWriter {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Execution.Means means;
    private volatile ServedDatabase served;

    ClusterWriter(Execution.Means means) {
        this.means = means;
    }

    /** @param next has its model already */
    void serve(ServedDatabase next) {
        served = next;
    }

    MemoryBudget budget() {
        return means.budget();
    }

    ServedDatabase served() {
        return served;
    }

    Execution execution() {
        return served.model().execution();
    }

    /** Call only on the writer. */
    Transactor transactor() {
        return execution().transactor();
    }

    /** Runs an action on the writer, with nothing half done, after all that was submitted before. */
    void run(Runnable action) {
        execution().executeInOrder(action);
    }

    /** The same a little later. */
    void later(Runnable action) {
        try {
            means.timer().schedule(() -> run(action), Endpoint.RETRY_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("{}: retry canceled because the database is closing", served.name());
        }
    }

    /** Milliseconds that never go back. */
    long nowMs() {
        return means.nowMs();
    }

    /** The time that records carry, in ms since 1970. */
    long dateMs() {
        return System.currentTimeMillis();
    }
}
