package dev.understudy.server.manage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Orders that arrive twice or late, and operators who leave. */
class TicketsTest {
    private static final RequestOutcome DONE = new RequestOutcome(true, "done");

    private long nowMs;
    private final Tickets tickets = new Tickets(() -> nowMs);
    private final CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    /** For each order that has started, whether it is abandoned. */
    private final List<CompletableFuture<Void>> started = new ArrayList<>();

    private RequestOutcome run(String ticket) {
        return tickets.run(ticket, new Order(Order.Action.DRAIN, null, false), (_, abandoned) -> {
            started.add(abandoned);
            return outcome;
        });
    }

    private void pass(long ms) {
        nowMs += ms;
        tickets.expire();
    }

    @Test
    void aRepeatedOrderRunsOnceAndItsReportedResultStands() {
        String ticket = tickets.issue();
        assertNull(run(ticket));
        pass(Tickets.LEASE_MS - 1);
        assertNull(run(ticket));
        pass(Tickets.LEASE_MS - 1);
        outcome.complete(DONE);
        assertEquals(DONE, run(ticket));
        assertEquals(DONE, run(ticket));
        pass(Tickets.LEASE_MS);
        assertEquals(Tickets.EXPIRED, run(ticket));
        assertEquals(1, started.size());
        assertFalse(started.getFirst().isDone());
    }

    @Test
    void anOrderDoesNotStartLateOrAfterARestartOrAnInterruption() {
        String interrupted = tickets.issue();
        tickets.abandon(interrupted);
        assertEquals(Tickets.EXPIRED, run(interrupted));
        assertEquals(Tickets.EXPIRED, run(new Tickets(() -> nowMs).issue()));
        String late = tickets.issue();
        nowMs += Tickets.LEASE_MS;
        assertEquals(Tickets.EXPIRED, run(late));
        assertEquals(List.of(), started);
    }

    @Test
    void anOrderIsAbandonedIfNobodyCollectsItsResult() {
        assertNull(run(tickets.issue()));
        outcome.complete(DONE);
        pass(Tickets.LEASE_MS);
        assertTrue(started.getFirst().isDone());
    }

    @Test
    void theNumberOfTicketsIsLimited() {
        IntStream.range(0, Tickets.LIMIT_TICKETS).forEach(_ -> tickets.issue());
        assertThrows(AdministrationException.class, tickets::issue);
        pass(Tickets.LEASE_MS);
        tickets.issue();
    }
}
