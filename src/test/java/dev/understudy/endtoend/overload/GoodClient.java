package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerProcess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A well-behaved client. It replicates the columns that any client changes, reads promptly, answers echoes and never reconnects. Like a hypervisor it has only
 * some of the flows, so that it can keep up. Thread-safe.
 */
final class GoodClient {
    private static final Map<String, String> COLUMNS = Map.of("Global", "'counter','writes'", "Group", "'addresses'", "Flow", "'priority'");

    private final JsonRpcClient client;
    /** The atoms of each cell, by row UUID and column. Cells with the default value are absent. */
    private final Map<String, Set<String>> replica = new HashMap<>();
    private volatile String lastId;
    private int writes;

    GoodClient(JsonRpcClient client) {
        this.client = client;
        String tables = COLUMNS.keySet().stream().map(table -> "'" + table + "':[{'columns':[" + COLUMNS.get(table) + "]," + where(table) + "}]")
                .collect(Collectors.joining(","));
        apply(client.call("monitor_cond_since", Json.of("['db',0,{" + tables + "},'" + Flows.NO_ID + "']")).expectResult());
    }

    private static String where(String table) {
        return "'where':[" + (table.equals("Flow") ? Flows.inStage(0) : "") + "]";
    }

    /** The last transaction that the replica has. Does not wait for a pending write. */
    String lastId() {
        return lastId;
    }

    synchronized int writes() {
        return writes;
    }

    synchronized void write() {
        Flows.commit(client, "{'op':'mutate','table':'Global','where':[],'mutations':[['writes','+=',1]]}");
        writes++;
        catchUp();
    }

    synchronized void catchUp() {
        client.call("echo", Json.array()).expectResult();
        for (JsonNode notification : client.takeNotifications()) {
            assertEquals("update3", notification.get("method").asText());
            apply(notification.get("params"));
        }
    }

    private void apply(JsonNode update) {
        lastId = update.get(1).asText();
        update.get(2).forEach(table -> table.properties().forEach(row -> {
            assertFalse(row.getValue().has("insert") || row.getValue().has("delete"), () -> "no client inserts or deletes a row: " + row);
            row.getValue().forEach(columns -> merge(replica, row.getKey(), columns));
        }));
    }

    /** A number replaces the old value. A set lists the elements to toggle. */
    private static void merge(Map<String, Set<String>> cells, String uuid, JsonNode columns) {
        columns.properties().forEach(column -> cells.compute(uuid + " " + column.getKey(), (_, old) -> {
            JsonNode value = column.getValue();
            if (value.isNumber()) {
                return value.asLong() == 0 ? null : Set.of(value.asText());
            }
            Set<String> atoms = old == null ? new HashSet<>() : old;
            for (JsonNode atom : value.isArray() ? value.get(1) : Json.array(value)) {
                if (!atoms.remove(atom.asText())) {
                    atoms.add(atom.asText());
                }
            }
            return atoms.isEmpty() ? null : atoms;
        }));
    }

    /** Reads the database with {@code select}, in the form of a replica. */
    static Map<String, Set<String>> cells(ServerProcess server) {
        Map<String, Set<String>> cells = new HashMap<>();
        try (JsonRpcClient reader = server.connect()) {
            COLUMNS.forEach((table, columns) -> Flows.commit(reader,
                    "{'op':'select','table':'" + table + "'," + where(table) + ",'columns':['_uuid'," + columns + "]}")
                    .at("/0/rows").forEach(row -> merge(cells, ((ObjectNode) row).remove("_uuid").get(1).asText(), row)));
        }
        return cells;
    }

    /** Names the first cells in which the replica differs. */
    synchronized List<String> differences(Map<String, Set<String>> cells) {
        return Stream.concat(cells.keySet().stream(), replica.keySet().stream())
                .filter(cell -> !Objects.equals(cells.get(cell), replica.get(cell))).distinct().limit(10).toList();
    }
}
