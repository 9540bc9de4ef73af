package dev.understudy.bench;

import java.io.IOException;

/**
 * A client with one request a millisecond. A request that could not be sent in time, because the one before it was still unanswered, counts from when it was
 * due: a pause weighs by its length, and not as one slow request.
 */
final class SteadyClient {
    private static final long PERIOD_NANOS = 1_000_000;

    private final Connection connection;
    private final Template request;
    private long value;
    private long due = System.nanoTime();
    private long ended = due;

    SteadyClient(Connection connection, Template request, long value) {
        this.connection = connection;
        this.request = request;
        this.value = value;
    }

    /** When the next request is due, on {@link System#nanoTime}'s clock. */
    long due() {
        return due;
    }

    /** The value of the next request. */
    long value() {
        return value;
    }

    /** Sends the next request when it is due; returns how many nanoseconds it took. */
    long next() throws IOException {
        boolean isLate = ended > due;
        Pause.until(due);
        long from = isLate ? due : System.nanoTime();
        connection.call(request, value, value);
        ended = System.nanoTime();
        value++;
        due += PERIOD_NANOS;
        return ended - from;
    }
}
