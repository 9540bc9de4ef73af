package dev.understudy.relay.replication;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.nio.charset.StandardCharsets;

/**
 * Decides from a server's {@code _Server} whether its database may be followed, by the rules of Open vSwitch's clients. The server must belong to the
 * required cluster, be connected, and have at least the highest index that was seen on any server before. Not thread-safe.
 */
public final class SourceCheck {
    private static final byte[] TABLES =
            "{\"Database\":[{\"columns\":[\"name\",\"model\",\"connected\",\"schema\",\"cid\",\"index\"]}]}".getBytes(StandardCharsets.US_ASCII);

    private final String database;
    private String clusterId;
    private SourceRows rows = new SourceRows();
    private volatile Seen seen = Seen.NOTHING;
    private boolean staysWithCluster;
    private boolean hasSeveralRemotes;

    /**
     * How far the source had come on the servers that were accepted.
     *
     * @param clusterId null if none of them was in a cluster
     */
    public record Seen(String clusterId, long index) {
        public static final Seen NOTHING = new Seen(null, 0);
    }

    public SourceCheck(String database) {
        this.database = database;
    }

    /** Writes the parameters of the "monitor_cond" request whose reply and updates {@link #update} takes. */
    public static JsonWriter writeMonitor(JsonWriter params) {
        return params.value(SourceRequests.SERVER).raw(SourceRequests.serverMonitorId()).raw(TABLES);
    }

    /** @param id from {@code cid:UUID}; null accepts any server */
    public void requireCluster(String id) {
        clusterId = id;
    }

    void setSeveralRemotes(boolean several) {
        hasSeveralRemotes = several;
    }

    /**
     * Continues from what an earlier process saw. From now on, only the first cluster that was seen is accepted, because indexes hold only within it.
     * A standalone server is accepted only as the sole remote, because a stale standby looks just like its active server.
     */
    void stayWith(Seen earlier) {
        seen = earlier;
        staysWithCluster = true;
    }

    /** Thread-safe. */
    Seen seen() {
        return seen;
    }

    /** Starts on a new connection. */
    public void reset() {
        rows = new SourceRows();
    }

    /** Takes a &lt;table-updates2&gt;. Returns why the server must be left, or null. */
    public String update(JsonReader updates) {
        rows.update(updates);
        SourceRow row = rows.find(database);
        if (row == null) {
            return "server does not have " + database + " database";
        } else if (clusterId != null && !clusterId.equalsIgnoreCase(row.clusterId())) {
            return otherCluster(clusterId);
        } else if (staysWithCluster && seen.clusterId() != null && row.schema() != null && !seen.clusterId().equals(row.clusterId())) {
            return otherCluster(seen.clusterId());
        } else if (staysWithCluster && hasSeveralRemotes && row.model().equals(SourceRow.STANDALONE)) {
            return "database server is not in a cluster, and may be a stale backup";
        }
        String obstacle = row.obstacle(seen.index());
        if (obstacle == null && row.index() != null) {
            seen = new Seen(row.clusterId(), Math.max(seen.index(), row.index()));
        }
        return obstacle;
    }

    /** Returns why a server that refuses the monitor must be left, or null. */
    public String withoutMonitor() {
        return clusterId == null ? null : otherCluster(clusterId);
    }

    private static String otherCluster(String id) {
        return "database server is not in cluster " + id + "; trying another server";
    }

    /** The schema that the server reports. Call only if it may be followed. */
    String schema() {
        return rows.find(database).schema();
    }
}
