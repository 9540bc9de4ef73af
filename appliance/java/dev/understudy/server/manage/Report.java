package dev.understudy.server.manage;

import java.util.List;

/**
 * A server's present state for one database.
 *
 * @param clients its client connections, to all its databases
 * @param peers the other servers that it knows of
 */
record Report(String role, String health, boolean drained, long clients, String version, List<Peer> peers) {
    /** @param lagRecords null if it is not known */
    record Peer(String name, String role, Long lagRecords) {}
}
