package dev.understudy.serve.transact;

import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.Monitors;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The sessions that have monitors of one database, by their I/O loops. However many transactions are committed before a loop gets to it, it has one task to
 * do, which wakes only the monitors that they concern.
 */
final class Watchers {
    private final Monitors monitors;
    private final Map<Executor, OnLoop> loops = new ConcurrentHashMap<>();

    private static final class OnLoop implements Runnable {
        private final Executor loop;
        private final Audience audience;
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final Set<Watcher> sessions = ConcurrentHashMap.newKeySet();

        OnLoop(Executor loop, Audience audience) {
            this.loop = loop;
            this.audience = audience;
        }

        void schedule() {
            if (!sessions.isEmpty() && scheduled.compareAndSet(false, true)) {
                loop.execute(this);
            }
        }

        @Override
        public void run() {
            scheduled.set(false);
            wake();
        }

        void wake() {
            audience.takeDue().forEach(Writer::guarded);
        }
    }

    Watchers(Monitors monitors) {
        this.monitors = monitors;
    }

    /** Adds a session; on its loop. */
    Audience add(Watcher session) {
        OnLoop here = loops.computeIfAbsent(session.loop(), loop -> new OnLoop(loop, new Audience(monitors)));
        here.sessions.add(session);
        return here.audience;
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
        loops.values().forEach(OnLoop::schedule);
    }

    /** Any thread may call. */
    void refreshIds() {
        loops.values().forEach(here -> here.loop.execute(() -> {
            here.audience.refreshIds();
            here.wake();
        }));
    }
}
