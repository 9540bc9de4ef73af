package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterFile;

/**
 * Who this server is in the cluster of a database. Thread-safe.
 *
 * @param origin names this start of the server, to tell answers to it from those to earlier starts
 */
record ClusterIdentity(ClusterFile file, String origin) {
    String database() {
        return file.header().name();
    }

    /** The server's id. It changes when the server repairs itself. */
    String id() {
        return file.header().serverId().toString();
    }

    String address() {
        return file.header().localAddress();
    }
}
