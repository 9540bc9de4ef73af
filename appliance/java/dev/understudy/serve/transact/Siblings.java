package dev.understudy.serve.transact;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The other servers that could take the clients of a database. Thread-safe. */
public interface Siblings {
    /** The first member of the message that {@link DatabaseOwner#answerLoad} answers. */
    String LOAD = "load";
    /** The same for {@link DatabaseOwner#answerManagement}. */
    String MANAGE = "manage";
    String NO_SUCCESSOR = "no other server accepts writes; check that one is running and not drained, "
            + "and that all servers of a pair have --forward-writes, or first run: understudy switchover";

    String database();

    /** For those messages, by the servers' names. */
    Map<String, Copies.Channel> channels();

    boolean leads();

    /** Why writes would stop if only these siblings were left; empty if they would continue. */
    Optional<String> shortage(Set<String> remaining);

    /**
     * Makes another server lead instead of this one. Blocks.
     *
     * @throws AdministrationException if that fails, or must be left to the operator
     */
    void handOver(String server);
}
