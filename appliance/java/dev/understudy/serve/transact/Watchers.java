package dev.understudy.serve.transact;

import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.Monitors;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** The sessions that have monitors of one database, by their I/O loops. */
final class Watchers {
    private final Monitors monitors;
    private final Map<Executor, OnLoop> loops = new ConcurrentHashMap<>();

    private record OnLoop(DeliveryRounds rounds, Set<Watcher> sessions) {
        void changed() {
            if (!sessions.isEmpty()) {
                rounds.changed();
            }
        }
    }

    Watchers(Monitors monitors) {
        this.monitors = monitors;
    }

    /** Adds a session; on its loop. */
    Audience add(Watcher session) {
        OnLoop here = loops.computeIfAbsent(session.loop(),
                loop -> new OnLoop(new DeliveryRounds(loop, session.nextPass(), session.workers(), loops::size, monitors), ConcurrentHashMap.newKeySet()));
        here.sessions.add(session);
        return here.rounds.audience();
    }

    /** Removes a session; on its loop. */
    void remove(Watcher session) {
        OnLoop here = loops.get(session.loop());
        if (here != null) {
            here.sessions.remove(session);
        }
    }

    /** All of them. Any thread may call. */
    List<Watcher> all() {
        return loops.values().stream().flatMap(here -> here.sessions.stream()).toList();
    }

    /** Lets the sessions send what is new, soon. Any thread may call. */
    void changed() {
        loops.values().forEach(OnLoop::changed);
    }

    /** Any thread may call. */
    void refreshIds() {
        loops.values().forEach(here -> here.rounds.refreshIds());
    }
}
