package dev.understudy.serve.transact;

/** The source of a relay, which decides the locks of the relay's clients. The relay requests each lock for one client at a time. Thread-safe. */
public interface LockSource {
    /** The request of the client that is first in this server's line. Called on the relay's writer. */
    interface Request {
        String lock();

        /** False once another client has taken its place. */
        boolean isFirst();

        boolean isSteal();

        /** The source has granted the lock, and this server shows all that the source had committed before. */
        void granted();

        /** Another client holds the lock, or the source is unreachable. */
        void queued();

        /** The lock was stolen, or the connection to the source has ended. */
        void lost();
    }

    /** Requests a lock, in place of an earlier request for it, and again on each new connection. */
    void request(Request request);

    /** Does nothing if the request has been replaced. */
    void withdraw(Request request);
}
