package dev.understudy.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Carries connections to a port of the loopback, and counts them. While it holds, it accepts connections and passes nothing on, as a starved process does. */
public final class PortProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final int target;
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    public PortProxy(int target) throws IOException {
        this.target = target;
        Thread.ofPlatform().daemon().start(this::acceptAll);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** How many it has accepted. */
    public int connections() {
        return connections.get();
    }

    public void hold() {
        released = new CompletableFuture<>();
    }

    public void release() {
        released.complete(null);
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                Socket near = listener.accept();
                connections.incrementAndGet();
                open.add(near);
                Thread.ofPlatform().daemon().start(() -> serve(near));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket near) {
        try (near; Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
            Thread.ofPlatform().daemon().start(() -> carry(far, near));
            carry(near, far);
        } catch (IOException refused) {
            open.remove(near);
        }
    }

    private void carry(Socket from, Socket to) {
        try (from; to) {
            byte[] buffer = new byte[16 << 10];
            for (int count = from.getInputStream().read(buffer); count >= 0; count = from.getInputStream().read(buffer)) {
                released.join();
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException ended) {
            open.remove(from);
        }
    }

    @Override
    public void close() throws IOException {
        release();
        listener.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
