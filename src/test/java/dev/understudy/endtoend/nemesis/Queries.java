package dev.understudy.endtoend.nemesis;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The database of the workload: its schema, and the requests that read and change it. */
final class Queries {
    static final String DATABASE = "OVN_Northbound";
    static final String LOCK = "fence";
    private static final Path NORTHBOUND_SCHEMA = Path.of("/usr/share/ovn/ovn-nb.ovsschema");
    /** Large enough that cluster members send the entry in pieces. */
    private static final int BLOB_BYTES = 1_300_000;
    private static final String SELECT_STATE = "{'op':'select','table':'State','where':[],'columns':['n','last','sum']},"
            + "{'op':'select','table':'Key','where':[],'columns':['key','value']}";

    private Queries() {
    }

    /** A database's row in _Server. The index is 0 if the server reports none. */
    record ServerRow(boolean isConnected, boolean isLeader, long index) {
        static ServerRow of(Map<String, Object> row) {
            return new ServerRow((Boolean) row.get("connected"), (Boolean) row.get("leader"), row.get("index") instanceof Long index ? index : 0);
        }
    }

    /** Adds the workload's tables to OVN's, which ovn-ctl needs. Each version has a column of its own, so that a conversion has something to do. */
    static String schema(int version) throws IOException {
        ObjectNode tables = (ObjectNode) Json.of("""
                {'State':{'maxRows':1,'columns':{'n':{'type':'integer'},'last':{'type':'integer'},'sum':{'type':'integer'}}},
                 'Key':{'columns':{'key':{'type':'integer'},'value':{'type':'integer'}}},
                 'Entry':{'columns':{'write':{'type':'integer'},'unused%d':{'type':'integer'}}},
                 'Blob':{'columns':{'text':{'type':'string'}}}}
                """.formatted(version));
        tables.forEach(table -> ((ObjectNode) table).put("isRoot", true));
        ObjectNode schema = (ObjectNode) Json.parse(Files.readString(NORTHBOUND_SCHEMA));
        ((ObjectNode) schema.get("tables")).setAll(tables);
        // A cluster refuses to convert to a schema with ephemeral columns.
        schema.findParents("ephemeral").forEach(column -> ((ObjectNode) column).remove("ephemeral"));
        return schema.put("version", "1.0." + version).toString();
    }

    private static String transaction(String operations) {
        return "['" + DATABASE + "'," + operations + "]";
    }

    /** Inserts the rows of the initial state, unless an earlier attempt has done so. */
    static boolean initialize(Client client, Duration limit) throws IOException {
        String keys = IntStream.range(0, State.KEYS).mapToObj(",{'op':'insert','table':'Key','row':{'key':%d}}"::formatted).collect(Collectors.joining());
        client.send("transact", transaction("{'op':'insert','table':'State','row':{}},{'op':'insert','table':'Blob','row':{}}" + keys));
        Client.Reply reply = client.reply(limit);
        return reply.committed() || String.valueOf(reply.result()).contains("constraint violation");
    }

    /** The transaction that {@link State#after} models. Its result starts with the state before it. */
    static String write(long id, boolean isFenced, boolean isLarge) {
        return transaction(SELECT_STATE + (isFenced ? ",{'op':'assert','lock':'" + LOCK + "'}" : "")
                + ",{'op':'mutate','table':'State','where':[],'mutations':[['n','+=',1],['sum','+='," + id + "]]}"
                + ",{'op':'update','table':'State','where':[],'row':{'last':" + id + "}}"
                + ",{'op':'update','table':'Key','where':[['key','=='," + State.keyOf(id) + "]],'row':{'value':" + id + "}}"
                + ",{'op':'insert','table':'Entry','row':{'write':" + id + "}}"
                + (isLarge ? ",{'op':'update','table':'Blob','where':[],'row':{'text':'" + blob(id + ",") + "'}}" : ""));
    }

    private static String blob(String unit) {
        return unit.repeat(BLOB_BYTES / unit.length());
    }

    static State read(Client client, Duration limit) throws IOException {
        return stateIn(client.call("transact", transaction(SELECT_STATE), limit));
    }

    static State stateIn(Object result) throws IOException {
        return state(rows(result, 0), rows(result, 1));
    }

    /** Builds a state from the rows of State and Key. Missing rows and columns count as 0, as in a database that is not yet initialized. */
    static State state(Iterable<Map<String, Object>> stateRows, Iterable<Map<String, Object>> keyRows) {
        List<Long> keys = new ArrayList<>(State.INITIAL.keys());
        keyRows.forEach(row -> keys.set((int) number(row, "key"), number(row, "value")));
        Map<String, Object> row = stateRows.iterator().hasNext() ? stateRows.iterator().next() : Map.of();
        return new State(number(row, "n"), number(row, "last"), number(row, "sum"), List.copyOf(keys));
    }

    static long number(Map<String, Object> row, String column) {
        return (Long) row.getOrDefault(column, 0L);
    }

    static ServerRow serverRow(Client client, Duration limit) throws IOException {
        List<Map<String, Object>> rows = rows(client.call("transact", "['_Server',{'op':'select','table':'Database','where':[['name','==','" + DATABASE
                + "']],'columns':['connected','leader','index']}]", limit), 0);
        if (rows.isEmpty()) {
            throw new IOException("the server does not have the database");
        }
        return ServerRow.of(rows.getFirst());
    }

    static Event.Dump dump(String server, Client client, Duration limit) throws IOException {
        // With _uuid, equal rows are not merged.
        Object result = client.call("transact", transaction(SELECT_STATE + ",{'op':'select','table':'Entry','where':[],'columns':['_uuid','write']}"
                + ",{'op':'select','table':'Blob','where':[],'columns':['text']}"), limit);
        boolean isBlobIntact = rows(result, 3).stream().map(row -> (String) row.get("text"))
                .allMatch(text -> text.isEmpty() || (text.contains(",") && text.equals(blob(text.substring(0, text.indexOf(',') + 1)))));
        return new Event.Dump(server, stateIn(result), rows(result, 2).stream().map(row -> number(row, "write")).toList(), isBlobIntact);
    }

    private static List<Map<String, Object>> rows(Object result, int operation) throws IOException {
        if (Json.list(result).get(operation) instanceof Map<?, ?> selected && selected.get("rows") instanceof List<?> rows) {
            return rows.stream().map(Json::map).toList();
        }
        throw new IOException("select failed: " + result);
    }
}
