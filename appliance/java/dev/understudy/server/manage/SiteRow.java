package dev.understudy.server.manage;

import java.util.List;

/**
 * One server of one database in the site table. Its members are part of the JSON interface; those that are not known are null.
 *
 * @param instance the instance of this host that reported the row; only the {@code understudy} command sets it
 * @param address of a cluster's member
 * @param local whether this is the server that was asked
 * @param health as the server reported it just now; else {@link #UNREACHABLE}, {@link #UNKNOWN} or {@link #STOPPED}
 */
public record SiteRow(String instance, String database, String server, String address, boolean local, String role, String health, Boolean drained,
        Long lagRecords, Long clients, String version) {
    public static final String UNREACHABLE = "unreachable";
    /** The server is connected, but cannot report its health. */
    public static final String UNKNOWN = "unknown";
    public static final String STOPPED = "stopped";
    public static final String STANDALONE = "standalone";
    public static final String RELAY = "relay";

    /** The JSON form of the table. */
    public record Site(List<SiteRow> site) {}

    /** The row of an instance that reports no rows itself. */
    public static SiteRow ofInstance(String instance, String health) {
        return new SiteRow(instance, null, null, null, true, null, health, null, null, null, null);
    }

    public SiteRow from(String reporter) {
        return new SiteRow(reporter, database, server, address, local, role, health, drained, lagRecords, clients, version);
    }

    /** Whether an operator can mean this server by a word. */
    public boolean isNamed(String word) {
        return server != null && Topology.isNamed(word, server, address);
    }

    /** The server's name in the table. */
    public String label() {
        return Topology.label(server, address);
    }
}
