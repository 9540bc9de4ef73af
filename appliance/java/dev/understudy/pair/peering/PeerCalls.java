package dev.understudy.pair.peering;

import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Carries messages between authenticated servers over one connection, and their answers. Used on the executor of {@link Peers}.
 * A message travels as a string, so that a client's deeply nested request cannot break the connection.
 */
final class PeerCalls {
    private final Peers peers;
    private final PeerLink link;
    private final Map<Long, CompletableFuture<byte[]>> open = new HashMap<>();
    private long numbers;

    PeerCalls(Peers peers, PeerLink link) {
        this.peers = peers;
        this.link = link;
    }

    void call(String database, byte[] message, CompletableFuture<byte[]> answer) {
        if (!isTrusted(database)) {
            fail(answer);
            return;
        }
        long number = ++numbers;
        Runnable cancel = peers.clock().schedule(MessageLimits.SILENCE_MS, () -> answer.completeExceptionally(new TimeoutException()));
        open.put(number, answer);
        answer.whenCompleteAsync((_, _) -> {
            cancel.run();
            open.remove(number);
        }, peers.executor());
        send(PeerMethod.CALL, database, number, message);
    }

    private boolean isTrusted(String database) {
        return peers.participation(link, database) != null && link.isKnown();
    }

    void heard(JsonRpcMessage message) {
        MessageReader reader = new MessageReader(message);
        String database = reader.database();
        long number = reader.number();
        byte[] text = reader.utf8();
        if (message.method().equals(PeerMethod.RETURN)) {
            Optional.ofNullable(open.get(number)).ifPresent(text.length == 0 ? this::fail : answer -> answer.complete(text));
        } else if (isTrusted(database)) {
            peers.home().answerCall(database, link.server(), text).exceptionally(_ -> new byte[0])
                    .thenAccept(answer -> send(PeerMethod.RETURN, database, number, answer));
        } else {
            send(PeerMethod.RETURN, database, number, new byte[0]);
        }
    }

    /** Answers a call that the other side may not make, so that it does not wait for its timeout. */
    void refuse(JsonRpcMessage call) {
        MessageReader reader = new MessageReader(call);
        send(PeerMethod.RETURN, reader.database(), reader.number(), new byte[0]);
    }

    private void send(String method, String database, long number, byte[] text) {
        link.send(method, out -> out.value(database).value(number).utf8(text, false));
    }

    private void fail(CompletableFuture<byte[]> answer) {
        answer.completeExceptionally(new IOException("no answer from " + link.server()));
    }

    /** The connection has ended. */
    void close() {
        open.values().forEach(this::fail);
    }
}
