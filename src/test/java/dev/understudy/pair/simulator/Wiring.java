package dev.understudy.pair.simulator;

/** How much of a server is real in a story. */
public enum Wiring {
    /** The protocol alone, whose messages travel as objects. It is fast, and so reaches rare states. */
    PROTOCOL,
    /**
     * The protocol alone, with manual failover and arbitrary timeouts and delays. No operator uses force, and no disk is replaced, so nothing excuses a lost
     * write. The servers need not recover.
     */
    UNFORCED,
    /** The protocol inside the package {@code peering}: handshakes, trust, routes, JSON, full copies and operators' commands. */
    PEERING
}
