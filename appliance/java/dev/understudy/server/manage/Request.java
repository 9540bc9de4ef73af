package dev.understudy.server.manage;

import dev.understudy.data.json.JsonRecords;
import dev.understudy.serve.transact.Siblings;
import java.util.Map;
import java.util.Objects;

/**
 * A request to a server of a database.
 *
 * @param to the server that is to answer. Any other server passes the request on, once
 * @param ticket for {@link Kind#RUN} and {@link Kind#ABANDON}
 * @param order for {@link Kind#RUN}
 */
record Request(Kind kind, String database, String to, boolean relayed, String ticket, Order order) {
    enum Kind {
        /** Returns a {@link Report}. */
        REPORT,
        /** Returns a ticket. */
        OPEN,
        /** Starts the order, unless the ticket has started it already. Returns its outcome, or none while it is running. */
        RUN,
        /** Revokes the ticket, and stops its order. */
        ABANDON
    }

    Request {
        Objects.requireNonNull(kind, "no kind");
        Objects.requireNonNull(database, "no database");
        Objects.requireNonNull(to, "no recipient");
    }

    Request(Kind kind, String database, String to) {
        this(kind, database, to, false, null, null);
    }

    Request passedOn() {
        return new Request(kind, database, to, true, ticket, order);
    }

    byte[] encode() {
        return JsonRecords.write(Map.of(Siblings.MANAGE, this));
    }
}
