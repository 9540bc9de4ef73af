package dev.understudy.server.session;

import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.Identifier;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.transact.LockTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The locks that one session asked for (RFC 7047 section 4.1.8 to 4.1.10). Requests come on the session's loop; what any thread may call says so. */
final class SessionLocks {
    /** What a claim takes here, in the lock table, and in the reports to a cluster's leader; and how often its name is there. */
    private static final int CLAIM_BYTES = 1 << 10;
    private static final int NAME_COPIES = 4;

    private final Connection connection;
    private final LockTable table;
    /** Those that the client asked for and has not given back, whether it holds them or not. Changed on the session's loop only. */
    private final Map<String, Claim> claims = new ConcurrentSkipListMap<>();

    /**
     * One request for a lock, until it is given back. What it is told comes from any thread and is passed on later, on the session's loop: so the client
     * hears of it after the reply to its request, and nothing of a claim that it has given up.
     */
    private final class Claim implements LockTable.Client {
        private final String lock;

        Claim(String lock) {
            this.lock = lock;
        }

        @Override
        public void locked(String name) {
            tell("locked");
        }

        @Override
        public void stolen(String name) {
            tell("stolen");
        }

        private void tell(String method) {
            connection.execute(() -> {
                if (claims.get(lock) == this) {
                    JsonWriter writer = new JsonWriter(64);
                    JsonRpcWriter.beginNotification(writer, method);
                    writer.beginArray().value(lock).endArray();
                    JsonRpcWriter.endNotification(writer);
                    connection.sendCopy(writer);
                }
            });
        }
    }

    SessionLocks(Connection connection, LockTable table) {
        this.connection = connection;
        this.table = table;
    }

    /** Does "lock" or "steal"; returns whether the client holds the lock now. */
    boolean lock(JsonRpcMessage request, boolean steal) {
        String name = name(request);
        Claim claim = new Claim(name);
        if (claims.putIfAbsent(name, claim) != null) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(),
                    "must issue \"unlock\" before new \"" + request.method() + "\"");
        }
        connection.account().add(Use.LOCKS, heldBytes(name));
        return table.lock(claim, name, steal);
    }

    /** Does "unlock". */
    void unlock(JsonRpcMessage request) {
        String name = name(request);
        Claim claim = claims.remove(name);
        if (claim == null) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(), "unlock: \"unlock\" without \"lock\" or \"steal\"");
        }
        table.unlock(claim, name);
        connection.account().add(Use.LOCKS, -heldBytes(name));
    }

    private static long heldBytes(String name) {
        return CLAIM_BYTES + (long) NAME_COPIES * name.length();
    }

    private static String name(JsonRpcMessage request) {
        JsonReader params = request.params();
        params.beginArray();
        String name = params.nextElement() && params.peek() == JsonToken.STRING ? params.readString() : "";
        if (!Identifier.isValid(name) || params.nextElement()) {
            throw OvsdbException.syntax(params, request.paramsFrom(), request.method() + " request params must be <id>");
        }
        return name;
    }

    /** Any thread may call. */
    boolean holds(String lock) {
        Claim claim = claims.get(lock);
        return claim != null && table.isHeldBy(claim, lock);
    }

    /** The locks that the client holds, with the numbers of its requests for them. Any thread may call. */
    Map<String, Long> held() {
        Map<String, Long> held = new HashMap<>();
        claims.forEach((lock, claim) -> {
            long number = table.numberOfHolder(claim, lock);
            if (number != 0) {
                held.put(lock, number);
            }
        });
        return held;
    }

    /** Any thread may call. */
    LockState state() {
        List<String> held = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        claims.forEach((lock, claim) -> (table.isHeldBy(claim, lock) ? held : table.isInLine(claim, lock) ? waiting : lost).add(lock));
        return new LockState(held, waiting, lost);
    }

    /** The session is over. */
    void release() {
        claims.forEach((lock, claim) -> table.unlock(claim, lock));
        claims.clear();
    }
}
