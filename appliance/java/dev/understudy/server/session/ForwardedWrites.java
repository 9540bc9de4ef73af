package dev.understudy.server.session;

import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.transact.PendingTransaction;
import java.util.HashSet;
import java.util.Set;

/** Keeps a session's reads and unlocks, which a backup or follower serves itself, from overtaking the writes that it forwards. Used on the session's loop. */
final class ForwardedWrites {
    /** A longer request is not surveyed on the I/O loop. It counts as both a read and a write. */
    private static final int SURVEY_LIMIT_BYTES = 64 << 10;

    private final Session session;
    private final Connection connection;
    private final Set<PendingTransaction> open = new HashSet<>(0);
    /** Handles the request that waits, or null. */
    private Runnable held;

    ForwardedWrites(Session session, Connection connection) {
        this.session = session;
        this.connection = connection;
    }

    void submitted(PendingTransaction transaction) {
        if (transaction.database().model().mayForward() && (isLong(transaction.request()) || !OperationSurvey.changesNothing(transaction.params()))) {
            open.add(transaction);
        }
    }

    private static boolean isLong(JsonRpcMessage request) {
        return request.text().length > SURVEY_LIMIT_BYTES;
    }

    /** Whether a "transact" or "unlock" request has to wait. */
    boolean precede(JsonRpcMessage request) {
        return !open.isEmpty() && (request.method().equals("unlock") || isLong(request) || OperationSurvey.changesNothing(request.params()));
    }

    /** Takes no further requests until the writes are answered and the action has run. */
    void hold(Runnable action) {
        held = action;
        session.pause();
    }

    boolean isHolding() {
        return held != null;
    }

    /** Frees the requests. Timers and queued tasks may still refer to the closed session, but the budget counts nothing for it. */
    void close() {
        open.clear();
        held = null;
    }

    /** A transaction is answered, or waits for a condition. */
    void ended(PendingTransaction transaction) {
        if (!open.isEmpty() && open.remove(transaction) && open.isEmpty() && held != null) {
            // Later, so that the write's reply is sent first.
            connection.execute(() -> {
                Runnable action = held;
                held = null;
                if (!connection.isClosed()) {
                    action.run();
                    session.resume();
                }
            });
        }
    }
}
