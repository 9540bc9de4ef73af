package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.understudy.ListenAddress;
import dev.understudy.serve.health.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** This host's processes, network and clock, which tests replace. Files are accessed directly. */
interface Host {
    /** What a server says about a database. */
    enum Contents {
        /** It waits to join a cluster, and has never belonged to one. */
        UNJOINED,
        /** It is a server of a pair that is not active, and has no rows. */
        EMPTY,
        /** It may have data, or it did not answer. */
        OTHER
    }

    /**
     * Runs a program, and returns its output.
     *
     * @throws FatalException if it fails
     */
    List<String> run(String... command);

    default boolean succeeds(String... command) {
        try {
            run(command);
            return true;
        } catch (FatalException e) {
            return false;
        }
    }

    /**
     * Sends a control command to an instance or a control socket, and returns the reply.
     *
     * @throws FatalException if the server refuses, or does not run
     */
    List<String> control(String target, String command, String... arguments);

    default boolean attempt(String target, String command, String... arguments) {
        try {
            control(target, command, arguments);
            return true;
        } catch (FatalException e) {
            return false;
        }
    }

    boolean isRunning(String instance);

    /** The IP addresses of a name; none if it cannot be resolved. */
    Set<String> resolve(String name);

    boolean isOwn(String address);

    /** Why a port does not answer; empty if it does. */
    String unreachable(ListenAddress place);

    /** @param tlsFiles by their options */
    Contents contents(String remote, String database, Map<String, Path> tlsFiles);

    /** What would keep an instance from starting. */
    List<Finding> tryStart(Instance instance, ServiceAccount account, long process);

    void pause(Duration time);
}
