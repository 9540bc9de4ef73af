package dev.understudy.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.JsonRpcClient;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The contents of a database as one line for each cell, so that a client's copy can be compared with them, however that writes sets and maps. */
final class Cells {
    private Cells() {}

    /** Of an object by table, row and column. */
    static Set<String> of(JsonNode tables) {
        Set<String> cells = new TreeSet<>();
        tables.forEachEntry((table, rows) -> rows.forEachEntry((uuid, row) -> add(cells, table, uuid, row)));
        return cells;
    }

    /** Of all tables that a schema names, as a server has them. */
    static Set<String> of(JsonRpcClient server, JsonNode schema) {
        Set<String> cells = new TreeSet<>();
        schema.get("tables").forEachEntry((table, _) -> server
                .transact("['" + schema.get("name").asText() + "',{'op':'select','table':'" + table + "','where':[]}]").get(0).get("rows")
                .forEach(row -> add(cells, table, row.get("_uuid").get(1).asText(), row)));
        return cells;
    }

    private static void add(Set<String> cells, String table, String uuid, JsonNode row) {
        row.forEachEntry((column, datum) -> {
            Stream<JsonNode> elements = List.of("set", "map").contains(datum.path(0).asText()) ? datum.get(1).valueStream() : Stream.of(datum);
            if (!column.startsWith("_")) {
                cells.add(table + " " + uuid + " " + column + " " + elements.map(JsonNode::toString).sorted().toList());
            }
        });
    }
}
