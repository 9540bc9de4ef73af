package dev.understudy.server.session;

import dev.understudy.serve.transact.PendingTransaction;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * The order in which the replies to one client leave: that of its requests. A request whose reply waits for something that may take long, such as a "wait" or a
 * commit elsewhere, lets the others pass; its reply leaves when it is ready. Requests are executed without regard to this. Used on the session's I/O loop; what
 * others may call says so.
 */
final class ReplyOrder {
    private final ArrayDeque<Place> places = new ArrayDeque<>(2);
    private final BooleanSupplier mustWait;
    /** How many have reason to let nothing leave, such as a message that has not ended. */
    private int holds;
    /** Whether replies are ready that wait for others. */
    private volatile boolean blocks;

    /** The place of one request. */
    static final class Place {
        /** What sends the reply, as soon as it is ready. */
        private Runnable reply;
        private boolean passable;
        /** How much of the {@link TransactionWindow} it takes. */
        long windowBytes;
        /** What is asked for, or null when it is no transaction. */
        private final PendingTransaction transaction;

        Place(PendingTransaction transaction) {
            this.transaction = transaction;
        }

        PendingTransaction transaction() {
            return transaction;
        }

        /** From now on others need not wait for the reply. */
        void letPass() {
            passable = true;
        }

        private boolean isPassable() {
            return passable || transaction != null && transaction.isPassable();
        }
    }

    /** @param mustWait nothing leaves while it is true. Other threads may make it true; call {@link #advance} when it becomes false */
    ReplyOrder(BooleanSupplier mustWait) {
        this.mustWait = mustWait;
    }

    private boolean isHeld() {
        return holds > 0 || mustWait.getAsBoolean();
    }

    /** Whether replies are ready that wait for others. Any thread may call. */
    boolean blocks() {
        return blocks;
    }

    /** Whether a reply that is ready may leave at once. */
    boolean isEmpty() {
        skipPassable();
        return !isHeld() && places.isEmpty();
    }

    private void skipPassable() {
        while (!places.isEmpty() && places.getFirst().isPassable() && places.getFirst().reply == null) {
            places.removeFirst();
        }
    }

    /** Gives a request the last place. */
    void add(Place place) {
        places.addLast(place);
    }

    /** Sends a reply that is ready, or does what else must wait for its turn, when all before it have left. */
    void add(Runnable reply) {
        Place place = new Place(null);
        place.reply = reply;
        places.addLast(place);
        blocks = true;
        advance();
    }

    /** Whether the reply to a request may leave now; it gives up its place then. */
    boolean isTurnOf(Place place) {
        if (isHeld()) {
            return false;
        } else if (place.isPassable()) {
            return true;
        }
        skipPassable();
        boolean first = places.peekFirst() == place;
        if (first) {
            places.removeFirst();
        }
        return first;
    }

    /** Sends the reply to a request in its turn, which is not now. */
    void reply(Place place, Runnable reply) {
        if (place.isPassable()) {
            add(reply);
        } else {
            place.reply = reply;
            blocks = true;
            advance();
        }
    }

    /** Lets everything leave whose turn it is. */
    void advance() {
        while (!places.isEmpty() && !isHeld()) {
            Place first = places.getFirst();
            if (first.reply == null && !first.isPassable()) {
                return;
            }
            places.removeFirst();
            if (first.reply != null) {
                first.reply.run();
            }
        }
        if (blocks && places.isEmpty()) {
            blocks = false;
        }
    }

    /** Lets nothing leave until {@link #release}. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
        advance();
    }

    /** Forgets all requests. */
    void clear() {
        places.clear();
    }
}
