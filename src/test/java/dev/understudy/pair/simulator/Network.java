package dev.understudy.pair.simulator;

/** The faults of a story's network. */
interface Network {
    /** A direction, or both, goes dead for a while; when that is long, the connection ends. */
    void cut(SimulatedServer from, SimulatedServer to, boolean bothWays, int durationMs);

    void breakConnection(SimulatedServer one, SimulatedServer other);

    /** A server is gone: its process, which others notice at once, or its host, which they notice when it does not answer. */
    void lose(SimulatedServer server, boolean host);

    /** Whether one server believes that it is connected to the other. */
    boolean isConnected(SimulatedServer one, SimulatedServer other);

    void heal();
}
