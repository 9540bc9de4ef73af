package dev.understudy.server.manage;

import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out orders on this server, each on a thread of its own. Thread-safe. */
record Orders(ManagedServer server) {
    private static final int SWITCHOVER_LIMIT_SECONDS = 15;
    private static final RequestOutcome UNFINISHED = new RequestOutcome(false,
            "not done within " + SWITCHOVER_LIMIT_SECONDS + " s, but it may still complete; run: understudy status");
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    /** @param abandoned stops a rebalance, and cancels a drain that this order began. A switchover completes or fails by itself */
    CompletableFuture<RequestOutcome> start(String database, Order order, CompletableFuture<Void> abandoned) {
        boolean beginsDrain = order.action() == Order.Action.DRAIN && !server.drain().isOn();
        CompletableFuture<RequestOutcome> outcome = CompletableFuture.supplyAsync(() -> run(database, order, abandoned), Management.THREADS);
        if (beginsDrain) {
            abandoned.thenRunAsync(() -> cancelDrain(outcome), Management.THREADS);
        }
        return outcome;
    }

    private void cancelDrain(CompletableFuture<RequestOutcome> outcome) {
        if (!outcome.isDone()) {
            LOG.info("the drain command was interrupted");
            server.drain().cancel();
        }
        // The drain may have finished before that, or begun only afterwards.
        if (outcome.join().done()) {
            server.drain().cancel();
        }
    }

    private RequestOutcome run(String database, Order order, CompletableFuture<Void> abandoned) {
        try {
            return switch (order.action()) {
                case SWITCHOVER -> switchOver(database, order.target());
                case DRAIN -> new RequestOutcome(true, server.drain().run(order.forced()));
                case CANCEL -> new RequestOutcome(true, server.drain().cancel());
                case REBALANCE -> new RequestOutcome(true, server.drain().rebalance(abandoned::isDone));
            };
        } catch (AdministrationException e) {
            return new RequestOutcome(false, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("{} failed unexpectedly; please report this bug", order, e);
            return new RequestOutcome(false, "the command failed unexpectedly: " + e + "; please report this bug, with the log of this server");
        }
    }

    private RequestOutcome switchOver(String database, String target) {
        Topology topology = server.topologies().get(database);
        if (topology == null || !topology.leads()) {
            return new RequestOutcome(false, "no switchover: this server is no longer active; to see which one is, run: understudy status");
        } else if (topology.self().equals(target)) {
            return new RequestOutcome(true, topology.label(target) + " is already active");
        } else if (!topology.isCluster()) {
            return server.pairing().switchOver(database, target).copy().completeOnTimeout(UNFINISHED, SWITCHOVER_LIMIT_SECONDS, TimeUnit.SECONDS).join();
        }
        server.clusters().transferLeadership(database, target);
        String leader = target != null ? target : server.topologies().get(database).leader().orElse(null);
        return new RequestOutcome(true, "handed over" + (leader == null ? "" : " to " + topology.label(leader)));
    }
}
