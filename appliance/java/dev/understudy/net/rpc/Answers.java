package dev.understudy.net.rpc;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Turns the outcome of a call into a frame, and back. */
final class Answers {
    private static final int WAIT_STEP_MS = 250;

    private Answers() {}

    /** Waits for a responder. Whatever goes wrong is part of the answer. */
    static Link.Frame await(Responder responder, Call call, byte[] request) {
        try {
            if (call == null) {
                throw new IOException("unknown call");
            }
            return new Link.Frame(Link.ANSWER, await(responder.answer(call, request), Link.IDLE_LIMIT_MS, "the request has timed out"));
        } catch (IOException | RuntimeException e) {
            return new Link.Frame(e instanceof NotListeningException ? Link.UNAVAILABLE : Link.REFUSAL,
                    String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8));
        }
    }

    static void complete(CompletableFuture<byte[]> answer, int kind, byte[] body) {
        if (kind == Link.ANSWER) {
            answer.complete(body);
        } else {
            String reason = new String(body, StandardCharsets.UTF_8);
            answer.completeExceptionally(kind == Link.UNAVAILABLE ? new NotListeningException(reason) : new RefusedCallException(reason));
        }
    }

    /**
     * Waits in short steps, so that a pause of this process does not count towards the limit. An interrupt ends the wait.
     *
     * @param late the message of the exception at the limit
     */
    static <T> T await(Future<T> result, int limitMs, String late) throws IOException {
        for (int waitedMs = 0; waitedMs < limitMs; waitedMs += WAIT_STEP_MS) {
            try {
                return result.get(WAIT_STEP_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                continue;
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause().getMessage(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the call was interrupted");
            }
        }
        throw new SocketTimeoutException(late);
    }
}
