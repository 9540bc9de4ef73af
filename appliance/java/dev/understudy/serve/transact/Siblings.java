package dev.understudy.serve.transact;

import java.util.Map;

/** The other servers that could take the clients of a database. Thread-safe. */
public interface Siblings {
    /** The first member of the message that {@link DatabaseOwner#answerLoad} answers. */
    String LOAD = "load";

    /** For that message, by the servers' names. */
    Map<String, Copies.Channel> channels();

    /**
     * If this server leads, makes another one lead. Blocks.
     *
     * @throws AdministrationException if that fails, or must be left to the operator
     */
    void handOver(String server);
}
