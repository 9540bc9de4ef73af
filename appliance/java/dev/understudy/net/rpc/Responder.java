package dev.understudy.net.rpc;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Answers the calls of other members. Called by many threads, which may be kept waiting. */
public interface Responder {
    /** The answer to a request; it may come later, on any thread. */
    CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException;

    /** Runs what makes an answer and sends it, on the thread of a connection. */
    default void around(Call call, Runnable answering) {
        answering.run();
    }

    /** A connection on which a leader has appended has ended, perhaps with its process. */
    default void leaderDisconnected() {}
}
