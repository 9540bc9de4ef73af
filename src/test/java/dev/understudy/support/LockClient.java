package dev.understudy.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/** A connection that uses one lock, and writes keys to the column {@code k} of the table {@code t}. */
public record LockClient(JsonRpcClient rpc, String lock) implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Sends {@code lock} or {@code steal}; returns whether the reply grants it. */
    public boolean request(String method) {
        return rpc.call(method, Json.of("['" + lock + "']")).expectResult().get("locked").asBoolean();
    }

    public void acquire(String method) {
        if (!request(method)) {
            await("locked");
        }
    }

    /** Skips other notifications. */
    public void await(String method) {
        JsonNode notification;
        do {
            notification = rpc.notification(LIMIT);
        } while (!notification.path("method").asText().equals(method));
    }

    public void unlock() {
        rpc.call("unlock", Json.of("['" + lock + "']")).expectResult();
    }

    /** Sends an insert that asserts the lock; returns the request's id. */
    public JsonNode send(String database, String key) {
        return rpc.request("transact",
                Json.of("['%s',{'op':'assert','lock':'%s'},{'op':'insert','table':'t','row':{'k':'%s'}}]".formatted(database, lock, key)));
    }

    public boolean hasSucceeded(JsonNode id) {
        JsonNode results = rpc.reply(id).expectResult();
        if (results.get(0).has("error")) {
            assertEquals("not owner", results.at("/0/error").asText());
            return false;
        }
        assertTrue(results.get(1).has("uuid"), results::toString);
        return true;
    }

    /** On a stalled machine the holder may lose its lock for a while, so this waits for it to return. */
    public void write(String database, String key) {
        while (!hasSucceeded(send(database, key))) {
            await("locked");
        }
    }

    public boolean sees(String database, String key) {
        return !rpc.transact("['%s',{'op':'select','table':'t','where':[['k','==','%s']]}]".formatted(database, key)).at("/0/rows").isEmpty();
    }

    /** Steals the lock from a holder that has just written a row named after it, and checks that the holder's turn is over. */
    public void takeOver(LockClient holder, String database) {
        acquire("steal");
        JsonNode late = holder.send(database, "late");
        assertTrue(sees(database, lock), "the new holder sees the write of the former one");
        boolean hasWritten = holder.hasSucceeded(late);
        assertFalse(hasWritten && holder.rpc.takeNotifications().stream().noneMatch(notice -> notice.path("method").asText().equals("locked")),
                "the former holder wrote after the grant");
    }

    @Override
    public void close() {
        rpc.close();
    }
}
