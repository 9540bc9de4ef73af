package dev.understudy.pair.host;

import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.Register;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a new {@link StateIndex} goes into {@code _Server}, which costs every client an update. Changes of role are published without its help.
 * Thread-safe.
 */
final class IndexPublisher {
    /** The least time between two updates that only writes cause. */
    static final int PERIOD_MS = 1_000;
    /** The least time between two updates that new clients cause. */
    static final int REFRESH_MS = 100;

    private final Supplier<OptionalLong> index;
    private final Supplier<PersistentFacts> facts;
    private final LongSupplier clockMs;
    private final Runnable publish;
    private OptionalLong published = OptionalLong.empty();
    private long publishedMs;
    /** The register at the last update that a write caused. */
    private Register register = Register.NONE;

    IndexPublisher(Supplier<OptionalLong> index, Supplier<PersistentFacts> facts, LongSupplier clockMs, Runnable publish) {
        this.index = index;
        this.facts = facts;
        this.clockMs = clockMs;
        this.publish = publish;
        this.publishedMs = clockMs.getAsLong() - PERIOD_MS;
    }

    /** A write is about to be shown. The first one without a backup is published at once, so that clients who see it refuse that backup. */
    void written() {
        PersistentFacts known = facts.get();
        if (known != null && hasChanged(known.register())) {
            publishAfter(0);
        }
    }

    private synchronized boolean hasChanged(Register present) {
        Register before = register;
        register = present;
        return !before.equals(present);
    }

    /** Call several times in each period. */
    void review() {
        publishAfter(PERIOD_MS);
    }

    /** A client is about to read the index, and may have seen the current one on another server. */
    void refresh() {
        publishAfter(REFRESH_MS);
    }

    private void publishAfter(int pauseMs) {
        if (isDue(pauseMs)) {
            publish.run();
        }
    }

    private synchronized boolean isDue(int pauseMs) {
        OptionalLong present = index.get();
        long nowMs = clockMs.getAsLong();
        if (present.equals(published) || nowMs - publishedMs < pauseMs) {
            return false;
        }
        published = present;
        publishedMs = nowMs;
        return true;
    }
}
