package dev.understudy.server.drain;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.transact.Siblings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares this server to stop: it reports itself as not ready, hands over its roles, and moves its clients away. Thread-safe. */
public final class Drain {
    private static final int WATCH_PERIOD_MS = 1_000;
    private static final String ALONE = "no other healthy server can take the clients and their writes; check the others with: understudy status";
    private static final String CANCELED = "an operator canceled it";
    private static final String FORCE_HINT = "; to drain anyway, add --force";
    private static final String LEADS = "this server is the leader or active server again";
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final ClientMover mover;
    /** Completes, with the reason, when the current drain is canceled. */
    private CompletableFuture<String> canceled = CompletableFuture.completedFuture("");
    /** The result of the latest request. */
    private volatile CompletableFuture<String> running = CompletableFuture.completedFuture("");
    /** Whether that request was canceled, perhaps before its drain began. */
    private volatile boolean isRequestCanceled;

    public Drain(ClientMover mover) {
        this.mover = mover;
    }

    public synchronized boolean isOn() {
        return !canceled.isDone();
    }

    /** Returns a line for the operator, once a new drain can begin. */
    public String cancel() {
        CompletableFuture<String> request;
        synchronized (this) {
            request = running;
            isRequestCanceled = true;
            if (!canceled.complete(CANCELED) && request.isDone()) {
                return "this server is not draining";
            }
        }
        request.exceptionally(Throwable::getMessage).join();
        return "the drain is canceled; in a cluster or a pair with --forward-writes, bring clients back with: understudy rebalance";
    }

    /**
     * Returns a line for the operator when the clients have left. The server stays drained until it is restarted or the drain is canceled.
     *
     * @param isForced whether to drain although writes would stop without this server, or the others would not serve its clients
     * @throws AdministrationException if the drain is refused or canceled
     */
    public String run(boolean isForced) {
        if (mover.siblings().isEmpty() && !mover.isRelay()) {
            throw new AdministrationException("this server is standalone, so no other server can take its clients; stop it without a drain");
        }
        // A second request shares the result of the first. If it waited for its turn, it would undo a cancel.
        CompletableFuture<String> own = new CompletableFuture<>();
        CompletableFuture<String> result = admit(own);
        if (result == own) {
            own.completeAsync(() -> leave(isForced), Runnable::run);
        } else if (!isForced) {
            // The first request may have been forced.
            result = result.whenComplete((_, _) -> requireOthers(false));
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            if (isForced && result != own && !isRequestCanceled) {
                // The first request may have failed for lack of force.
                return run(true);
            }
            throw new AdministrationException("cannot drain: " + e.getCause().getMessage(), e);
        }
    }

    /** Returns the request that is being carried out. */
    private synchronized CompletableFuture<String> admit(CompletableFuture<String> request) {
        if (running.isDone()) {
            running = request;
            isRequestCanceled = false;
        }
        return running;
    }

    private void requireOthers(boolean isForced) {
        refusal(isForced).ifPresent(reason -> {
            throw new AdministrationException(reason);
        });
    }

    private Optional<String> refusal(boolean isForced) {
        return mover.siblings().stream().map(others -> {
            SortedMap<String, Load> ready = loads(others, Load::isReady);
            return ready.isEmpty() ? Optional.of(ALONE) : others.shortage(ready.keySet())
                    .map(reason -> "writes would stop without this server, because " + reason + "; see understudy status, or add --force")
                    .or(() -> obstacle(ready).map(finding -> finding + FORCE_HINT)).filter(_ -> !isForced);
        }).flatMap(Optional::stream).findFirst();
    }

    /** Why none of the servers that take clients would serve this one's; empty if one would. */
    private Optional<Finding> obstacle(SortedMap<String, Load> loads) {
        List<Optional<Finding>> obstacles = loads.keySet().stream().filter(server -> loads.get(server).takesClients())
                .map(server -> mover.obstacle(server, loads.get(server))).toList();
        return obstacles.contains(Optional.<Finding>empty()) ? Optional.empty() : obstacles.stream().flatMap(Optional::stream).findFirst();
    }

    /** The servers may need a moment to follow a new leader, and this one may have been elected again. */
    private void awaitOthers(boolean isForced) {
        for (long deadlineMs = mover.nowMs() + ClientMover.ALONE_LIMIT_MS; isOn(); mover.pause(ClientMover.POLL_MS)) {
            try {
                if (leads()) {
                    requireOthers(isForced);
                    handOverRoles(isForced);
                }
                if (leads()) {
                    throw new AdministrationException("this server is still the leader or active server, or has been elected again; "
                            + "check the others with understudy status, and retry");
                }
                requireOthers(isForced);
                return;
            } catch (AdministrationException e) {
                if (mover.nowMs() >= deadlineMs) {
                    throw e;
                }
            }
        }
    }

