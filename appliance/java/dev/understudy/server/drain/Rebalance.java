package dev.understudy.server.drain;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** One run of {@code understudy rebalance}: the busiest server sheds clients until none has many more than the mean. */
final class Rebalance {
    private static final int TOLERANCE_PERCENT = 5;
    /** It stops when this many clients in a row have come back to their server. */
    private static final int RETURNED_LIMIT_CLIENTS = ClientMover.BATCH_CLIENTS;

    private final ClientMover mover;
    private final SortedMap<String, Long> clients = new TreeMap<>();
    /** The servers that do not answer, or take no clients. */
    private final Set<String> absent = new TreeSet<>();

    Rebalance(ClientMover mover) {
        this.mover = mover;
    }

    /** @throws AdministrationException unless at least two servers take clients */
    String run(BooleanSupplier isAbandoned) {
        long startMs = mover.nowMs();
        long moved = 0;
        long returned = 0;
        boolean wasEmpty = false;
        mover.startSlowly();
        count();
        try (LongWork work = LongWork.begin("moving clients", clients.keySet().stream().mapToLong(this::excess).sum())) {
            for (String busiest = busiest(); excess(busiest) > mean() * TOLERANCE_PERCENT / 100; busiest = busiest()) {
                if (isAbandoned.getAsBoolean()) {
                    throw new AdministrationException("the rebalance was interrupted");
                }
                long before = clients.get(busiest);
                long batch = returned < RETURNED_LIMIT_CLIENTS ? mover.move(busiest, excess(busiest), mover.nowMs() - startMs, false) : 0;
                // One empty batch may be a lost request.
                if (batch == 0 && wasEmpty) {
                    return "partly balanced: " + moved + " clients disconnected; " + describe() + "; no more clients moved away from " + busiest
                            + "; run the command again, but clients that hold a lock, need the leader or have no other address will stay";
                }
                count();
                returned = clients.getOrDefault(busiest, 0L) < before ? 0 : returned + batch;
                wasEmpty = batch == 0;
                moved += batch;
                work.reach(moved);
            }
        }
        return "balanced: " + moved + " clients disconnected; " + describe();
    }

    /** Waits for a server that has just become absent. */
    private void count() {
        Set<String> known = Set.copyOf(absent);
        mover.await(() -> {
            query();
            return mover.siblings().isEmpty() || clients.size() >= 2 && known.containsAll(absent);
        });
        if (clients.size() < 2) {
            throw new AdministrationException("cannot rebalance: it needs two healthy servers that take writes, as in a cluster or a pair with "
                    + "--forward-writes; check them with: understudy status");
        }
    }

    private void query() {
        absent.addAll(clients.keySet());
        clients.clear();
        mover.loads().forEach((server, load) -> {
            if (load.takesClients()) {
                clients.put(server, load.clients());
                absent.remove(server);
            } else {
                absent.add(server);
            }
        });
    }

    private String busiest() {
        return Collections.max(clients.keySet(), Comparator.comparing(clients::get));
    }

    private long mean() {
        return Math.ceilDiv(clients.values().stream().mapToLong(Long::longValue).sum(), clients.size());
    }

    private long excess(String server) {
        return Math.max(0, clients.get(server) - mean());
    }

    private String describe() {
        return "now " + clients.entrySet().stream().map(server -> server.getValue() + " on " + server.getKey()).collect(Collectors.joining(", "))
                + (absent.isEmpty() ? "" : "; not taking clients: " + String.join(", ", absent) + " (see understudy status)");
    }
}
