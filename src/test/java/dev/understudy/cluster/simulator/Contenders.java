package dev.understudy.cluster.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Clients that compete for one lock. A holder counts the lock's rows on its own server, and then adds rows with {@code assert}. Each write counts them again,
 * and must find no row of another client that the holder has not seen.
 */
final class Contenders {

    private static final int CLIENTS_PER_NODE = 2;
    private static final int TENURE_WRITES = 4;
    private static final int ARRIVAL_LIMIT_MS = 300;

    private final SimulatedCluster cluster;
    private final String database;
    private final String lock;

    Contenders(SimulatedCluster cluster, String database, String lock) {
        this.cluster = cluster;
        this.database = database;
        this.lock = lock;
    }

    /** Returns at once. The result is done when all clients have ended. */
    CompletableFuture<Void> compete(Stream<Node> servers, Random random) {
        int thievesInFour = random.nextInt(4);
        return CompletableFuture.allOf(servers.flatMap(node -> Stream.generate(() -> {
            boolean steals = random.nextInt(4) < thievesInFour;
            int arrivalMs = random.nextInt(ARRIVAL_LIMIT_MS);
            return cluster.clients(database).play(node, client -> {
                Waiting.pause(arrivalMs);
                return acquire(client, steals) ? hold(node, client, steals) : Clients.Outcome.UNKNOWN;
            });
        }).limit(CLIENTS_PER_NODE)).toArray(CompletableFuture[]::new));
    }

    /** Why the lock, which must be free, is not granted; or null. */
    String ungranted(Node node) throws IOException {
        try (JsonRpcClient client = node.connect()) {
            return acquire(client, false) ? null : "LOCKS: " + node + " does not grant a free lock";
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private boolean acquire(JsonRpcClient client, boolean steals) throws IOException {
        boolean holds = Clients.result(Clients.call(client, steals ? "steal" : "lock", "'" + lock + "'")).get("locked").asBoolean();
        for (long endNs = System.nanoTime() + Clients.NOTICE_LIMIT.toNanos() / 4; !holds && System.nanoTime() < endNs; ) {
            Waiting.pause(SimulatedCluster.POLL_MS / 2);
            List<String> notices = notices(client);
            holds = !notices.isEmpty() && notices.getLast().equals("locked");
        }
        return holds;
    }

    private static List<String> notices(JsonRpcClient client) throws IOException {
        Clients.call(client, "echo", "");
        return client.takeNotifications().stream().map(notice -> notice.path("method").asText()).toList();
    }

    private Clients.Outcome hold(Node node, JsonRpcClient client, boolean stole) throws IOException {
        String holder = "the " + (stole ? "thief" : "holder") + " of " + lock + " on " + node;
        String count = "'%s',{'op':'select','table':'section','where':[['lock','==','%s']],'columns':['_uuid']}".formatted(database, lock);
        JsonNode write = Json.of("[%s,{'op':'assert','lock':'%2$s'},{'op':'insert','table':'section','row':{'lock':'%2$s'}}]".formatted(count, lock));
        int seen = Clients.result(Clients.call(client, "transact", count)).get(0).path("rows").size();
        cluster.trace.add("-- " + holder + " sees " + seen + " rows of " + database);
        for (int written = 0; written < TENURE_WRITES; written++) {
            JsonNode result = Clients.result(Clients.reply(client, client.request("transact", write)));
            if (result.findValue("error") != null) {
                return Clients.Outcome.REFUSED;
            }
            int found = result.get(0).get("rows").size();
            cluster.trace.add("-- " + holder + " writes row " + (found + 1));
            if (found != seen + written) {
                // A client that has lost the lock may get it again, and a write that it sent earlier then passes.
                List<String> notices = notices(client);
                String fault = written == 0 ? " has not seen every write of the earlier holders" : " has another client's write between two of its own";
                cluster.trace.require(notices.contains("locked") || !stole && notices.contains("stolen"), () -> "HOLDERS: " + holder + fault);
                return Clients.Outcome.UNKNOWN;
            }
        }
        // This write is under way when the lock passes on.
        client.request("transact", write);
        Clients.call(client, "unlock", "'" + lock + "'");
        return Clients.Outcome.ACKNOWLEDGED;
    }
}
