package dev.understudy.cluster.host;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleChange;
import java.util.ArrayDeque;
import java.util.List;

/** What this server has been to its cluster since it was started. Any thread. */
final class ClusterRoleHistory {
    private static final int LIMIT = 200;

    private final ArrayDeque<RoleChange> changes = new ArrayDeque<>();

    /**
     * Notes how it is, unless that is no news.
     *
     * @param term in which there was a leader last
     */
    synchronized void note(long dateMs, String role, Epoch term, String reason) {
        RoleChange last = changes.peekLast();
        if (last == null || !last.epoch().equals(term) || !last.reason().equals(reason)) {
            changes.add(new RoleChange(dateMs, role, term, reason));
            if (changes.size() > LIMIT) {
                changes.removeFirst();
            }
        }
    }

    /** Oldest first. */
    synchronized List<RoleChange> all() {
        return List.copyOf(changes);
    }
}
