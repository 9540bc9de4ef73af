package dev.understudy.server.http;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The open connections of the endpoint. When there are as many as may be, the one that has been without a request for longest makes room, so that whoever
 * asks at once is answered however many others only connect. On the endpoint's I/O thread.
 */
final class HttpConnections {
    /** How many connections are open at most. */
    static final int LIMIT = 256;

    /** Those that are answered now. */
    private final Set<HttpConnection> busy = new LinkedHashSet<>();
    /** Those of which a request is awaited, the one that waits longest first. */
    private final Set<HttpConnection> idle = new LinkedHashSet<>();

    /** Takes a new connection; returns false when there is no room for it. */
    boolean admit(HttpConnection connection) {
        if (busy.size() + idle.size() >= LIMIT) {
            if (idle.isEmpty()) {
                return false;
            }
            idle.iterator().next().close();
        }
        return idle.add(connection);
    }

    void setBusy(HttpConnection connection) {
        if (idle.remove(connection)) {
            busy.add(connection);
        }
    }

    void setIdle(HttpConnection connection) {
        if (busy.remove(connection)) {
            idle.add(connection);
        }
    }

    void remove(HttpConnection connection) {
        busy.remove(connection);
        idle.remove(connection);
    }

    /** Closes those that take too long. */
    void closeLate(long nowNs) {
        for (Set<HttpConnection> some : List.of(busy, idle)) {
            new ArrayList<>(some).stream().filter(connection -> connection.isLate(nowNs)).forEach(HttpConnection::close);
        }
    }
}
