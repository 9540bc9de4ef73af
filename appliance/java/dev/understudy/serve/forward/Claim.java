package dev.understudy.serve.forward;

/** One client's request for a lock, until it is released. Used on the client's thread, except for methods marked thread-safe. */
public sealed interface Claim permits LockClaim, RelayedClaim {
    /** Whether the client was last told that it holds the lock. */
    boolean isGranted();

    /** Whether the grant waits only for other servers, and not for another client. */
    boolean isImminent();

    /** Whether an {@code assert} succeeds, as far as this server knows. Thread-safe. */
    boolean holds();

    /** Thread-safe. */
    boolean isInLine();

    /** The number under which the leader of a database knows this holder; 0 if the client does not hold the lock. Thread-safe. */
    long numberIn(String database);

    void release();
}
