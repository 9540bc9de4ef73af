package dev.understudy.pair.host;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.Peers;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps the {@link StateIndex} of a follower equal to its source's. The follower sends {@code {"shown":[INDEX,RECORD]}}, and the source answers {@code
 * {"offset":OFFSET}}. They use the channel that compares contents, which is open to replicas too.
 */
final class IndexExchange {
    private static final String SHOWN = "shown";
    private static final String OFFSET = "offset";
    /** How often a follower asks while the epoch stays the same. A restart of the source changes the offset too. */
    private static final int PERIOD_MS = 1_000;

    private final StateIndex index;
    private final Participation participation;
    private final Peers peers;
    private CompletableFuture<Void> asking = CompletableFuture.completedFuture(null);
    private long askedMs;
    /** The epoch in which the source's last answer was final; null if it is to be asked again at once. */
    private volatile Epoch answeredIn;

    IndexExchange(StateIndex index, Participation participation, Peers peers) {
        this.index = index;
        this.participation = participation;
        this.peers = peers;
    }

    /** Asks the source, if there is one and it is time. Call on the writer. */
    void review(long nowMs) {
        RoleStatus status = participation.roleStatus();
        if (status == null || !status.isFollowing()) {
            answeredIn = null;
        } else if (asking.isDone() && (!status.epoch().equals(answeredIn) || nowMs - askedMs >= PERIOD_MS)) {
            askedMs = nowMs;
            ask(status.source(), status.epoch());
        }
    }

    private void ask(ServerId source, Epoch epoch) {
        Function<byte[], CompletableFuture<byte[]>> channel = peers.comparable(participation.database()).get(source.name());
        if (channel == null) {
            return;
        }
        long record = index.shownRecord();
        JsonWriter question = new JsonWriter().beginObject().name(SHOWN).beginArray().value(index.value().orElse(0)).value(record).endArray().endObject();
        asking = channel.apply(question.toByteArray()).orTimeout(PERIOD_MS, TimeUnit.MILLISECONDS).thenAccept(answer -> {
            long offset = ForwardMessage.extra(answer, OFFSET);
            answeredIn = offset > 0 ? epoch : null;
            index.adopt(offset, record);
        });
    }

    static boolean isQuestion(byte[] message) {
        return open(message) != null;
    }

    /** @param follower null unless it is authenticated as a server; the report of any other is ignored */
    static byte[] answer(StateIndex index, ServerId follower, byte[] question) {
        JsonReader reader = open(question);
        reader.beginArray();
        long shown = reader.nextElement() ? reader.readLong() : 0;
        long record = reader.nextElement() ? reader.readLong() : 0;
        if (follower != null) {
            index.hear(shown, record);
        }
        return new JsonWriter().beginObject().name(OFFSET).value(index.offsetFor(record)).endObject().toByteArray();
    }

    /** A reader at the value of a follower's question; null for any other message. */
    private static JsonReader open(byte[] message) {
        JsonReader reader = new JsonReader(message);
        if (reader.peek() != JsonToken.OBJECT) {
            return null;
        }
        reader.beginObject();
        return reader.nextMember() && reader.name().equals(SHOWN) ? reader : null;
    }
}
