package dev.understudy.server.manage;

import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/** The orders that this server carries out, by their tickets. Thread-safe. */
final class Tickets {
    /** A ticket expires this long after it was issued or last used. */
    static final int LEASE_MS = 10_000;
    /** Further requests are refused until a ticket expires. */
    static final int LIMIT_TICKETS = 1_024;
    static final RequestOutcome EXPIRED = new RequestOutcome(false,
            "this server has restarted, or did not hear from the command for " + LEASE_MS / 1_000 + " s; check the result with understudy status, and retry");

    private static final int POLL_LIMIT_MS = 200;

    private final LongSupplier clockMs;
    private final Map<String, Ticket> open = new HashMap<>();

    private static final class Ticket {
        /** Completes if the outcome will never reach the operator. */
        private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
        private CompletableFuture<RequestOutcome> outcome;
        private long usedMs;
        private boolean isReported;
    }

    Tickets(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** A ticket is random, so none is valid after a restart. */
    synchronized String issue() {
        if (open.size() >= LIMIT_TICKETS) {
            throw new AdministrationException("this server has had too many commands in the last " + LEASE_MS / 1_000 + " s; try again");
        }
        String id = UUID.randomUUID().toString();
        Ticket ticket = new Ticket();
        ticket.usedMs = clockMs.getAsLong();
        open.put(id, ticket);
        return id;
    }

    /**
     * Starts an order at the first use of its ticket, and waits briefly. Returns the outcome, or null while the order is running.
     *
     * @param starter gets the order, and a future that completes if it is abandoned; must not block
     */
    RequestOutcome run(String id, Order order, BiFunction<Order, CompletableFuture<Void>, CompletableFuture<RequestOutcome>> starter) {
        Ticket ticket;
        synchronized (this) {
            expire();
            ticket = open.get(id);
            if (ticket == null) {
                return EXPIRED;
            }
            ticket.usedMs = clockMs.getAsLong();
            if (ticket.outcome == null) {
                ticket.outcome = starter.apply(order, ticket.abandoned);
            }
        }
        RequestOutcome outcome = ticket.outcome.copy().completeOnTimeout(null, POLL_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        synchronized (this) {
            ticket.isReported |= outcome != null;
            return ticket.abandoned.isDone() ? EXPIRED : outcome;
        }
    }

    synchronized void abandon(String id) {
        Ticket ticket = open.remove(id);
        if (ticket != null) {
            ticket.abandoned.complete(null);
        }
    }

    synchronized void expire() {
        long nowMs = clockMs.getAsLong();
        open.values().removeIf(ticket -> {
            boolean isExpired = nowMs - ticket.usedMs >= LEASE_MS;
            if (isExpired && !ticket.isReported) {
                ticket.abandoned.complete(null);
            }
            return isExpired;
        });
    }
}
