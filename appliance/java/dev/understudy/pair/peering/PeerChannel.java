package dev.understudy.pair.peering;

import dev.understudy.net.tls.ServerProof;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import java.util.concurrent.CompletableFuture;

/** What a {@link PeerLink} needs of its connection. Methods without a comment are those of {@link Connection}. Thread-safe. */
public interface PeerChannel {
    /** The bytes that have been received, that have been sent, and that wait to be sent. */
    record Traffic(long receivedBytes, long sentBytes, long queuedBytes) {}

    String name();

    ServerProof serverProof();

    Traffic traffic();

    boolean isReceiving();

    void send(byte[] text);

    /** Stops or resumes reading. Messages that have been read may still arrive. */
    void setPaused(boolean isPaused);

    CompletableFuture<Boolean> ping();

    /** Hands a dialled connection over to row-by-row replication. From then on the link gets only announcements. */
    void followRowByRow();

    void close(CloseReason why);

    void fail(RuntimeException failure);
}
