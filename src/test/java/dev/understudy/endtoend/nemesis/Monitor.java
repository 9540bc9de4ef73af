package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A client that keeps a replica with monitor_cond_since, and chooses servers as Open vSwitch's IDL does: connected, the leader if that is required, and with
 * an index that is not below the highest one seen. For one thread.
 */
final class Monitor {
    /** A server may hold a monitor request for 4 s while it catches up. */
    static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(1);
    private static final String SERVER_REQUEST = "['_Server','server',{'Database':{'columns':['name','connected','leader','index']}}]";
    private static final String TABLES = "{'State':[{'columns':['n','last','sum']}],'Key':[{'columns':['key','value']}],'Entry':[{'columns':['write']}]}";

    private final String name;
    private final History history;
    private final boolean needsLeader;
    private final Map<String, Map<String, Map<String, Object>>> tables = Map.of("State", new HashMap<>(), "Key", new HashMap<>(), "Entry", new HashMap<>());
    private long rowSum;
    private String lastTransaction = "00000000-0000-0000-0000-000000000000";
    private long highestIndex;

    Monitor(String name, History history, boolean needsLeader) {
        this.name = name;
        this.history = history;
        this.needsLeader = needsLeader;
    }

    /** Follows one server for the given time, or until it fails or becomes unusable. */
    void follow(Session session, long durationMs) throws IOException {
        Client client = session.client();
        session.requireUsable(needsLeader);
        client.call("set_db_change_aware", "[true]", SILENCE_LIMIT);
        checkServer(session, client.call("monitor", SERVER_REQUEST, SILENCE_LIMIT));
        List<Object> reply = Json.list(client.call("monitor_cond_since",
                "['" + Queries.DATABASE + "','data'," + TABLES + ",'" + lastTransaction + "']", PATIENCE));
        // Notifications that came before the reply are handled before it.
        for (Map<String, Object> notification : client.takeNotifications()) {
            take(session, notification);
        }
        apply(session, reply, !(Boolean) reply.getFirst());
        long endMs = history.nowMs() + durationMs;
        while (history.nowMs() < endMs) {
            take(session, client.notification(SILENCE_LIMIT));
        }
    }

    private void take(Session session, Map<String, Object> notification) throws IOException {
        List<Object> params = Json.list(notification.get("params"));
        switch ((String) notification.get("method")) {
            case "update" -> checkServer(session, params.get(1));
            case "update3" -> apply(session, params, false);
            default -> throw new IOException("the monitor has ended: " + notification);
        }
    }

    private void checkServer(Session session, Object update) throws IOException {
        for (Object change : Json.map(Json.map(update).get("Database")).values()) {
            Map<String, Object> columns = Json.map(Json.map(change).get("new"));
            if (columns == null) {
                throw new IOException("the database was removed");
            }
            if (Queries.DATABASE.equals(columns.get("name"))) {
                Queries.ServerRow row = Queries.ServerRow.of(columns);
                if (!row.isConnected() || (needsLeader && !row.isLeader()) || (row.index() != 0 && row.index() < highestIndex)) {
                    throw new IOException("not usable: " + row);
                }
                if (row.index() != 0) {
                    highestIndex = row.index();
                    history.add(new Event.IndexSeen(name, session.name(), highestIndex));
                }
            }
        }
    }

    /** @param message a reply or the params of a notification; both have the transaction id second and the changes third */
    private void apply(Session session, List<Object> message, boolean isDownload) {
        if (isDownload) {
            tables.values().forEach(Map::clear);
            rowSum = 0;
        }
        lastTransaction = (String) message.get(1);
        Json.map(message.get(2)).forEach((table, rows) -> Json.map(rows).forEach((uuid, change) -> applyRow(tables.get(table), uuid, Json.map(change))));
        State state = Queries.state(tables.get("State").values(), tables.get("Key").values());
        history.add(new Event.Replica(name, session.name(), isDownload, state, tables.get("Entry").size(), rowSum));
    }

    private void applyRow(Map<String, Map<String, Object>> table, String uuid, Map<String, Object> change) {
        Map<String, Object> old = Objects.requireNonNullElse(table.remove(uuid), Map.of());
        rowSum -= Queries.number(old, "write");
        if (!change.containsKey("delete")) {
            Map<String, Object> row = new HashMap<>(change.containsKey("modify") ? old : Map.of());
            change.values().forEach(columns -> row.putAll(Json.map(columns)));
            table.put(uuid, row);
            rowSum += Queries.number(row, "write");
        }
    }
}
