package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;

/** A test that plays a fixed schedule on a simulated cluster. The first node leads until the test changes that. */
abstract class Scenario {

    static final String X = "x";

    /** Long enough for a busy machine to cause no election. */
    private static final int ELECTION_TIMER_MS = 4_000;

    SimulatedCluster cluster;
    Clients clients;
    Node a;
    Node b;
    Node c;
    Node d;

    void create(String... databases) throws IOException {
        cluster = new SimulatedCluster(List.of(databases), ELECTION_TIMER_MS);
        clients = cluster.clients(X);
        a = cluster.nodes.get(0);
        b = cluster.nodes.get(1);
        c = cluster.nodes.get(2);
        d = cluster.nodes.get(3);
    }

    void begin(int members) throws IOException {
        create(X);
        cluster.grow(members);
    }

    @AfterEach
    void end(TestInfo test) throws IOException {
        try (SimulatedCluster _ = cluster) {
            cluster.save(Path.of("target/simulate-cluster", test.getTestMethod().orElseThrow().getName()));
            cluster.check();
        }
    }

    void await(String what, BooleanSupplier condition) throws IOException {
        cluster.await(() -> condition.getAsBoolean() ? null : "not so: " + what);
    }

    /** Call before the cause. The result completes when such a request has been answered. */
    CompletableFuture<Void> answered(String pattern) {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        cluster.network.observe(line -> {
            if (Pattern.compile(pattern).matcher(line).find()) {
                seen.complete(null);
            }
        });
        return seen;
    }

    void write(Node node) {
        assertEquals(Clients.Outcome.ACKNOWLEDGED, clients.write(node).join());
    }

    void lead(Node next, String database) throws IOException {
        String address = next.address(database);
        await(next + " leads", () -> {
            Node leader = cluster.leader(database);
            if (leader != null && leader != next) {
                cluster.command(leader, server -> server.clustering().transferLeadership(database, address)).join();
            }
            return leader == next;
        });
    }

    /** Returns when the removal is committed. */
    void kick(Node leader, Node member) throws IOException {
        String id = member.stored(X).id();
        cluster.dismissed.add(id);
        leader.server().clustering().remove(X, id);
        await(member + " is removed", () -> leader.state(X).member().members().stream().noneMatch(peer -> peer.id().equals(id)));
        write(leader);
    }
}
