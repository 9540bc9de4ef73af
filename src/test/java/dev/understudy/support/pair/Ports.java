package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** Ports of the loopback, for servers that are about to be started. */
public final class Ports {
    private static final int FIRST = 20_000;
    /** Linux gives higher ones to connections, and so may take one away before the server listens there. */
    private static final int END = 32_768;

    /** How many were given or found taken, all in all; several processes that run tests begin at different places. */
    private static final AtomicInteger TRIED = new AtomicInteger((int) (ProcessHandle.current().pid() * 97 % (END - FIRST)));

    private Ports() {
    }

    /** A port that is free, as the next one is, and that this process has not been given before. */
    public static int free() {
        for (int attempt = FIRST; attempt < END; attempt += 2) {
            int port = FIRST + TRIED.getAndAdd(2) % (END - FIRST) / 2 * 2;
            if (isFree(port) && isFree(port + 1)) {
                return port;
            }
        }
        throw new Trouble("no port is free from " + FIRST + " to " + END);
    }

    private static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
