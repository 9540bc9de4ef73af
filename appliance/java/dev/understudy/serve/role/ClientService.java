package dev.understudy.serve.role;

/** What clients may do with a copy of a database. */
public sealed interface ClientService {
    /** Read and write. */
    record Active(Epoch epoch) implements ClientService {}

    /** Read; writers wait for a moment: this server is about to be active, or not to be. {@code Event.Drained} follows. */
    record Draining(Epoch epoch) implements ClientService {}

    /**
     * Read; writers are refused although this server is active, as far as it knows.
     *
     * @param mayBeDeposed whether the reason is that it has not heard from the register: another server may be active by now
     */
    record Refusing(Epoch epoch, String reason, boolean mayBeDeposed) implements ClientService {}

    /**
     * Read what the active server has committed; writers are refused.
     *
     * @param isStale whether it has followed nobody for so long that an active server may have continued without it
     */
    record Backup(String state, boolean isStale) implements ClientService {
        public Backup(String state) {
            this(state, false);
        }
    }
}
