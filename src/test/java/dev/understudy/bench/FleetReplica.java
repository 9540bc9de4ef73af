package dev.understudy.bench;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The rows that a client holds after all that it was sent. Only for checking: it parses everything. */
final class FleetReplica {
    private static final Set<String> DEFAULTS = Set.of("\"\"", "0", "false", "[\"uuid\",\"" + FleetClient.NO_ID + "\"]");

    private final JsonNode tables;
    /** By table and UUID: each column that has no default value, with its elements or pairs. */
    private final Map<String, Map<String, Map<String, Map<String, String>>>> rows = new TreeMap<>();

    private FleetReplica(JsonNode schema) {
        tables = schema.get("tables");
    }

    /**
     * Compares a client's replica with the database: its rows with a select for each clause, which uses none of the monitors' indexes, and their values with a
     * new download.
     */
    static void check(FleetClient client, JsonNode schema, FleetRpc rpc) throws IOException {
        FleetReplica held = new FleetReplica(schema);
        for (ByteArrayOutputStream stream : client.streams()) {
            held.read(stream.toByteArray());
        }
        FleetReplica fresh = new FleetReplica(schema);
        fresh.apply(rpc.call("monitor_cond", "['OVN_Southbound','check'," + client.requests() + "]"));
        rpc.call("monitor_cancel", "['check']");
        for (Map.Entry<String, JsonNode> table : Json.of(client.requests()).properties()) {
            Set<String> selected = new HashSet<>();
            JsonNode where = table.getValue().get(0).path("where");
            for (JsonNode clause : where.isMissingNode() ? Json.of("[true]") : where) {
                rpc.select(table.getKey(), "[" + clause + "]", "'_uuid'").forEach(row -> selected.add(row.get("_uuid").get(1).asText()));
            }
            if (!held.table(table.getKey()).keySet().equals(selected) || !held.table(table.getKey()).equals(fresh.table(table.getKey()))) {
                throw new IOException("the replica of hypervisor " + client.hypervisor() + " differs from the database in " + table.getKey());
            }
        }
    }

    private void read(byte[] stream) throws IOException {
        try (JsonParser messages = Json.MAPPER.createParser(stream)) {
            for (JsonNode message = messages.readValueAsTree(); message != null; message = messages.readValueAsTree()) {
                JsonNode result = message.path("result");
                if (result.path(0).isBoolean()) {
                    if (!result.get(0).asBoolean()) {
                        rows.clear();
                    }
                    apply(result.get(2));
                } else if (message.path("method").asText().equals("update3")) {
                    apply(message.get("params").get(2));
                }
            }
        } catch (JsonParseException e) {
            // The connection may have ended within a message, which the client has not applied either.
            if (e.getProcessor().currentLocation().getByteOffset() < stream.length) {
                throw e;
            }
        }
    }

    private Map<String, Map<String, Map<String, String>>> table(String name) {
        return rows.computeIfAbsent(name, any -> new HashMap<>());
    }

    private void apply(JsonNode update) throws IOException {
        for (Map.Entry<String, JsonNode> table : update.properties()) {
            Map<String, Map<String, Map<String, String>>> held = table(table.getKey());
            for (Map.Entry<String, JsonNode> row : table.getValue().properties()) {
                Map.Entry<String, JsonNode> change = row.getValue().properties().iterator().next();
                if (held.containsKey(row.getKey()) == change.getKey().startsWith("in")) {
                    throw new IOException(change.getKey() + " of " + table.getKey() + " " + row.getKey() + " does not fit the replica");
                } else if (change.getKey().equals("delete")) {
                    held.remove(row.getKey());
                } else {
                    Map<String, Map<String, String>> columns = held.computeIfAbsent(row.getKey(), any -> new HashMap<>());
                    change.getValue().properties().forEach(column -> change(table.getKey(), columns, column.getKey(), column.getValue()));
                }
            }
        }
    }

    private void change(String table, Map<String, Map<String, String>> columns, String column, JsonNode value) {
        JsonNode type = tables.get(table).get("columns").get(column).get("type");
        Map<String, String> elements = columns.computeIfAbsent(column, any -> new HashMap<>());
        if (type.path("max").asText("1").equals("1")) {
            elements.clear();
        }
        String form = value.path(0).asText();
        for (JsonNode element : form.equals("set") || form.equals("map") ? value.get(1) : Json.array(value)) {
            String key = (form.equals("map") ? element.get(0) : element).toString();
            elements.merge(key, form.equals("map") ? element.get(1).toString() : "", (old, other) -> old.equals(other) ? null : other);
        }
        if (elements.isEmpty() || type.path("min").asInt(1) == 1 && DEFAULTS.containsAll(elements.keySet())) {
            columns.remove(column);
        }
    }
}
