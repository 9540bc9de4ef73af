package dev.understudy.relay.host;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.transact.LockSource;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The locks that a relay holds or awaits at its source for its clients. It uses the requests of RFC 7047 on the connection of the transactions, so any source
 * judges their {@code assert}s. Used on the relay's writer, behind the source's earlier updates, except for the methods of {@link LockSource}.
 */
final class ForwardedLocks implements LockSource {
    private final LongSupplier requestIds;
    private final ForwardedTransactions transactions;
    private final Executor writer;
    /** By lock. */
    private final Map<String, Request> requests = new HashMap<>();
    /** By the id under which they were sent. Until the reply, a notification is about an earlier request. */
    private final Map<Long, Request> unanswered = new HashMap<>();
    /** Null while no source is followed. */
    private Connection source;

    ForwardedLocks(LongSupplier requestIds, ForwardedTransactions transactions, Executor writer) {
        this.requestIds = requestIds;
        this.transactions = transactions;
        this.writer = writer;
    }

    @Override
    public void request(Request request) {
        writer.execute(() -> {
            if (request.isFirst()) {
                remove(requests.get(request.lock()));
                requests.put(request.lock(), request);
                ask(request);
            }
        });
    }

    @Override
    public void withdraw(Request request) {
        writer.execute(() -> remove(request));
    }

    private void ask(Request request) {
        if (source == null) {
            request.queued();
        } else {
            unanswered.put(send(request.isSteal() ? "steal" : "lock", request.lock()), request);
        }
    }

    private void remove(Request request) {
        if (request != null && requests.remove(request.lock(), request) && source != null) {
            unanswered.values().remove(request);
            send("unlock", request.lock());
        }
    }

    private long send(String method, String lock) {
        long id = requestIds.getAsLong();
        JsonWriter message = new JsonWriter();
        JsonRpcWriter.beginRequest(message, id, method);
        JsonRpcWriter.endRequest(message.beginArray().value(lock).endArray());
        transactions.sendForLock(source, lock, message);
        return id;
    }

    /** The source is followed, perhaps on the same connection as before a conversion. */
    void begin(Connection connection) {
        if (source != connection) {
            source = connection;
            requests.values().forEach(this::ask);
        }
    }

    /** The connection has ended, and with it the relay's locks. */
    void end() {
        if (source != null) {
            source = null;
            for (Request request : List.copyOf(requests.values())) {
                if (unanswered.containsValue(request)) {
                    request.queued();
                } else {
                    lose(request);
                }
            }
            unanswered.clear();
        }
    }

    /** A client that has stolen a lock does not get it back. */
    private void lose(Request request) {
        if (request.isSteal()) {
            remove(request);
        }
        request.lost();
    }

    /** A source that is read-only for this relay grants no locks, and takes no writes. The locks are then this server's own. */
    void answered(long id, JsonRpcMessage reply) {
        Request request = unanswered.remove(id);
        if (request == null) {
            return;
        } else if (reply.hasResult() ? isLocked(reply.result()) : isNotAllowed(reply.error())) {
            request.granted();
        } else {
            request.queued();
        }
    }

    private static boolean isLocked(JsonReader result) {
        result.beginObject();
        return result.nextMember() && result.name().equals("locked") && result.readBoolean();
    }

    private static boolean isNotAllowed(JsonReader error) {
        return new String(JsonText.canonical(error), StandardCharsets.UTF_8).contains(ErrorTag.NOT_ALLOWED.word());
    }

    /** The source has sent "locked" or "stolen". */
    void changed(String lock, boolean isHeld) {
        Request request = requests.get(lock);
        if (request == null || unanswered.containsValue(request)) {
            return;
        } else if (isHeld) {
            request.granted();
        } else {
            lose(request);
        }
    }
}
