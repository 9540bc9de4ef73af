package dev.understudy.data.engine;

/**
 * How much the execution of a transaction may take; one that needs more ends as {@link TransactOutcome.TooLong}.
 *
 * @param scannedRows how many rows of a table may be looked at one by one
 * @param selectedBytes how long the results of all "select" operations may be together
 */
public record EffortLimit(int scannedRows, int selectedBytes) {
    public static final EffortLimit UNLIMITED = new EffortLimit(Integer.MAX_VALUE, Integer.MAX_VALUE);
}
