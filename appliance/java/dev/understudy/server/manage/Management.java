package dev.understudy.server.manage;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.register.PacemakerMove;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.role.PeerStatus;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The operator's commands for the whole site, and the answers to those of other servers. The commands block, take a test of whether the operator has left,
 * and throw {@link AdministrationException} for a refusal. Thread-safe.
 */
public final class Management {
    static final Executor THREADS = task -> Thread.ofPlatform().daemon().name("manage").start(task);

    private static final int RETRY_MS = 100;
    /** Even a healthy server is unavailable for a moment when it changes connections. */
    private static final int CONTACT_LIMIT_MS = 3_000;

    private final ManagedServer server;
    private final LongSupplier clockMs;
    private final Tickets tickets;
    private final Orders orders;

    public Management(ManagedServer server, LongSupplier clockMs) {
        this.server = server;
        this.clockMs = clockMs;
        this.tickets = new Tickets(clockMs);
        this.orders = new Orders(server);
    }

    /** Ends the orders whose operators are no longer heard. Call about once a second; does not block. */
    public void expire() {
        tickets.expire();
    }

    /** See {@link dev.understudy.serve.transact.DatabaseOwner#answerManagement}. */
    public CompletableFuture<byte[]> answer(JsonReader message) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return JsonRecords.write(route(JsonRecords.readMessage(message, Request.class), true).join());
            } catch (JsonException ofLaterVersion) {
                return JsonRecords.write(new Answer(null, null, new RequestOutcome(false, "this server does not know the request; upgrade it")));
            }
        }, THREADS);
    }

    /** Answers a request to this server on the calling thread, and sends any other on its way. */
    private CompletableFuture<Answer> route(Request request, boolean isReceived) {
        Topology topology = server.topologies().get(request.database());
        if (request.to().equals(topology == null ? server.name() : topology.self())) {
            return CompletableFuture.completedFuture(answer(request, topology));
        }
        return topology == null || request.relayed() ? CompletableFuture.failedFuture(new IOException("no route"))
                : topology.send(isReceived ? request.passedOn() : request);
    }

    private Answer answer(Request request, Topology topology) {
        try {
            return switch (request.kind()) {
                case REPORT -> new Answer(Survey.report(server, request.database(), topology), null, null);
                case OPEN -> new Answer(null, tickets.issue(), null);
                case RUN -> new Answer(null, null,
                        tickets.run(request.ticket(), request.order(), (order, abandoned) -> orders.start(request.database(), order, abandoned)));
                case ABANDON -> {
                    tickets.abandon(request.ticket());
                    yield Answer.EMPTY;
                }
            };
        } catch (AdministrationException e) {
            return new Answer(null, null, new RequestOutcome(false, e.getMessage()));
        }
    }

    /** @param database null for all */
    public List<SiteRow> site(String database) {
        SortedMap<String, Topology> topologies = server.topologies();
        List<CompletableFuture<List<SiteRow>>> surveys = server.health().get().keySet().stream().filter(name -> database == null || name.equals(database))
                .map(name -> CompletableFuture.supplyAsync(() -> topologies.containsKey(name) ? new Survey(server, topologies.get(name)).rows()
                        : List.of(Survey.relay(server, name)), THREADS)).toList();
        if (database != null && surveys.isEmpty()) {
            throw noSuchDatabase(database);
        }
        return surveys.stream().flatMap(survey -> survey.join().stream()).toList();
    }

    public boolean serves(String database) {
        return server.health().get().containsKey(database);
    }

    private static AdministrationException noSuchDatabase(String database) {
        return new AdministrationException(database + ": no such database on this server; to list them, run: understudy status");
    }

    /**
     * Has the active server of each database hand over, and returns a line for each.
     *
     * @param database null for all. Without a target, a server that is active for only some of its databases hands over only those
     * @param target null for the most up-to-date backup
     */
    public String switchOver(String database, String target, BooleanSupplier hasLeft) {
        if (database != null && !serves(database)) {
            throw noSuchDatabase(database);
        }
        List<Topology> shared = shared().stream().filter(topology -> database == null || topology.database().equals(database)).toList();
        if (shared.isEmpty()) {
            throw new AdministrationException("this command needs a pair, group or cluster, and "
                    + (database == null ? "no database on this server belongs to one" : database + " does not belong to one"));
        }
        Map<String, String> targets = target == null ? Map.of() : find(target, shared);
        boolean leadsAny = shared.stream().anyMatch(Topology::leads);
        SortedMap<String, CompletableFuture<RequestOutcome>> outcomes = new TreeMap<>();
        for (Topology topology : shared) {
            String next = targets.get(topology.database());
            outcomes.put(topology.database(), next == null && (target != null || leadsAny && !topology.leads())
                    ? CompletableFuture.completedFuture(
                            new RequestOutcome(true, "unchanged, because " + (target == null ? "this server is not active" : "it has no server " + target)))
                    : CompletableFuture.supplyAsync(() -> switchOver(topology, next, hasLeft), THREADS));
        }
        return text(new RequestOutcome(outcomes.values().stream().allMatch(outcome -> outcome.join().done()), outcomes.entrySet().stream()
                .map(outcome -> outcome.getKey() + ": " + PlainText.line(outcome.getValue().join().text())).collect(Collectors.joining("\n"))));
    }

    private RequestOutcome switchOver(Topology topology, String target, BooleanSupplier hasLeft) {
        Optional<String> move = topology.isCluster() ? Optional.empty() : PacemakerMove.command(server.failover(), target);
        if (move.isPresent()) {
            return new RequestOutcome(false, "Pacemaker decides which server is active; on any node, run: " + move.get());
        }
        return topology.leader().map(leader -> order(topology, leader, new Order(Order.Action.SWITCHOVER, target, false), hasLeft))
                .orElse(new RequestOutcome(false, "no switchover: this server knows of no active server; for advice, run: understudy status"));
    }

    /** @param name null for this server */
    public String drain(String name, boolean isForced, BooleanSupplier hasLeft) {
        return text(order(name, new Order(Order.Action.DRAIN, null, isForced), hasLeft));
    }

    /** @param name null for this server */
    public String cancelDrain(String name, BooleanSupplier hasLeft) {
        return text(order(name, new Order(Order.Action.CANCEL, null, false), hasLeft));
    }

    /** Runs here if this server is connected to all others, and else on the active server, which is. */
    public String rebalance(BooleanSupplier hasLeft) {
        Order order = new Order(Order.Action.REBALANCE, null, false);
        Topology first = shared().stream().findFirst().orElse(null);
        boolean needsLeader = first != null && !first.isCluster() && first.leader().filter(first::isConnected).isPresent()
                && new Survey(server, first).rows().stream()
                        .anyMatch(row -> !row.local() && PeerStatus.BACKUP.equals(row.role()) && !first.isConnected(row.server()));
        return text(needsLeader ? order(first, first.leader().orElseThrow(), order, hasLeft) : order(null, order, hasLeft));
    }

    private static String text(RequestOutcome outcome) {
        if (!outcome.done()) {
            throw new AdministrationException(outcome.text());
        }
        return outcome.text();
    }

    private List<Topology> shared() {
        return server.topologies().values().stream().filter(topology -> topology.siblings() != null).toList();
    }

    /** The server that an operator means by a word, for each database that has one. */
    private Map<String, String> find(String word, List<Topology> topologies) {
        Map<String, String> found = new TreeMap<>();
        SortedMap<String, String> labels = new TreeMap<>();
        for (Topology topology : topologies) {
            List<String> named = named(word, topology, topology.names());
            Collection<String> names = named.isEmpty() ? new Survey(server, topology).rows().stream().map(SiteRow::server).toList() : topology.names();
            names.forEach(name -> labels.put(name, topology.label(name)));
            named = named(word, topology, names);
            if (named.size() > 1) {
                throw new AdministrationException("several members are on " + word + "; name one by its id: " + String.join(", ", named));
            }
            named.forEach(name -> found.put(topology.database(), name));
        }
        if (found.isEmpty()) {
            throw new AdministrationException("there is no server named " + word + (labels.isEmpty()
                    ? ", because this server belongs to no pair, group or cluster" : "; the servers are: " + String.join(", ", labels.values())));
        }
        return found;
    }

    private static List<String> named(String word, Topology topology, Collection<String> names) {
        return names.stream().filter(name -> Topology.isNamed(word, name, topology.addresses().get(name))).toList();
    }

    /** Gives an order that concerns a whole server, or this one if the word is null. */
    private RequestOutcome order(String word, Order order, BooleanSupplier hasLeft) {
        if (word == null || word.equals(server.name())) {
            return order(null, server.name(), order, hasLeft);
        }
        List<Topology> shared = shared();
        Map<String, String> found = find(word, shared);
        Topology topology = shared.stream().filter(each -> found.containsKey(each.database())).findFirst().orElseThrow();
        String name = found.get(topology.database());
        if (topology.status().peers().stream().anyMatch(peer -> peer.id().name().equals(name) && peer.role().equals(PeerStatus.WITNESS))) {
            return new RequestOutcome(false, name + " is a witness, which has no clients; stop it without a drain");
        }
        return order(topology, name, order, hasLeft);
    }

    /** Gets a ticket, and polls with it until the order is done. The topology may be null for an order to this server. */
    private RequestOutcome order(Topology topology, String name, Order order, BooleanSupplier hasLeft) {
        String database = topology == null ? "" : topology.database();
        String label = topology == null || name.equals(topology.self()) ? null : topology.label(name);
        Request request = new Request(Request.Kind.OPEN, database, name);
        long heardMs = clockMs.getAsLong();
        while (!hasLeft.getAsBoolean()) {
            Answer answer = ask(request);
            if (answer == null && clockMs.getAsLong() - heardMs >= (request.ticket() == null ? CONTACT_LIMIT_MS : Tickets.LEASE_MS)) {
                return abandon(request, request.ticket() == null ? "cannot reach " + label + ", so nothing was changed; for advice, run: understudy status"
                        : "lost contact with " + label + " during the command; check the result with: understudy status");
            } else if (answer == null) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            } else if (answer.outcome() != null) {
                // To the operator, "this server" is the one on which the command was typed.
                return label == null ? answer.outcome() : new RequestOutcome(answer.outcome().done(), answer.outcome().text().replace("this server", label));
            } else {
                heardMs = clockMs.getAsLong();
                request = request.ticket() != null ? request : new Request(Request.Kind.RUN, database, name, false, answer.ticket(), order);
            }
        }
        return abandon(request, "the command was interrupted");
    }

    /** If this request is lost, the ticket expires instead. */
    private RequestOutcome abandon(Request request, String reason) {
        if (request.ticket() != null) {
            ask(new Request(Request.Kind.ABANDON, request.database(), request.to(), false, request.ticket(), null));
        }
        return new RequestOutcome(false, reason);
    }

    /** Returns null if there is no answer. */
    private Answer ask(Request request) {
        try {
            return route(request, false).join();
        } catch (CompletionException e) {
            return null;
        }
    }
}
