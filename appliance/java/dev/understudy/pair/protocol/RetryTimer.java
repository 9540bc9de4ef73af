package dev.understudy.pair.protocol;

/**
 * When a question is asked again that was not answered. An answer to an earlier question does not count, so whoever is asked gets more time after each that was
 * left unanswered: one that is always slower than the first limit would never be heard.
 */
final class RetryTimer {
    private static final long LIMIT_MS = 10_000;

    private final long leastMs;
    private long limitMs;
    private long askedMs = Long.MAX_VALUE;

    /** @param leastMs how long the first answer may take */
    RetryTimer(long leastMs) {
        this.leastMs = leastMs;
        this.limitMs = leastMs;
    }

    /** Something was asked. */
    void begin(long nowMs) {
        askedMs = nowMs;
    }

    /** The answer, if one is waited for, is on its way. */
    void extend(long nowMs) {
        if (askedMs != Long.MAX_VALUE) {
            askedMs = nowMs;
        }
    }

    /** No answer is waited for. */
    void end() {
        askedMs = Long.MAX_VALUE;
    }

    /** An answer came in time. */
    void answered() {
        limitMs = leastMs;
        end();
    }

    /** Whether an answer is overdue; then the next one may take longer. */
    boolean isOver(long nowMs) {
        boolean isOver = askedMs != Long.MAX_VALUE && nowMs - askedMs >= limitMs;
        if (isOver) {
            limitMs = Math.min(2 * limitMs, LIMIT_MS);
        }
        return isOver;
    }
}
