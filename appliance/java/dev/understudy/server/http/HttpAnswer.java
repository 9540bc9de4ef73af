package dev.understudy.server.http;

import dev.understudy.base.memory.Reservation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a request is answered with.
 *
 * @param status the HTTP status code
 * @param type the media type of the body
 * @param rest what follows the body, part by part; null if the body is complete
 * @param memory is held until the client has taken the answer; null if it is short
 */
record HttpAnswer(int status, String type, byte[] body, Rest rest, Reservation memory) {
    static final int OK = 200;
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int TOO_LARGE = 413;
    static final int FAILED = 500;
    static final int UNAVAILABLE = 503;

    /** The later parts of an answer that is too long to be held at once. */
    interface Rest {
        /** Does not block. The future yields null after the last part. */
        CompletableFuture<byte[]> next();

        /** May be called again, and on any thread. */
        void close();
    }

    HttpAnswer(int status, String type, byte[] body) {
        this(status, type, body, null, null);
    }

    long heldBytes() {
        return memory == null ? 0 : memory.bytes();
    }

    /** Call when it was sent, or never will be. */
    void release() {
        Optional.ofNullable(rest).ifPresent(Rest::close);
        Optional.ofNullable(memory).ifPresent(Reservation::close);
    }

    static HttpAnswer text(int status, String text) {
        return new HttpAnswer(status, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static HttpAnswer json(String text) {
        return new HttpAnswer(OK, "application/json", text.getBytes(StandardCharsets.UTF_8));
    }
}
