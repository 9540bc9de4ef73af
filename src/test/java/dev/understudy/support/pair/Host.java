package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** A machine on which a member runs, as far as it matters here: an address, a disk, and how a program gets there. */
public interface Host extends AutoCloseable {
    String name();

    /** Where sockets, logs and pidfiles are. What is here survives a power cut, for those who want to know what happened. */
    Path runDirectory();

    /** Where databases are. */
    Path disk();

    /** The words before a command that make it run on this host; none for the machine that we run on. */
    List<String> prefix();

    /** The address at which servers listen for clients and for each other: each host has one port for OVSDB. */
    String listen();

    /** Where clients reach the port for OVSDB. */
    InetSocketAddress forClients();

    /** The address by which the other hosts know this one, without a port. */
    String forMembers();

    /** The port for OVSDB. */
    int port();

    /** The first of two ports for what the members of a group say to each other. */
    int groupPort();

    /** Pulls the cable to the other hosts, but not that to the clients. Nobody is told: what is sent vanishes. */
    void cutFromMembers() throws IOException;

    /** Puts all cables back. */
    void reconnect() throws IOException;

    /**
     * Cuts the power, except that processes stay: all cables are out, and what was not synced to the disk is lost. The caller then kills the processes, which
     * cannot do any more harm.
     */
    void cutPower() throws IOException;

    /** Power is back: the disk holds what was synced, and the cables are in. */
    void restorePower() throws IOException;

    /** What came from other members over the cable, all in all. */
    long receivedBytes() throws IOException;

    @Override
    void close();
}
