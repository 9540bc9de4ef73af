package dev.understudy.support.pair;

import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waiting for what other threads and processes do: ask again until it is so, or fail with what was seen. */
public final class Waiting {
    /** The pauses between polls grow by this much, so that a short wait ends promptly and a long one leaves the CPU to other tests. */
    private static final long PAUSE_STEP_MS = 5;
    private static final long PAUSE_LIMIT_MS = 50;
    /** For what takes moments on an idle machine. */
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private Waiting() {
    }

    /**
     * Returns when the condition holds; after the limit it fails with the description. An I/O error or a closed connection counts as not yet, and is
     * reported then. A server closes its connections by design when a database appears or gets another schema.
     */
    public static void until(Duration limit, Callable<Boolean> condition, Supplier<String> description) {
        try {
            Awaitility.await().pollInSameThread().dontCatchUncaughtExceptions()
                    .ignoreExceptionsMatching(e -> e instanceof IOException || e instanceof UncheckedIOException || e instanceof JsonRpcClient.Closed)
                    .pollDelay(Duration.ZERO).pollInterval((polls, _) -> Duration.ofMillis(Math.min(polls * PAUSE_STEP_MS, PAUSE_LIMIT_MS)))
                    .atMost(limit).until(condition);
        } catch (ConditionTimeoutException e) {
            throw new Trouble("not within " + limit.toMillis() + " ms: " + description.get(), e.getCause());
        }
    }

    /** The same, for what takes moments. */
    public static void until(String what, Callable<Boolean> condition) {
        until(LIMIT, condition, () -> what);
    }

    public static void pause(long milliseconds) {
        try {
            Thread.sleep(milliseconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Trouble("interrupted", e);
        }
    }
}
