package dev.understudy.data.monitor;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The monitors of one database on one I/O loop. Those that are up to date share the audience's place in the history, so a commit costs nothing for the
 * monitors that it does not concern. A monitor that falls behind has a place of its own until it has caught up. Used only on that loop.
 */
public final class Audience {
    /** Up to this many members each encode an update of more rows than the limit on another thread. More members would repeat too much work. */
    private static final int FEW_MEMBERS = 8;
    private static final int SHARED_LIMIT_ROWS = 16_384;

    private final Monitors monitors;
    private final Subscriptions subscriptions = new Subscriptions();
    private final Set<Monitor> members = new LinkedHashSet<>();
    /** The members that have a place of their own. They are woken for every commit. */
    private final Set<Monitor> behind = new LinkedHashSet<>();
    private List<Monitor> due = new ArrayList<>();
    /** Null without members, so that it keeps no history in memory. */
    private Commit place;

    public Audience(Monitors monitors) {
        this.monitors = monitors;
    }

    /** Up to where the monitors that keep up have their updates. */
    public Commit place() {
        return place;
    }

    /** Moves to the head of the history, and returns that. The monitors keep their updates until they are flushed. */
    public Commit advance() {
        Commit head = monitors.history().head();
        if (place != null && place != head) {
            Commit from = place;
            Broadcast broadcast = new Broadcast(subscriptions, monitors.budget().freeBytes() / 2,
                    members.size() <= FEW_MEMBERS ? SHARED_LIMIT_ROWS : Long.MAX_VALUE);
            if (!broadcast.run(from, head, (subscriber, update) -> deliver(subscriber, from, update))) {
                members.forEach(Monitor::fallBehind);
            }
            place = head;
        }
        return head;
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
        List<Runnable> actions = due.stream().map(Monitor::waker).toList();
        due = new ArrayList<>();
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
