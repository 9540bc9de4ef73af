package dev.understudy.relay.host;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.transact.Copies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The requests by which a relay compares its contents with those of its source. Thread-safe. */
final class SourceQuestions implements Copies.Channel {
    private final String database;
    private final SourceCalls calls;
    /** Why this source does not compare; or null. */
    private volatile String refusal;

    SourceQuestions(String database, LongSupplier requestIds) {
        this.database = database;
        this.calls = new SourceCalls(requestIds);
    }

    /** @param connection null when the source is lost */
    void setSource(Connection connection) {
        refusal = null;
        calls.setSource(connection);
    }

    @Override
    public CompletableFuture<byte[]> ask(byte[] question) {
        String obstacle = refusal;
        if (obstacle != null) {
            return CompletableFuture.failedFuture(new IOException(obstacle));
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        CompletableFuture<JsonRpcMessage> call = calls.call(Follower.VERIFY,
                new JsonWriter().beginArray().value(database).raw(question).endArray().toByteArray());
        call.whenComplete((reply, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
            } else if (reply.hasResult()) {
                answer.complete(JsonText.canonical(reply.result()));
            } else {
                String reason = "the source refused: " + ClientIdentity.printable(new String(JsonText.canonical(reply.error()), StandardCharsets.UTF_8));
                refusal = reason;
                answer.completeExceptionally(new IOException(reason));
            }
        });
        answer.whenComplete((_, _) -> call.cancel(false));
        return answer;
    }

    /** Takes any reply of the source. */
    void answered(long id, JsonRpcMessage reply) {
        calls.answered(id, reply);
    }
}
