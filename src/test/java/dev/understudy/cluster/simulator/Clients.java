package dev.understudy.cluster.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The clients of one database, and the checks of what they are told. Every transaction inserts a row with a new key, which its reply repeats. Thread-safe. */
final class Clients {

    static final Duration NOTICE_LIMIT = Duration.ofSeconds(20);

    private final String database;
    private final Trace trace;
    private final AtomicInteger keys = new AtomicInteger();
    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
    /** The node of each open connection. */
    private final Queue<Node> open = new ConcurrentLinkedQueue<>();
    private final AtomicInteger version = new AtomicInteger();

    enum Outcome { ACKNOWLEDGED, REFUSED, UNKNOWN }

    /** What one connection does. It ends with an exception if the connection does. */
    interface Script {
        Outcome play(JsonRpcClient client) throws IOException;
    }

    private record Write(String key, JsonNode id) {}

    Clients(String database, Trace trace) {
        this.database = database;
        this.trace = trace;
    }

    /** The table {@code section} is for {@link Contenders}, and {@code setting} for the {@link Operator}. Its number is optional in every other version. */
    static String schema(String database, int version) {
        return Json.of("""
                {'name':'%s','version':'1.0.%d','tables':{'t':{'columns':{'k':{'type':'string'}}},'section':{'columns':{'lock':{'type':'string'}}},
                'named':{'indexes':[['name']],'columns':{'name':{'type':'string'},'ref':{'type':{'key':{'type':'uuid','refTable':'named'},'min':0}}}},
                'setting':{'columns':{'name':{'type':'string'},'n':{'type':{'key':'integer','min':%d}}}}}}
                """.formatted(database, version, 1 - version % 2)).toString();
    }

    /** An operation that blocks until a gate is {@linkplain #openGate open}; or that fails if it is not. */
    static String waitFor(String gate, boolean blocks) {
        return "{'op':'wait',%s'table':'t','where':[['k','==','%s']],'columns':['k'],'until':'!=','rows':[]}".formatted(blocks ? "" : "'timeout':0,", gate);
    }

    private static String insert(String key) {
        return "{'op':'insert','table':'t','row':{'k':'" + key + "'}}";
    }

    private static String select(String key) {
        return "{'op':'select','table':'t','where':[['k','==','" + key + "']],'columns':['k']}";
    }

    CompletableFuture<Outcome> play(Node node, Script script) {
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(() -> {
            try (JsonRpcClient client = node.connect()) {
                return script.play(client);
            } catch (IOException | UncheckedIOException closed) {
                return Outcome.UNKNOWN;
            }
        }, Thread::startVirtualThread);
        open.add(node);
        return outcome.whenComplete((_, failure) -> {
            open.remove(node);
            trace.require(failure == null, () -> "REPLIES: a client of " + node + " fails: " + failure);
        }).copy();
    }

    boolean isWaitingOn(Node node) {
        return open.contains(node);
    }

    static JsonRpcClient.Reply reply(JsonRpcClient client, JsonNode id) throws IOException {
        while (!client.closedWithin(Duration.ZERO)) {
            JsonRpcClient.Reply reply = client.replyUnlessClosed(id);
            if (reply != null) {
                return reply;
            }
        }
        throw new EOFException();
    }

    static JsonRpcClient.Reply call(JsonRpcClient client, String method, String parameters) throws IOException {
        return reply(client, client.request(method, Json.of("[" + parameters + "]")));
    }

    /** The result of a request that a fault may keep from succeeding. */
    static JsonNode result(JsonRpcClient.Reply reply) throws IOException {
        if (reply.result() == null) {
            throw new IOException(reply.toString());
        }
        return reply.result();
    }

    private Write send(JsonRpcClient client, String... operations) {
        String key = "key" + keys.incrementAndGet();
        outcomes.put(key, Outcome.UNKNOWN);
        return new Write(key, client.request("transact", Json.of(Stream.concat(Stream.of("'" + database + "'", insert(key), select(key)),
                Stream.of(operations)).collect(Collectors.joining(",", "[", "]")))));
    }

    private Outcome await(JsonRpcClient client, Write write) throws IOException {
        JsonRpcClient.Reply reply = reply(client, write.id);
        trace.add("-- " + database + " " + write.key + ": " + reply);
        if (reply.result() == null) {
            return Outcome.UNKNOWN;
        }
        trace.require(reply.result().findValuesAsText("k").equals(List.of(write.key)), () -> "REPLIES: " + write.key + " is answered by " + reply);
        Outcome outcome = reply.result().findValue("error") == null ? Outcome.ACKNOWLEDGED : Outcome.REFUSED;
        outcomes.put(write.key, outcome);
        JsonNode read = outcome == Outcome.REFUSED ? null : call(client, "transact", "'" + database + "'," + select(write.key)).result();
        trace.require(read == null || read.findValue("k") != null, () -> "READS: the server that has acknowledged " + write.key + " does not show it");
        return outcome;
    }

    /** @param operations follow the insert */
    CompletableFuture<Outcome> write(Node node, String... operations) {
        return play(node, client -> await(client, send(client, operations)));
    }

    CompletableFuture<Outcome> openGate(Node node, String gate) {
        return write(node, insert(gate));
    }

