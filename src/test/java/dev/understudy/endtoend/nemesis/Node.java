package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.SickDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** A machine with a server or a witness, and what can be done to it. An action and a fault may use a node at the same time. */
interface Node {
    String OK = "ok";
    String DEGRADED = "degraded";
    /** The health of a process that accepts a status request and does not reply. */
    String SILENT = "silent";
    /** The health of a process that is not there, or has no control socket. */
    String DOWN = "down";
    Duration CONNECT_LIMIT = Duration.ofMillis(500);
    Duration STATUS_LIMIT = Duration.ofSeconds(3);

    /** Which packets between a node and the other nodes are dropped. Clients still reach the node. NEW_INBOUND spares established connections. */
    enum Direction { INBOUND, OUTBOUND, BOTH, NEW_INBOUND }

    /** Where clients reach the server. */
    InetSocketAddress address();

    /** The database file, as this process reaches it. */
    Path database() throws IOException;

    /** The IP address at which the other nodes reach this one. */
    String memberAddress();

    /** This node's {@link HostsFile}. */
    Path hostsFile();

    /** This node's copy of the group's or cluster's secret. */
    Path secretFile() throws IOException;

    SickDisk disk();

    /** Runs a control command and returns its output. An error or a timeout is an exception. */
    String control(Duration limit, String... command) throws IOException;

    /** Whether the current process has completed its start and is expected to keep running. */
    boolean isServing();

    /** Kills the process. It may stay down until {@link #revive}. */
    void kill() throws IOException;

    /** Asks the process to end, as a service manager does. It may stay down until {@link #revive}. */
    void terminate() throws IOException;

    /** Ends the process, and keeps it down until {@link #revive}. */
    void takeDown() throws IOException;

    /** Stops the server cleanly, as an operator does, and keeps it down until {@link #revive}. */
    void shutDown() throws IOException;

    /** Cuts the power until {@link #revive}. Data that was not synced is lost. */
    void cutPower() throws IOException;

    /** Undoes {@link #kill}, {@link #terminate}, {@link #takeDown}, {@link #shutDown} and {@link #cutPower}. */
    void revive() throws IOException;

    void pause() throws IOException;

    void resume() throws IOException;

    void partition(Direction direction) throws IOException;

    void reconnect() throws IOException;

    default Client connect() throws IOException {
        return Client.open(address(), CONNECT_LIMIT);
    }

    /** The output of "status --check", whose first line is the health; or a text that starts with {@link #SILENT} or {@link #DOWN}. */
    default String status() {
        try {
            return control(STATUS_LIMIT, "understudy/status", "--check");
        } catch (IOException e) {
            // ovs-appctl ends itself with SIGALRM at its timeout.
            return e.getMessage().contains("Alarm clock") || e.getMessage().contains("status 142") ? SILENT : DOWN + "\n" + e.getMessage();
        }
    }

    default String health() {
        return status().lines().findFirst().orElse("");
    }
}
