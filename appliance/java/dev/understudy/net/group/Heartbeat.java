package dev.understudy.net.group;

import java.util.Set;

/**
 * A member's whole status. Each one replaces the last, so a lost one needs no repetition.
 *
 * @param run differs with each start of the member
 * @param missed the members that it cannot reach
 * @param isLeaving whether it is shutting down
 */
record Heartbeat(long run, Publication publication, Set<String> missed, boolean isLeaving) {
    Heartbeat {
        missed = Set.copyOf(missed);
    }
}
