package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries the questions and answers by which two servers compare their contents over one connection. Used on the executor of {@link Peers}. */
final class Comparisons {
    private final Peers peers;
    private final PeerLink link;
    private final Map<Long, Question> open = new HashMap<>();
    private long numbers;

    private record Question(String database, CompletableFuture<byte[]> answer) {}

    Comparisons(Peers peers, PeerLink link) {
        this.peers = peers;
        this.link = link;
    }

    void ask(String database, byte[] question, CompletableFuture<byte[]> answer) {
        long number = ++numbers;
        open.put(number, new Question(database, answer));
        answer.whenCompleteAsync((_, _) -> open.remove(number), peers.executor());
        if (peers.participation(link, database) == null) {
            forget(database);
        } else {
            send(PeerMethod.COMPARE, database, number, question);
        }
    }

    /** This connection is not used for a database any more, so the other side will not answer on it. */
    void forget(String database) {
        open.values().stream().filter(question -> question.database().equals(database))
                .forEach(question -> question.answer().completeExceptionally(new IOException("the connection to it was lost or replaced")));
    }

    void heard(JsonRpcMessage message) {
        JsonReader params = message.params();
        params.beginArray();
        if (!params.nextElement() || params.peek() != JsonToken.STRING) {
            throw new BadMessageException(message.method() + ": database expected");
        }
        String database = params.readString();
        long number = params.nextElement() && params.peek() == JsonToken.NUMBER && params.readNumber() ? params.longValue() : 0;
        if (number == 0 || !params.nextElement()) {
            throw new BadMessageException(message.method() + ": number and object expected");
        }
        byte[] text = JsonText.canonical(params);
        if (message.method().equals(PeerMethod.COMPARED)) {
            Optional.ofNullable(open.get(number)).ifPresent(question -> question.answer().complete(text));
        } else if (peers.participation(link, database) != null) {
            peers.home().answerVerification(database, link.isKnown() ? link.server() : null, text)
                    .thenAccept(answer -> send(PeerMethod.COMPARED, database, number, answer));
        }
    }

    private void send(String method, String database, long number, byte[] text) {
        link.send(method, out -> out.value(database).value(number).raw(text));
    }
}
