package dev.understudy.server.session;

import dev.understudy.data.monitor.Commit;
import dev.understudy.net.wire.Connection;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the changes to one session's locks in their place among its updates, although locks, writers and the session run on different threads. A client learns
 * of a theft before the thief's writes, and of a grant after the former holder's. The session's replies wait while an event is pending.
 * Call only on the session's loop, except for methods marked thread-safe.
 */
final class LockEvents {
    /** With more events than this, a grant stops waiting, so that other clients cannot make them pile up. */
    private static final int WAITING_LIMIT_EVENTS = 1_024;

    private final Session session;
    private final SessionMonitors monitors;
    private final Connection connection;
    private final Databases databases;
    /** Guarded by this. */
    private final ArrayDeque<Event> events = new ArrayDeque<>(0);
    /** Set before an event reads the heads. Whoever sees false knows that all later events follow the commits so far. */
    private volatile boolean isPending;

    private static final class Event {
        final Runnable action;
        /** The last commits whose updates may precede it. Null for a grant, which any update may precede. */
        final Map<ServedDatabase, Commit> heads;
        /** What a grant waits for; null until it has its turn. */
        CompletableFuture<Void> writes;

        Event(Runnable action, Map<ServedDatabase, Commit> heads) {
            this.action = action;
            this.heads = heads;
        }
    }

    LockEvents(Session session, SessionMonitors monitors, Connection connection, Databases databases) {
        this.session = session;
        this.monitors = monitors;
        this.connection = connection;
        this.databases = databases;
    }

    /** Thread-safe. */
    boolean isPending() {
        return isPending;
    }

    /** Runs an action on the loop, after the updates of the commits so far and before those of later ones. Thread-safe. */
    synchronized void add(Runnable action) {
        isPending = true;
        Map<ServedDatabase, Commit> heads = new HashMap<>();
        databases.all().forEach(database -> heads.put(database, database.history().head()));
        events.addLast(new Event(action, heads));
        runSoon();
    }

    /** Runs an action on the loop once the monitors can send every write that has asserted a lock so far. Thread-safe. */
    synchronized void addGrant(Runnable action) {
        isPending = true;
        events.addLast(new Event(action, null));
        runSoon();
    }

    /** The same for the reply to a request that got its lock at once. It precedes the pending events, which may be about that lock. */
    void replyWithGrant(Runnable reply) {
        if (monitors.assertedWrites().isDone()) {
            reply.run();
            return;
        }
        session.pause();
        synchronized (this) {
            isPending = true;
            events.addFirst(new Event(() -> {
                reply.run();
                session.resume();
            }, null));
        }
        runSoon();
    }

    /** The last commit up to {@code head} whose updates may be sent now. */
    Commit limit(ServedDatabase database, Commit head) {
        Event next = isPending ? firstWithHeads() : null;
        Commit limit = next == null ? null : next.heads.get(database);
        return limit != null && limit.sequence() < head.sequence() ? limit : head;
    }

    private synchronized Event firstWithHeads() {
        return events.stream().filter(event -> event.heads != null).findFirst().orElse(null);
    }

    /** Runs the events that need not wait any longer. Thread-safe. */
    void runSoon() {
        if (isPending) {
            connection.execute(this::run);
        }
    }

    private void run() {
        Event event = takeDue();
        if (event == null) {
            return;
        }
        session.hold();
        try {
            if (event.heads != null) {
                monitors.flushUpTo(event.heads);
            }
            event.action.run();
            monitors.catchUp();
        } finally {
            runSoon();
            session.release();
        }
    }

    private synchronized Event takeDue() {
        Event first = events.peekFirst();
        if (first == null || first.heads == null && mayWait() && !isReady(first)) {
            return null;
        }
        events.removeFirst();
        isPending = !events.isEmpty();
        return first;
    }

    /** The news of a theft never waits. */
    private boolean mayWait() {
        return events.size() <= WAITING_LIMIT_EVENTS && firstWithHeads() == null;
    }

    private boolean isReady(Event grant) {
        if (monitors.isBusy()) {
            return false;
        } else if (grant.writes == null) {
            grant.writes = monitors.assertedWrites();
            grant.writes.thenRun(this::runSoon);
        }
        return grant.writes.isDone();
    }
}
