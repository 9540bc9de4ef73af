package dev.understudy.data.engine;

/** Counts the work of one transaction that the length of its request does not bound. A step is about one comparison of two atoms. */
final class Effort {
    /** What it costs to change a row, with its record and its history. */
    static final int ROW_STEPS = 32;

    private final long limitSteps;
    private long steps;

    Effort(long limitSteps) {
        this.limitSteps = limitSteps;
    }

    /** @throws EffortExceeded past the limit. The transaction must then be aborted */
    void spend(long moreSteps) {
        steps += moreSteps;
        if (steps > limitSteps) {
            throw new EffortExceeded();
        }
    }

    long steps() {
        return steps;
    }
}
