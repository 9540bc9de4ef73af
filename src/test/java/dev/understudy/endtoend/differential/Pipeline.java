package dev.understudy.endtoend.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.JsonRpcClient.Reply;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Random transactions that Open vSwitch executes one by one, and that another server then gets in bursts, without waiting for replies. The results must agree.
 * The other server is told which UUIDs to give its rows, so that a request can name a row before its insert is answered. Row versions are not compared.
 */
final class Pipeline {
    private static final int BURST_TRANSACTIONS = 50;
    private static final String VERSION = "_version";

    private final SchemaPlan schema;
    private final Replica replica = new Replica(new HashMap<>());
    private final RandomTransaction transactions;
    private final List<Step> steps = new ArrayList<>();

    private record Step(List<JsonNode> operations, Reply expected) {}

    Pipeline(long seed, String database) {
        Dice dice = new Dice(seed);
        schema = new RandomSchema(dice, true).draw(database);
        transactions = new RandomTransaction(dice, schema, replica);
    }

    SchemaPlan schema() {
        return schema;
    }

    /** Has Open vSwitch execute transactions. Ends early at one of its known faults: a crash, or a dangling weak reference. Returns how many it kept. */
    int record(JsonRpcClient peer, int count) {
        ObjectNode tables = Json.NODES.objectNode();
        schema.tables().forEach(table -> tables.putObject(table.name()));
        peer.call("monitor", Json.array(Json.text(schema.name()), Json.text("all"), tables)).expectResult();
        lock(peer);
        try {
            while (steps.size() < count) {
                List<JsonNode> operations = steps.size() % BURST_TRANSACTIONS == BURST_TRANSACTIONS - 1 ? schema.everything() : transactions.draw();
                if (operations.stream().allMatch(this::isComparable) && !record(peer, operations)) {
                    break;
                }
            }
        } catch (UncheckedIOException crash) {
            System.out.println("the peer has crashed after " + steps.size() + " transactions");
        }
        return steps.size();
    }

    /** Each server has its own row versions. Open vSwitch's monitors round reals to 15 digits, so a relay of it lacks the exact results of arithmetic. */
    private boolean isComparable(JsonNode operation) {
        return !operation.toString().contains(VERSION) && schema.tables().stream().filter(table -> table.name().equals(operation.path("table").asText()))
                .flatMap(table -> table.columns().stream()).filter(column -> column.type().key().atomic() == BaseType.Atomic.REAL)
                .noneMatch(column -> operation.path("mutations").valueStream()
                        .anyMatch(mutation -> mutation.path(0).asText().equals(column.name()) && mutation.path(1).asText().endsWith("=")));
    }

    private boolean record(JsonRpcClient peer, List<JsonNode> operations) {
        Reply reply = peer.replyUnlessClosed(peer.request("transact", params(operations)));
        if (reply == null || schema.danglingReference(peer.transact(params(schema.everything()))).isPresent()) {
            return false;
        }
        JsonNode results = reply.expectResult();
        results.findValues("uuid").forEach(uuid -> replica.born(uuid.path(1).asText()));
        peer.takeNotifications().forEach(update -> replica.apply(update.at("/params/1")));
        steps.add(new Step(fails(results) ? operations : withUuids(operations, results), reply));
        return true;
    }

    private static boolean fails(JsonNode results) {
        return results.valueStream().anyMatch(result -> result.has("error"));
    }

    /** A name may be used before its insert, where an explicit UUID does not apply yet. So the names are replaced too. */
    private static List<JsonNode> withUuids(List<JsonNode> operations, JsonNode results) {
        for (int i = 0; i < operations.size(); i++) {
            if (results.get(i).has("uuid")) {
                ((ObjectNode) operations.get(i)).set("uuid", results.get(i).at("/uuid/1"));
            }
        }
        String text = operations.toString();
        for (JsonNode operation : operations) {
            if (operation.has("uuid-name")) {
                text = text.replace("[\"named-uuid\"," + operation.get("uuid-name") + "]", "[\"uuid\"," + operation.get("uuid") + "]");
            }
        }
        return Json.parse(text).valueStream().toList();
    }

    /** Sends the recorded transactions to a server whose database is empty. */
    void replay(JsonRpcClient other) {
        lock(other);
        Renaming renaming = new Renaming();
        Comparison comparison = new Comparison(renaming);
        for (int from = 0; from < steps.size(); from += BURST_TRANSACTIONS) {
            List<Step> burst = steps.subList(from, Math.min(steps.size(), from + BURST_TRANSACTIONS));
            List<JsonNode> ids = burst.stream().map(step -> other.request("transact", params(step.operations()))).toList();
            for (int i = 0; i < burst.size(); i++) {
                Step step = burst.get(i);
                Reply reply = other.reply(ids.get(i));
                try {
                    renaming.requestFromPeer(step.operations().toString());
                    comparison.outcome(step.expected(), reply);
                    // A relay refuses a lock that the client lacks by itself, so the results before that come from its copy.
                    if (!fails(step.expected().result()) || !reply.result().findValuesAsText("error").contains("not owner")) {
                        comparison.transaction(step.operations(), withoutVersions(step.expected().result()), withoutVersions(reply.result()));
                    }
                } catch (Disagreement e) {
                    throw new Disagreement("transaction %d: %s\n  request: %s\n  peer's reply:  %s\n  other's reply: %s\n  schema: %s"
                            .formatted(from + i, e.getMessage(), step.operations(), step.expected(), reply, schema.json()));
                }
            }
        }
    }

    private static JsonNode withoutVersions(JsonNode results) {
        results.findParents(VERSION).forEach(row -> ((ObjectNode) row).remove(VERSION));
        return results;
    }

    private void lock(JsonRpcClient client) {
        if (!client.call("lock", Json.array(Json.text(RandomTransaction.heldLock(schema)))).expectResult().get("locked").asBoolean()) {
            client.notification(PipelinedDifferentialTest.LIMIT);
        }
    }

    private JsonNode params(List<JsonNode> operations) {
        return Json.array(Json.text(schema.name())).addAll(operations);
    }
}
