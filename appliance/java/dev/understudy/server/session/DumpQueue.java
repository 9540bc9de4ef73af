package dev.understudy.server.session;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Limits how many large downloads run at once. In a storm, clients then finish one after the other instead of all at the end, and those that wait take no
 * memory and still get their echo replies. Kinds of clients take turns, so that ovn-northd does not wait behind every hypervisor. Thread-safe.
 */
final class DumpQueue {
    /** Enough to keep a server busy with clients that each read 20 MB a second. */
    static final int RUNNING_LIMIT = 32;

    private final SequencedMap<Object, Queue<Consumer<Turn>>> waiting = new LinkedHashMap<>();
    private int running;

    /** The right to run one download. Used by one thread. */
    final class Turn {
        private boolean isOver;

        /** Passes the right on. Further calls do nothing. */
        void end() {
            if (!isOver) {
                isOver = true;
                passOn();
            }
        }
    }

    /**
     * Returns a turn if one is free. Otherwise it returns null, and calls {@code later} with a turn, on any thread.
     *
     * @param kind equal for clients that are served in the order of their arrival
     */
    synchronized Turn take(Object kind, Consumer<Turn> later) {
        if (running < RUNNING_LIMIT) {
            running++;
            return new Turn();
        }
        waiting.computeIfAbsent(kind, any -> new ArrayDeque<>()).add(later);
        return null;
    }

    /** Forgets a client that waits, because it has gone. */
    synchronized void withdraw(Consumer<Turn> later) {
        waiting.values().removeIf(queue -> queue.remove(later) && queue.isEmpty());
    }

    private synchronized void passOn() {
        Map.Entry<Object, Queue<Consumer<Turn>>> first = waiting.pollFirstEntry();
        if (first == null) {
            running--;
            return;
        }
        Consumer<Turn> next = first.getValue().remove();
        if (!first.getValue().isEmpty()) {
            waiting.put(first.getKey(), first.getValue());
        }
        next.accept(new Turn());
    }
}
