package dev.understudy.server.session;

import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.Identifier;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.forward.Claim;
import dev.understudy.serve.forward.LockClaim;
import dev.understudy.serve.forward.RelayedClaim;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.LockSource;
import dev.understudy.serve.transact.ServedDatabase;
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
    /** How long a reply waits for a grant that other servers delay. Then it reports that the lock is not held, and a notification follows. */
    private static final int LOCK_REPLY_LIMIT_MS = 2_000;
    /** The same for a steal, whose client expects success. It outlasts the wait for a former holder's silent server. */
    private static final int STEAL_REPLY_LIMIT_MS = 8_000;

    private final Session session;
    private final Connection connection;
    private final LockEvents events;
    private final Principal principal;
    private final SharedLocks shared;
    private final Databases databases;
    private final LockQuotas quotas;
    /** Those that the client asked for and has not given back, whether it holds them or not. Changed on the session's loop only. */
    private final Map<String, Claim> claims = new ConcurrentSkipListMap<>();

    /** Tells the client what becomes of one request, first by its reply and then by notifications. */
    private final class Notices implements LockClaim.Client {
        private final String lock;
        /** The request, while its reply waits for the grant; else null. */
        private JsonRpcMessage unanswered;
        /** Whether the client's next requests wait too. A relay's do not, because they come from other clients. */
        private final boolean pauses = !session.isRelay();

        Notices(String lock) {
            this.lock = lock;
        }

        @Override
        public void execute(Runnable action) {
            events.add(action);
        }

        @Override
        public void executeGrant(Runnable action) {
            events.addGrant(action);
        }

        @Override
        public void afterUpdates(Runnable action) {
            session.afterUpdates(action);
        }

        @Override
        public void locked() {
            if (unanswered == null) {
                session.flushUpdates();
                session.sendNotification("locked", lock);
            } else {
                answer(true);
            }
        }

        @Override
        public void stolen() {
            session.sendNotification("stolen", lock);
        }

        @Override
        public void overtaken() {
            answer(false);
        }

        void await(JsonRpcMessage request, int limitMs) {
            unanswered = request;
            if (pauses) {
                session.pause();
            }
            connection.executeIn(limitMs, () -> answer(false));
        }

        private void answer(boolean isLocked) {
            if (unanswered != null) {
                reply(unanswered, isLocked);
                unanswered = null;
                if (pauses) {
                    // Later, because the next request may release the claim that is calling.
                    connection.execute(session::resume);
                }
            }
        }
    }

    SessionLocks(Session session, Connection connection, LockEvents events, Sessions all) {
        this.session = session;
        this.connection = connection;
        this.principal = session.principal();
        this.events = events;
        this.shared = all.means().locks();
        this.databases = all.means().databases();
        this.quotas = all.lockQuotas();
    }

    /** Does "lock" or "steal", and replies. */
    void lock(JsonRpcMessage request, boolean steal) {
        String name = name(request);
        if (claims.containsKey(name)) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(),
                    "must issue \"unlock\" before new \"" + request.method() + "\"");
        }
        quotas.take(principal, name);
        Notices notices = new Notices(name);
        String key = principal.lockKey(name);
        // A relay's source has no name for the private locks of a client with a role.
        LockSource source = key.equals(name) ? databases.lockSource() : null;
        Claim claim = source == null ? new LockClaim(shared, notices, key, steal) : new RelayedClaim(shared, source, notices, name, steal);
        claims.put(name, claim);
        connection.account().add(Use.LOCKS, heldBytes(name));
        if (claim.isImminent()) {
            notices.await(request, steal ? STEAL_REPLY_LIMIT_MS : LOCK_REPLY_LIMIT_MS);
        } else if (claim.isGranted()) {
            events.replyWithGrant(() -> replyAfterUpdates(request, true));
        } else {
            replyAfterUpdates(request, false);
        }
    }

    private void replyAfterUpdates(JsonRpcMessage request, boolean isLocked) {
        session.flushUpdates();
        reply(request, isLocked);
    }

    private void reply(JsonRpcMessage request, boolean isLocked) {
        session.reply(request, writer -> writer.beginObject().name("locked").value(isLocked).endObject());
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
        claim.release();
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
        return claim != null && claim.holds();
    }

    /** The keys of the locks that the client holds, with the numbers of its requests for them in a database. Any thread may call. */
    Map<String, Long> held(ServedDatabase database) {
        Map<String, Long> held = new HashMap<>();
        claims.forEach((lock, claim) -> {
            long number = claim.numberIn(database.name());
            if (number != 0) {
                held.put(principal.lockKey(lock), number);
            }
        });
        return held;
    }

    /** Any thread may call. */
    LockState state() {
        List<String> held = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        claims.forEach((lock, claim) -> (claim.holds() ? held : claim.isInLine() ? waiting : lost).add(lock));
        return new LockState(held, waiting, lost);
    }

    /** The session is over. */
    void release() {
        claims.values().forEach(this::release);
        claims.clear();
    }
}
