package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** A way in which the servers of a database are started for real, and operated. */
interface Way {
    /** What is printed of it. */
    String sentence();

    /** What can be done to servers that are started so. */
    Set<Act> acts();

    /** The names of the machines. */
    default List<String> machines() {
        return List.of("a", "b");
    }

    /** Whether another server takes over without a person. */
    default boolean takesOver() {
        return false;
    }

    /** Whether the active server is made a backup by being told to follow its own one: then it hands over to that, if it knows who is there. */
    default boolean mayHandOver() {
        return false;
    }

    /** Whether each server takes writes, as long as a majority is there. */
    default boolean isCluster() {
        return false;
    }

    /** Makes the databases, and the files that tell each server of the others. The first machine's server is to be active at first. */
    void prepare(Site site) throws IOException;

    /** The file of a machine's database. */
    Path database(Machine machine);

    /** Starts a server as people do it there; returns its process, which need not answer yet. */
    ProcessHandle start(Machine machine, Site site) throws IOException;

    /** Ends it as people do it there. */
    default void stop(Machine machine, Site site) throws IOException {
        machine.stop();
    }

    /** Its process is killed, and so is what would start it again at once. */
    default void kill(Machine machine) throws IOException {
        machine.kill();
    }

    /** Makes a server active. */
    default void promote(Machine machine, Site site) throws IOException {
        site.understudy(machine, "promote");
    }

    /** Makes the active server a backup. */
    default void demote(Machine machine, Site site) throws IOException {
        site.understudy(machine, "demote");
    }

    /** Has the active server hand over. */
    default void switchOver(Machine machine, Site site) throws IOException {
        site.understudy(machine, "switchover");
    }

    /** Has the files of configuration tell a server what it is to know from its next start on. */
    default void configure(Machine machine, Site site) throws IOException {
        // The next command line says so.
    }

    /** What {@code understudy -t} and {@code ovs-appctl -t} are told to reach the server. */
    String target(Machine machine);

    /** Does what other software does there all the time. */
    default void tend(Site site) throws IOException {
        // There is none.
    }
}
