package dev.understudy.pair.host;

import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a new {@link StateIndex} is sent to all clients of {@code _Server}. Changes of role are published without its help, and a client that gets data
 * gets the index first. Used on the writer.
 */
final class IndexPublisher {
    /** The least time between two updates. */
    static final int PERIOD_MS = 1_000;

    private final Supplier<OptionalLong> index;
    private final LongSupplier clockMs;
    private final Runnable publish;
    private OptionalLong published = OptionalLong.empty();
    private long publishedMs;

    IndexPublisher(Supplier<OptionalLong> index, LongSupplier clockMs, Runnable publish) {
        this.index = index;
        this.clockMs = clockMs;
        this.publish = publish;
        this.publishedMs = clockMs.getAsLong() - PERIOD_MS;
    }

    /** Call several times in each period. */
    void review() {
        OptionalLong present = index.get();
        long nowMs = clockMs.getAsLong();
        if (!present.equals(published) && nowMs - publishedMs >= PERIOD_MS) {
            published = present;
            publishedMs = nowMs;
            publish.run();
        }
    }
}
