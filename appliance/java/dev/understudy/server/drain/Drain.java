package dev.understudy.server.drain;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.transact.Siblings;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares this server to stop: it reports itself as not ready, hands over its roles, and moves its clients away. Thread-safe. */
public final class Drain {
    /** The drain is canceled when no other server could take the clients for this long. */
    private static final int ALONE_LIMIT_MS = 5_000;
    private static final int WATCH_PERIOD_MS = 1_000;
    private static final String ALONE = "no other healthy server can take the clients; check the others with: understudy status";
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final ClientMover mover;
    /** Completes, with the reason, when the current drain is canceled. */
    private CompletableFuture<String> canceled = CompletableFuture.completedFuture("");
    private final Lock moving = new ReentrantLock();

    public Drain(ClientMover mover) {
        this.mover = mover;
    }

    public synchronized boolean isOn() {
        return !canceled.isDone();
    }

    /** Returns a line for the operator. */
    public synchronized String cancel() {
        return canceled.complete("an operator canceled it") ? "the drain is canceled; to bring clients back, run: understudy rebalance"
                : "this server is not draining";
    }

    /**
     * Returns a line for the operator when the clients have left. The server stays drained until it is restarted or the drain is canceled.
     *
     * @throws AdministrationException if the drain is refused or canceled
     */
    public String run() {
        if (mover.siblings().isEmpty() && !mover.isRelay() || !hasTakers(Load::isReady)) {
            throw new AdministrationException("cannot drain: " + ALONE);
        }
        CompletableFuture<String> current = begin();
        moving.lock();
        try {
            // Two servers that start to drain at the same time now see each other as not ready.
            mover.siblings().stream().filter(_ -> !current.isDone()).forEach(Drain::handOver);
            return moveAll(current);
        } catch (AdministrationException e) {
            current.complete(e.getMessage());
            throw new AdministrationException("cannot drain: " + e.getMessage(), e);
        } finally {
            moving.unlock();
        }
    }

    private synchronized CompletableFuture<String> begin() {
        if (canceled.isDone()) {
            CompletableFuture<String> next = new CompletableFuture<>();
            canceled = next;
            LOG.info("draining");
            next.thenAccept(reason -> LOG.info("no longer draining: {}", reason));
            Thread.ofPlatform().daemon().name("drain").start(() -> watch(next));
        }
        return canceled;
    }

    /** A load balancer must not avoid the only server that is left. */
    private void watch(CompletableFuture<String> current) {
        for (long relievedMs = ClientMover.nowMs(); !current.isDone(); ClientMover.pause(WATCH_PERIOD_MS)) {
            if (hasTakers(Load::takesClients)) {
                relievedMs = ClientMover.nowMs();
            } else if (ClientMover.nowMs() - relievedMs >= ALONE_LIMIT_MS) {
                current.complete(ALONE);
            }
        }
    }

    private boolean hasTakers(Predicate<Load> condition) {
        return mover.siblings().stream().allMatch(others -> ClientMover.loads(others).values().stream().anyMatch(condition));
    }

    /** Tries each ready server, because a replica or a listener cannot lead. */
    private static void handOver(Siblings others) {
        AdministrationException failure = new AdministrationException(ALONE);
        for (Map.Entry<String, Load> other : ClientMover.loads(others).entrySet()) {
            try {
                if (other.getValue().isReady()) {
                    others.handOver(other.getKey());
                    return;
                }
            } catch (AdministrationException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private String moveAll(CompletableFuture<String> current) {
        long startMs = ClientMover.nowMs();
        long moved = 0;
        try (LongWork work = LongWork.begin("moving clients away", mover.countMovable(0))) {
            while (!current.isDone()) {
                if (!hasTakers(Load::takesClients)) {
                    ClientMover.pause(ClientMover.POLL_MS);
                } else if (mover.countMovable(ClientMover.nowMs() - startMs) > 0) {
                    moved += mover.move(ClientMover.SELF, ClientMover.BATCH_CLIENTS, ClientMover.nowMs() - startMs);
                    work.reach(moved);
                } else {
                    return "drained: " + moved + " clients disconnected; " + mover.countMovable(0) + " came back or are new, and stay until the server stops";
                }
            }
        }
        throw new AdministrationException(current.join());
    }

    /** Evens out the clients of the servers that take them, and returns their numbers. Blocks. */
    public String rebalance() {
        return new Rebalance(mover).run();
    }
}
