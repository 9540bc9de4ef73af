package dev.understudy.net.group;

/**
 * The time limits of a member. Servers always use {@link #DEFAULT}.
 *
 * @param probeMs how long a member may take to answer when it is asked whether it lives
 * @param handshakeMs how long the other side may take for TLS and its proof; a process that has just started is slow at its first
 * @param leaveMs how long leaving the group may delay the server's shutdown
 * @param pollAfterMs how long JGroups may deliver nothing from a member before it is polled; the default allows for one lost repetition
 */
record GroupTimeouts(int probeMs, int handshakeMs, int leaveMs, int pollAfterMs) {
    static final GroupTimeouts DEFAULT = new GroupTimeouts(700, 2_000, 1_500, 7_000);
}
