package dev.understudy.net.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pauses between attempts to connect. */
class BackoffTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final Backoff backoff = new Backoff(() -> TimeUnit.MILLISECONDS.toNanos(nowMs.get()));

    /** Returns the pause that follows, in ms, and lets it pass. */
    private long failAfter(long ms) {
        backoff.began();
        nowMs.addAndGet(ms);
        backoff.failed();
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(backoff.remainingNs());
        nowMs.addAndGet(pauseMs);
        return pauseMs;
    }

    @Test
    void quickFailuresDoubleThePauseUpToALimit() {
        assertEquals(List.of(10L, 20L, 40L, 80L, 160L, 320L, 640L, 1_280L, 2_560L, 3_000L, 3_000L), Stream.generate(() -> failAfter(0)).limit(11).toList());
        assertEquals(0, failAfter(3_000), "a timeout has waited already");
        assertEquals(3_000, failAfter(0));
    }

    @Test
    void aConnectionThatLastedIsReopenedAtOnce() {
        Stream.generate(() -> failAfter(0)).limit(11).forEach(nowMs::addAndGet);
        assertEquals(0, failAfter(60_000));
        assertEquals(10, failAfter(0));
    }
}
