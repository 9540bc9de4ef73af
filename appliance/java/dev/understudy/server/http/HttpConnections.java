package dev.understudy.server.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The open connections of the endpoint. When there are as many as may be, the one that has been without a request for longest makes room, so that whoever
 * asks at once is answered however many others only connect. On the endpoint's I/O thread.
 */
final class HttpConnections {
    /** How many connections are open at most. */
    static final int LIMIT = 256;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);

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

    /** While the answers that clients do not read hold more than the limit, closes the client that has waited longest, so that other work has room. */
    void closeStalled(long nowNs, long limitBytes) {
        List<HttpConnection> stalled = busy.stream().filter(connection -> connection.stalledNs(nowNs) > STALL_NS)
                .sorted(Comparator.comparingLong(connection -> connection.stalledNs(nowNs))).toList();
        long heldBytes = 0;
        for (HttpConnection connection : stalled) {
            heldBytes += connection.heldBytes();
            if (heldBytes > limitBytes) {
                connection.close();
            }
        }
    }

    /** Closes those that take too long. */
    void closeLate(long nowNs) {
        for (Set<HttpConnection> some : List.of(busy, idle)) {
            new ArrayList<>(some).stream().filter(connection -> connection.isLate(nowNs)).forEach(HttpConnection::close);
        }
    }
}
