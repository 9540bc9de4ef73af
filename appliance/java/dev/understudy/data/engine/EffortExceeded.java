package dev.understudy.data.engine;

/** Ends an execution that needs more than its {@link EffortLimit}. */
final class EffortExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EffortExceeded() {
        super("the transaction exceeded its work limit", null, false, false);
    }
}
