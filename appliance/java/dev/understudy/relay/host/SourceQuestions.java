package dev.understudy.relay.host;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.transact.Copies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The requests by which a relay compares its contents with those of its source. Thread-safe. */
final class SourceQuestions implements Copies.Channel {
    private final String database;
    private final LongSupplier requestIds;
    private final Map<Long, CompletableFuture<byte[]>> open = new ConcurrentHashMap<>();
    /** Null while no source is followed. */
    private volatile Connection source;
    /** Why this source does not compare; or null. */
    private volatile String refusal;

    SourceQuestions(String database, LongSupplier requestIds) {
        this.database = database;
        this.requestIds = requestIds;
    }

    /** @param connection null when the source is lost */
    void setSource(Connection connection) {
        refusal = null;
        source = connection;
        if (connection == null) {
            open.values().forEach(answer -> answer.completeExceptionally(new IOException("the connection to it was lost")));
        }
    }

    @Override
    public CompletableFuture<byte[]> ask(byte[] question) {
        long id = requestIds.getAsLong();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        // Registered before the source is read, so that a loss of the source cannot miss it.
        open.put(id, answer);
        answer.whenComplete((text, failure) -> open.remove(id));
        Connection connection = source;
        String obstacle = connection == null ? "not connected" : refusal;
        if (obstacle != null) {
            answer.completeExceptionally(new IOException(obstacle));
            return answer;
        }
        JsonWriter request = new JsonWriter();
        JsonRpcWriter.beginRequest(request, id, Follower.VERIFY);
        request.beginArray().value(database).raw(question).endArray();
        JsonRpcWriter.endRequest(request);
        connection.send(request.toByteArray());
        return answer;
    }

    /** Takes any reply of the source. */
    void answered(long id, JsonRpcMessage reply) {
        CompletableFuture<byte[]> answer = open.get(id);
        if (answer != null && reply.hasResult()) {
            answer.complete(JsonText.canonical(reply.result()));
        } else if (answer != null) {
            String reason = "the source refused: " + ClientIdentity.printable(new String(JsonText.canonical(reply.error()), StandardCharsets.UTF_8));
            refusal = reason;
            answer.completeExceptionally(new IOException(reason));
        }
    }
}
