package dev.understudy.bench;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Asks a server for an echo every 10 ms, on a thread of its own, and keeps the longest wait. */
final class EchoProbe implements AutoCloseable {
    private static final int PERIOD_MS = 10;

    private final FleetRpc rpc;
    private final AtomicLong longestNs = new AtomicLong();

    EchoProbe(FleetRpc rpc) {
        this.rpc = rpc;
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        try {
            while (true) {
                long startNs = System.nanoTime();
                rpc.call("echo", "[]");
                longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
                Pause.millis(PERIOD_MS);
            }
        } catch (IOException e) {
            // The probe is closed, or the server has ended.
        }
    }

    double longestSeconds() {
        return longestNs.get() / 1e9;
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
