package dev.understudy.cluster.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a row which a client has seen never vanishes. A client of a cluster may move to any connected member whose {@code index} is not below the last
 * one that it read. A client of a relay stays, and has no index to protect it.
 */
final class Views {

    private static final int LOOK_PERIOD_MS = 150;

    private final SimulatedCluster cluster;
    private final SimulatedRelay relay;
    private final String database;
    /** For each key, the lowest index that a member published after it had shown the row. */
    private final Map<String, Long> onMembers = new ConcurrentHashMap<>();
    /** The same for the relay, whose index counts as 0. */
    private final Map<String, Long> onRelay = new ConcurrentHashMap<>();

    Views(SimulatedCluster cluster, SimulatedRelay relay, String database) {
        this.cluster = cluster;
        this.relay = relay;
        this.database = database;
    }

    /** A client sees a new row on one member, and then tries all others. Returns at once. */
    void roam(Node node, Node lagging) throws IOException {
        cluster.network.lag(SimulatedNetwork.Fault.DELAY, lagging.address(database));
        writeAndLook(node).thenRun(() -> cluster.nodes.forEach(this::look));
        look(relay.node);
    }

    /** The relay loses its source right after a write, and can reach only a member that lacks the write. */
    void switchSource(Node lagging) throws IOException {
        Node leader = cluster.leader(database);
        if (leader == null || leader == lagging) {
            return;
        }
        relay.pin(leader);
        Waiting.pause(2 * Round.IDLE_MS);
        cluster.network.lag(SimulatedNetwork.Fault.DROP, lagging.address(database));
        writeAndLook(relay.node).completeOnTimeout(null, Round.IDLE_MS, TimeUnit.MILLISECONDS).join();
        relay.pin(lagging);
        for (int waitedMs = 0; waitedMs < Round.IDLE_MS; waitedMs += LOOK_PERIOD_MS) {
            Waiting.pause(LOOK_PERIOD_MS);
            look(relay.node);
        }
        relay.unpin();
    }

    private CompletableFuture<Clients.Outcome> writeAndLook(Node node) {
        return cluster.clients(database).write(node).thenCompose(_ -> look(node));
    }

    private CompletableFuture<Clients.Outcome> look(Node node) {
        Map<String, Long> indexes = node == relay.node ? onRelay : onMembers;
        return cluster.clients(database).play(node, client -> {
            Map<String, Long> seen = Map.copyOf(indexes);
            long before = index(client);
            JsonNode rows = Clients.result(Clients.call(client, "transact", "'" + database + "',{'op':'select','table':'t','where':[],'columns':['k']}"));
            Set<String> keys = Set.copyOf(rows.findValuesAsText("k"));
            List<String> vanished = seen.keySet().stream().filter(key -> seen.get(key) <= before && !keys.contains(key)).toList();
            cluster.trace.require(vanished.isEmpty(), () -> "VIEWS: " + node + " lacks " + vanished + " of " + database + ", which a client has seen"
                    + (before == 0 ? " there" : " at index " + seen.get(vanished.getFirst()) + "; its own index is " + before));
            long after = index(client);
            keys.forEach(key -> indexes.merge(key, after, Math::min));
            return Clients.Outcome.ACKNOWLEDGED;
        });
    }

    /** 0 for a relay. */
    private long index(JsonRpcClient client) throws IOException {
        JsonNode row = Clients.result(Clients.call(client, "transact", "'_Server',{'op':'select','table':'Database','where':[['name','==','" + database
                + "']],'columns':['model','connected','index']}")).get(0).get("rows").path(0);
        if (row.path("model").asText().equals("relay")) {
            return 0;
        } else if (!row.path("connected").asBoolean() || !row.get("index").isNumber()) {
            throw new IOException("a client would not use this server");
        }
        return row.get("index").asLong();
    }
}
