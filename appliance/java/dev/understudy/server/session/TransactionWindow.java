package dev.understudy.server.session;

import dev.understudy.base.memory.Account;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.WireLimits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Stops taking a session's requests while it has enough transactions under way. Used on the session's loop. */
final class TransactionWindow {
    /** Enough for a full batch of small transactions. A relay, which speaks for many clients, is limited only by the budget. */
    private static final int LIMIT_BYTES = 256 << 10;
    /** What the reply to a "select" is assumed to take. A longer one is usually encoded as the client reads. */
    private static final int SELECT_BYTES = 64 << 10;
    /** If transactions wait this long for another server, the window widens, so that reads, echoes and cancellations get through. */
    private static final int STALL_MS = 200;
    private static final byte[] SELECT = "select\"".getBytes(StandardCharsets.US_ASCII);

    private final Session session;
    private final ReplyOrder order;
    private final Connection connection;
    private long bytes;
    private boolean isFull;
    private boolean hasMoved;
    private boolean isWatched;
    private boolean isStalled;

    TransactionWindow(Session session, ReplyOrder order, Connection connection) {
        this.order = order;
        this.session = session;
        this.connection = connection;
    }

    void enter(ReplyOrder.Place place) {
        place.windowBytes = place.transaction().heldBytes() + (maySelect(place.transaction().request().text()) ? SELECT_BYTES : 0);
        bytes += place.windowBytes;
        if (!isFull && bytes > limitBytes()) {
            isFull = true;
            session.pause();
            watch();
        }
    }

    private void watch() {
        if (isFull && !isWatched && !connection.isClosed()) {
            isWatched = true;
            hasMoved = false;
            connection.executeIn(STALL_MS, () -> {
                isWatched = false;
                isStalled = !hasMoved && order.isEmpty();
                reopen();
                watch();
            });
        }
    }

    /** A transaction is answered or blocked. Further calls for it do nothing. */
    void leave(ReplyOrder.Place place) {
        bytes -= place.windowBytes;
        place.windowBytes = 0;
        hasMoved = true;
        isStalled = false;
        reopen();
    }

    private void reopen() {
        if (isFull && bytes <= limitBytes() / 2) {
            isFull = false;
            // Later, so that the reply is sent before the next request is taken.
            connection.execute(session::resume);
        }
    }

    private long limitBytes() {
        Account account = connection.account();
        long allowedBytes = account.budget().windowBytes();
        return account.isThrottled() ? WireLimits.THROTTLED_BYTES : account.isClient() && !isStalled ? Math.min(LIMIT_BYTES, allowedBytes) : allowedBytes;
    }

    /** A guess that avoids parsing the request twice. If it is wrong, the budget still counts the real reply. */
    private static boolean maySelect(byte[] text) {
        for (int i = 0; text.length < SELECT_BYTES && i + SELECT.length <= text.length; i++) {
            if (text[i] == 's' && text[i + 2] == 'l' && Arrays.equals(text, i, i + SELECT.length, SELECT, 0, SELECT.length)) {
                return true;
            }
        }
        return false;
    }
}
