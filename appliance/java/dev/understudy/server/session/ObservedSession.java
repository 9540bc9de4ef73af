package dev.understudy.server.session;

/**
 * A client as it is seen from outside.
 *
 * @param name of its connection, as in log lines
 * @param client the name in its certificate, or its program if it is local; empty if neither is known
 * @param ageMs how long ago it connected
 * @param monitors how many databases it watches
 * @param queuedBytes what waits until it reads
 * @param sentBytes what it was sent so far
 * @param cpuNs how long the server's threads have worked for it so far
 * @param cpuShare that time as a share of one core, over the last few seconds
 * @param memoryBytes how much of the memory budget it holds
 */
public record ObservedSession(String name, String client, long ageMs, int monitors, long queuedBytes, long sentBytes, long receivedBytes, long cpuNs,
        double cpuShare, long transactions, long conditionChanges, long memoryBytes) {}