    private String leave(boolean isForced) {
        if (!mover.await(() -> isRequestCanceled || hasTakers() && refusal(isForced).isEmpty())) {
            requireOthers(isForced);
        }
        if (!isForced) {
            // The clients will need new connections, and so will this server after its restart.
            mover.testConnections().ifPresent(fault -> {
                throw new AdministrationException(fault + FORCE_HINT);
            });
        }
        CompletableFuture<String> current = begin();
        try {
            handOverRoles(isForced);
            String result = moveAll(current);
            // The caller stops this server next, and another may have failed or begun to drain meanwhile.
            awaitOthers(isForced);
            if (current.isDone()) {
                throw new AdministrationException(current.join());
            }
            return result;
        } catch (AdministrationException e) {
            current.complete(e.getMessage());
            throw e;
        }
    }

    private synchronized CompletableFuture<String> begin() {
        if (isRequestCanceled) {
            throw new AdministrationException(CANCELED);
        } else if (canceled.isDone()) {
            CompletableFuture<String> next = new CompletableFuture<>();
            canceled = next;
            LOG.info("draining");
            next.thenAccept(reason -> LOG.info("no longer draining: {}; repeat the drain before you stop this server", reason));
            Thread.ofPlatform().daemon().name("drain").start(() -> watch(next));
        }
        return canceled;
    }

    /** A load balancer must not avoid the leader, or the only server that is left. */
    private void watch(CompletableFuture<String> current) {
        for (long relievedMs = mover.nowMs(); !current.isDone(); mover.pause(WATCH_PERIOD_MS)) {
            if (running.isDone() && leads()) {
                current.complete(LEADS);
            } else if (hasTakers()) {
                relievedMs = mover.nowMs();
            } else if (mover.nowMs() - relievedMs >= ClientMover.ALONE_LIMIT_MS) {
                current.complete(ALONE);
            }
        }
    }

    private boolean leads() {
        return mover.siblings().stream().anyMatch(Siblings::leads);
    }

    private boolean hasTakers() {
        return mover.siblings().stream().noneMatch(others -> loads(others, Load::takesClients).isEmpty());
    }

    private static SortedMap<String, Load> loads(Siblings others, Predicate<Load> condition) {
        SortedMap<String, Load> loads = ClientMover.loads(others);
        loads.values().removeIf(condition.negate());
        return loads;
    }

    private void handOverRoles(boolean isForced) {
        mover.siblings().stream().filter(Siblings::leads).forEach(others -> handOver(others, isForced));
    }

    /** Tries each server, because a listener or a lagging backup cannot lead. Those that would serve the clients come first. */
    private void handOver(Siblings others, boolean isForced) {
        AdministrationException failure = new AdministrationException(Siblings.NO_SUCCESSOR);
        SortedMap<String, Load> takers = loads(others, Load::takesClients);
        Map<String, Finding> obstacles = new HashMap<>();
        takers.forEach((server, load) -> mover.obstacle(server, load).ifPresent(finding -> obstacles.put(server, finding)));
        for (String other : takers.keySet().stream().sorted(Comparator.comparing(obstacles::containsKey)).toList()) {
            if (!isForced && obstacles.containsKey(other)) {
                throw new AdministrationException(obstacles.get(other) + FORCE_HINT);
            }
            try {
                if (isOn()) {
                    others.handOver(other);
                }
                return;
            } catch (AdministrationException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private String moveAll(CompletableFuture<String> current) {
        long startMs = mover.nowMs();
        long moved = 0;
        mover.startSlowly();
        try (LongWork work = LongWork.begin("moving clients away", mover.countMovable(0))) {
            while (!current.isDone()) {
                if (!hasTakers()) {
                    mover.pause(ClientMover.POLL_MS);
                } else if (mover.countMovable(mover.nowMs() - startMs) > 0) {
                    moved += mover.move(ClientMover.SELF, Long.MAX_VALUE, mover.nowMs() - startMs, true);
                    work.reach(moved);
                } else {
                    long leaving = mover.countLeaving();
                    return "drained: " + (moved - Math.min(moved, leaving)) + " clients disconnected; "
                            + mover.countMovable(0) + " have connected or reconnected here since the drain began"
                            + (leaving == 0 ? "" : "; " + leaving + " more will be disconnected once they have read their replies")
                            + "; any remaining clients stay until you stop this server";
                }
            }
        }
        throw new AdministrationException(current.join());
    }

    /** Evens out the clients of the servers that take them, and returns their numbers. Blocks, but starts no batch once it is abandoned. */
    public String rebalance(BooleanSupplier isAbandoned) {
        return new Rebalance(mover).run(isAbandoned);
    }
}
