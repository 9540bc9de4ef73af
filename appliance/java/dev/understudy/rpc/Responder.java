package dev.understudy.rpc;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Answers the calls of other members. Called by many threads, which may be kept waiting. */
public interface Responder {
    /** The answer to a request; it may come later, on any thread. */
    CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException;

    /** A member's connection has ended, perhaps with its process. */
    void disconnected();
}
