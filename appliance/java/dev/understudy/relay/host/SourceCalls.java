package dev.understudy.relay.host;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Requests of this server's own on the connection to its source, beside those of the follower. Thread-safe. */
public final class SourceCalls {
    private final LongSupplier requestIds;
    private final Map<Long, CompletableFuture<JsonRpcMessage>> open = new ConcurrentHashMap<>();
    /** Null while no source is followed. */
    private volatile Connection source;

    public SourceCalls(LongSupplier requestIds) {
        this.requestIds = requestIds;
    }

    /** @param connection null when the source is lost */
    public void setSource(Connection connection) {
        source = connection;
        if (connection == null) {
            open.values().forEach(answer -> answer.completeExceptionally(new IOException("the connection to it was lost")));
        }
    }

    /** Completes with the reply, which may be an error, or fails with an {@link IOException}. A caller that stops waiting completes it. */
    public CompletableFuture<JsonRpcMessage> call(String method, byte[] params) {
        long id = requestIds.getAsLong();
        CompletableFuture<JsonRpcMessage> answer = new CompletableFuture<>();
        // Registered before the source is read, so that a loss of the source cannot miss it.
        open.put(id, answer);
        answer.whenComplete((_, _) -> open.remove(id));
        Connection connection = source;
        if (connection == null) {
            answer.completeExceptionally(new IOException("not connected"));
            return answer;
        }
        JsonWriter request = new JsonWriter();
        JsonRpcWriter.beginRequest(request, id, method);
        JsonRpcWriter.endRequest(request.raw(params));
        connection.send(request.toByteArray());
        return answer;
    }

    /** Takes any reply of the source. */
    public void answered(long id, JsonRpcMessage reply) {
        CompletableFuture<JsonRpcMessage> answer = open.get(id);
        if (answer != null) {
            answer.complete(reply);
        }
    }
}
