package dev.understudy.data.monitor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The monitors of one database on one I/O loop. Those that are up to date share the audience's place in the history, so a commit costs nothing for the
 * monitors that it does not concern. A monitor that falls behind has a place of its own until it has caught up. Used only on that loop.
 */
public final class Audience {
    /** Up to this many members each encode a large update by themselves, as their clients read. More members share one text. */
    private static final int FEW_MEMBERS = 8;
    /** The loop encodes no more rows than this at a time. */
    private static final int SHARED_LIMIT_ROWS = 16_384;

    private final Monitors monitors;
    private final Threads threads;
    private final Subscriptions subscriptions = new Subscriptions();
    private final Broadcast broadcast = new Broadcast(subscriptions);
    private final Set<Monitor> members = new LinkedHashSet<>();
    /** The members that have a place of their own. They are woken for every commit. */
    private final Set<Monitor> behind = new LinkedHashSet<>();
    private final List<Monitor> due = new ArrayList<>();
    /** Null without members, so that it keeps no history in memory. */
    private Commit place;
    private boolean isEncoding;

    /** Where an audience's work runs. Thread-safe. */
    public interface Threads {
        /** How many loops have an audience of the database. They encode at the same time, so they share the free memory. */
        int loopCount();

        void offLoop(Runnable work);

        /** Runs an action on the audience's loop, and then wakes the monitors that are due. */
        void onLoop(Runnable action);
    }

    public Audience(Monitors monitors, Threads threads) {
        this.threads = threads;
        this.monitors = monitors;
    }

    /** Up to where the monitors that keep up have their updates. */
    public Commit place() {
        return place;
    }

    /** Whether another thread is making the next updates. The audience stays at its place until they are done. */
    public boolean isEncoding() {
        return isEncoding;
    }

    /** Moves to the head of the history unless that {@linkplain #isEncoding takes long}, and returns the head. Monitors keep their updates until flushed. */
    public Commit advance() {
        Commit head = monitors.history().head();
        Commit from = place;
        if (from == null || from == head || isEncoding) {
            return head;
        } else if (broadcast.run(from, head, allowedBytes(), SHARED_LIMIT_ROWS, (subscriber, update) -> deliver(subscriber, from, update))) {
            place = head;
        } else if (members.size() > FEW_MEMBERS) {
            encodeElsewhere(from, head);
        } else {
            members.forEach(Monitor::fallBehind);
            place = head;
        }
        return head;
    }

    /** How much memory a broadcast may take. Thread-safe. */
    private long allowedBytes() {
        return monitors.budget().freeBytes() / 2 / threads.loopCount();
    }

    /** The other thread gets a copy of the subscriptions, because members come, go and change their conditions meanwhile. */
    private void encodeElsewhere(Commit from, Commit to) {
        Subscriptions copy = new Subscriptions();
        Map<SharedView, Update> updates = new HashMap<>();
        for (Monitor monitor : members) {
            copy.add(monitor, monitor.view());
            updates.put(monitor.view(), null);
        }
        isEncoding = true;
        threads.offLoop(() -> {
            boolean isDone = false;
            try {
                isDone = new Broadcast(copy).run(from, to, allowedBytes(), Long.MAX_VALUE, (subscriber, update) -> updates.put(subscriber.view, update));
            } finally {
                Map<SharedView, Update> made = isDone ? updates : Map.of();
                threads.onLoop(() -> encoded(from, to, made));
            }
        });
    }

    /** @param updates null for a view that sees no change. The monitors of a missing view continue alone */
    private void encoded(Commit from, Commit to, Map<SharedView, Update> updates) {
        isEncoding = false;
        if (place != from) {
            return; // All members have left.
        }
        for (Monitor monitor : members) {
            Update update = updates.get(monitor.view());
            if (!updates.containsKey(monitor.view())) {
                monitor.fallBehind();
            } else if (update != null && monitor.take(from, update)) {
                due.add(monitor);
            }
        }
        place = to;
    }

    private void deliver(Subscriptions.Subscriber subscriber, Commit from, Update update) {
        int takers = 0;
        for (Monitor monitor : subscriber.monitors) {
            if (monitor.take(from, update)) {
                due.add(monitor);
                takers++;
            }
        }
        if (takers > 0) {
            monitors.statistics().countEncoded();
            monitors.statistics().countShared(takers - 1);
        }
    }

    /** Advances, and returns the wake-up actions of the monitors that have something to send or are behind. */
    public List<Runnable> takeDue() {
        advance();
        due.addAll(behind);
        List<Runnable> actions = new ArrayList<>(due.size());
        for (int i = 0; i < due.size(); i++) {
            actions.add(due.get(i).waker());
        }
        due.clear();
        return actions;
    }

    /**
     * Gives the current transaction id to the clients that have had no update since the last call. Otherwise the id of a client whose rows rarely change would
     * drop out of the history.
     */
    public void refreshIds() {
        advance();
        for (Monitor monitor : members) {
            if (monitor.refreshId()) {
                due.add(monitor);
            }
        }
    }

    void add(Monitor monitor, SharedView view) {
        place = place == null ? monitors.history().head() : place;
        subscriptions.add(monitor, view);
        members.add(monitor);
        behind.add(monitor);
    }

    void remove(Monitor monitor, SharedView view) {
        subscriptions.remove(monitor, view);
        members.remove(monitor);
        behind.remove(monitor);
        place = subscriptions.isEmpty() ? null : place;
    }

    void changeView(Monitor monitor, SharedView before, SharedView after) {
        subscriptions.add(monitor, after);
        subscriptions.remove(monitor, before);
    }

    void setBehind(Monitor monitor, boolean isBehind) {
        if (isBehind) {
            behind.add(monitor);
        } else {
            behind.remove(monitor);
        }
    }
}
