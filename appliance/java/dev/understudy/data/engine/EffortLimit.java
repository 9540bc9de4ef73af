package dev.understudy.data.engine;

/**
 * How much the execution of a transaction may take; one that needs more ends as {@link TransactOutcome.TooLong}.
 *
 * @param scannedRows how many rows of a table may be looked at one by one
 * @param steps how much work all operations and the commit may do together, as {@link Effort} counts it
 * @param selectedRows how many rows one "select" may return
 * @param memoryBytes how much memory the results and the changed rows may take, with their copies in records and replies
 */
public record EffortLimit(int scannedRows, long steps, int selectedRows, long memoryBytes) {
    public static final EffortLimit UNLIMITED = ofMemory(Long.MAX_VALUE);

    public static EffortLimit ofMemory(long memoryBytes) {
        return new EffortLimit(Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, memoryBytes);
    }
}
