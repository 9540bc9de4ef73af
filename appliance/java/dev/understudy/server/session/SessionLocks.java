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
import dev.understudy.serve.access.Principal;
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
    private final Principal principal;
    private final LockTable table;
    private final LockQuotas quotas;
    /** Those that the client asked for and has not given back, whether it holds them or not. Changed on the session's loop only. */
    private final Map<String, Claim> claims = new ConcurrentSkipListMap<>();

    /**
     * One request for a lock, until it is given back. What it is told comes from any thread and is passed on later, on the session's loop: so the client
     * hears of it after the reply to its request, and nothing of a claim that it has given up.
     */
    private final class Claim implements LockTable.Client {
        private final String lock;
        /** The lock's name in the table. */
        private final String key;

        Claim(String lock) {
            this.lock = lock;
            this.key = principal.lockKey(lock);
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

    SessionLocks(Connection connection, Principal principal, LockTable table, LockQuotas quotas) {
        this.connection = connection;
        this.principal = principal;
        this.table = table;
        this.quotas = quotas;
    }

    /** Does "lock" or "steal"; returns whether the client holds the lock now. */
    boolean lock(JsonRpcMessage request, boolean steal) {
        String name = name(request);
        if (claims.containsKey(name)) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(),
                    "must issue \"unlock\" before new \"" + request.method() + "\"");
        }
        quotas.take(principal, name);
        Claim claim = new Claim(name);
        claims.put(name, claim);
        connection.account().add(Use.LOCKS, heldBytes(name));
        return table.lock(claim, claim.key, steal);
    }

    /** Does "unlock". */
    void unlock(JsonRpcMessage request) {
        String name = name(request);
        Claim claim = claims.remove(name);
        if (claim == null) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(), "unlock: \"unlock\" without \"lock\" or \"steal\"");
        }
        release(claim);
        connection.account().add(Use.LOCKS, -heldBytes(name));
    }

    private void release(Claim claim) {
        table.unlock(claim, claim.key);
        quotas.release(principal);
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
        return claim != null && table.isHeldBy(claim, claim.key);
    }

    /** The keys of the locks that the client holds, with the numbers of its requests for them. Any thread may call. */
    Map<String, Long> held() {
        Map<String, Long> held = new HashMap<>();
        claims.values().forEach(claim -> {
            long number = table.numberOfHolder(claim, claim.key);
            if (number != 0) {
                held.put(claim.key, number);
            }
        });
        return held;
    }

    /** Any thread may call. */
    LockState state() {
        List<String> held = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        claims.forEach((lock, claim) -> (table.isHeldBy(claim, claim.key) ? held : table.isInLine(claim, claim.key) ? waiting : lost).add(lock));
        return new LockState(held, waiting, lost);
    }

    /** The session is over. */
    void release() {
        claims.values().forEach(this::release);
        claims.clear();
    }
}
