package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** Ports of the loopback, for servers that are about to be started. */
public final class Ports {
    /** All ranges end below 32768, from where Linux gives ports to connections. */
    private static final int RANGE_PORTS = 2_000;
    private static final int RANGES = 6;
    /** Each test JVM of a build has its own range, because a port is free while its server restarts. */
    private static final int FIRST = 20_000 + Integer.getInteger("understudy.fork", 0) % RANGES * RANGE_PORTS;
    private static final int END = FIRST + RANGE_PORTS;

    /** How many were given or found taken, all in all; other processes with the same range begin elsewhere. */
    private static final AtomicInteger TRIED = new AtomicInteger((int) (ProcessHandle.current().pid() * 97 % RANGE_PORTS));

    private Ports() {
    }

    /** A port that is free, as the next one is, and that this process has not been given lately. */
    public static int free() {
        for (int attempt = FIRST; attempt < END; attempt += 2) {
            int port = FIRST + TRIED.getAndAdd(2) % (END - FIRST) / 2 * 2;
            if (isFree(port) && isFree(port + 1)) {
                return port;
            }
        }
        throw new Trouble("no port is free from " + FIRST + " to " + END);
    }

    public static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