    /** Sends two writes at once, of which the second is valid only after the first. */
    CompletableFuture<Outcome> pipeline(Node node, Random random) {
        UUID row = new UUID(random.nextLong(), keys.incrementAndGet());
        String insert = "{'op':'insert','table':'named','uuid':'%1$s','row':{'name':'%1$s'}}".formatted(row);
        String where = "'table':'named','where':[['name','==','%s']]".formatted(row);
        List<String> writes = switch (random.nextInt(3)) {
            case 0 -> List.of(insert, "{'op':'insert','table':'named','row':{'name':'to %1$s','ref':['uuid','%1$s']}}".formatted(row));
            case 1 -> List.of(insert, "{'op':'wait','timeout':0," + where + ",'columns':['name'],'until':'!=','rows':[]}");
            default -> List.of(insert, "{'op':'delete'," + where + "}", "{'op':'insert','table':'named','row':{'name':'%s'}}".formatted(row));
        };
        return play(node, client -> {
            for (String earlier : writes.subList(0, writes.size() - 2)) {
                if (await(client, send(client, earlier)) != Outcome.ACKNOWLEDGED) {
                    return Outcome.UNKNOWN;
                }
            }
            Write first = send(client, writes.get(writes.size() - 2));
            Write second = send(client, writes.getLast());
            Outcome outcome = await(client, first) == Outcome.ACKNOWLEDGED ? await(client, second) : Outcome.UNKNOWN;
            trace.require(outcome != Outcome.REFUSED, () -> "PIPELINE: " + node + " refuses " + second.key + ", which is valid after " + first.key);
            return outcome;
        });
    }

    /** A holder's assert succeeds. One that has blocked fails once the holder has been told that the lock is stolen. */
    CompletableFuture<Outcome> assertLock(Node holder, Node thief) {
        String lock = database + keys.incrementAndGet();
        String assertion = "{'op':'assert','lock':'" + lock + "'}";
        return play(holder, client -> {
            call(client, "steal", "'" + lock + "'");
            Write blocked = send(client, waitFor(lock, true), assertion);
            Outcome first = await(client, send(client, assertion));
            if (first != Outcome.ACKNOWLEDGED) {
                trace.require(first == Outcome.UNKNOWN || isStolen(client), () -> "LOCKS: the holder of " + lock + " on " + holder + " cannot assert it");
                return Outcome.UNKNOWN;
            }
            try (JsonRpcClient other = thief.connect()) {
                call(other, "steal", "'" + lock + "'");
                if (!isStolen(client) || await(client, send(client, insert(lock))) != Outcome.ACKNOWLEDGED) {
                    return Outcome.UNKNOWN;
                }
                Outcome last = await(client, blocked);
                boolean isRegained = client.takeNotifications().stream().anyMatch(notice -> notice.path("method").asText().equals("locked"));
                trace.require(last != Outcome.ACKNOWLEDGED || isRegained, () -> "LOCKS: " + blocked.key + " asserts " + lock + " after it was stolen");
                return last;
            }
        });
    }

    private static boolean isStolen(JsonRpcClient client) throws IOException {
        for (long endNs = System.nanoTime() + NOTICE_LIMIT.toNanos(); System.nanoTime() < endNs; Waiting.pause(SimulatedCluster.POLL_MS)) {
            call(client, "echo", "");
            List<JsonNode> notices = client.takeNotifications();
            if (!notices.isEmpty()) {
                if (!notices.getLast().path("method").asText().equals("stolen")) {
                    throw new IOException("the lock has come back, so nothing can be concluded");
                }
                return true;
            }
        }
        return false;
    }

    /** All clients connect first, because a conversion closes a connection that has not yet declared itself change-aware. */
    List<CompletableFuture<Outcome>> convertAtOnce(List<Node> nodes, int next) {
        Phaser connected = new Phaser(nodes.size());
        return nodes.stream().map(node -> convert(node, next, connected).whenComplete((_, _) -> connected.forceTermination())).toList();
    }

    /** Versions must be requested in rising order, and only when all requests for earlier ones have ended. */
    CompletableFuture<Outcome> convert(Node node, int next) {
        return convert(node, next, new Phaser(1));
    }

    private CompletableFuture<Outcome> convert(Node node, int next, Phaser connected) {
        return play(node, client -> {
            connected.arriveAndAwaitAdvance();
            JsonRpcClient.Reply reply = call(client, "convert", "'" + database + "'," + schema(database, next));
            trace.add("-- " + database + " version " + next + " on " + node + ": " + reply);
            version.accumulateAndGet(reply.error() == null ? next : 0, Math::max);
            return reply.error() == null ? Outcome.ACKNOWLEDGED : Outcome.REFUSED;
        });
    }

    /** Why a node's contents are not what the clients were told; null if they are. */
    String fault(Node node) throws IOException {
        Map<String, Outcome> told = Map.copyOf(outcomes);
        int converted = version.get();
        try (JsonRpcClient client = node.connect()) {
            JsonRpcClient.Reply read = client.replyUnlessClosed(client.request("transact",
                    Json.of("['" + database + "',{'op':'select','table':'t','where':[],'columns':['_uuid','k']}]")));
            if (read == null) {
                // A node that has crashed keeps its sockets until its next start.
                trace.require(!node.isUp() || client.closedWithin(Duration.ZERO), () -> "READS: " + node + " does not answer a read of " + database);
                throw new EOFException();
            }
            JsonNode rows = read.result();
            JsonNode schema = call(client, "get_schema", "'" + database + "'").result();
            if (rows == null || schema == null) {
                return "RECOVERY: " + node + " does not serve " + database;
            } else if (Integer.parseInt(schema.get("version").asText().substring("1.0.".length())) < converted) {
                return "WRITES: " + node + " has " + schema + " after the conversion to version " + converted;
            }
            List<String> stored = rows.findValuesAsText("k");
            return told.keySet().stream().filter(key -> {
                int count = Collections.frequency(stored, key);
                return count > 1 || told.get(key) == (count == 0 ? Outcome.ACKNOWLEDGED : Outcome.REFUSED);
            }).map(key -> "WRITES: " + key + " was " + told.get(key) + ", and " + node + " has it " + Collections.frequency(stored, key) + " times")
                    .findFirst().orElse(null);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
