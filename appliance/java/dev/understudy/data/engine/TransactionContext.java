package dev.understudy.data.engine;

import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import java.util.function.Predicate;

/**
 * What a transaction is told about the world.
 *
 * @param readOnly that operations which change something are refused
 * @param reserved that the database is one of the server's own, whose refusals name it
 * @param lockHeld whether the client holds a lock
 * @param access what the client's role lets it change
 * @param elapsedMillis how long ago the client asked for the transaction, by which "wait" times out; {@link #NO_WAITING} where nobody would
 *     try again later
 * @param effort how much the execution may take
 */
public record TransactionContext(
        boolean readOnly, boolean reserved, Predicate<String> lockHeld, AccessControl access, long elapsedMillis, EffortLimit effort) {
    /** A "wait" that is not satisfied and has time left is not supported. */
    public static final long NO_WAITING = -1;

    /** Whether a "wait" with this timeout, in ms, has time left. */
    boolean mayWait(long timeoutMillis) {
        if (elapsedMillis == NO_WAITING && timeoutMillis > 0) {
            throw new OvsdbException(ErrorTag.NOT_SUPPORTED, "triggers not supported");
        }
        return elapsedMillis < timeoutMillis && timeoutMillis > 0;
    }
}
