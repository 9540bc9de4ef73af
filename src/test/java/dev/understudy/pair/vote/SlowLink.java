package dev.understudy.pair.vote;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/** Carries connections to a port of this machine, and holds back everything for a while, in both directions: a long way, or a host that is busy. */
final class SlowLink implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 * 1024;

    private final ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final int port;
    private final long delayNs;

    SlowLink(int port, long delayMs) throws IOException {
        this.port = port;
        this.delayNs = delayMs * 1_000_000;
        Thread.ofVirtual().start(this::acceptAll);
    }

    /** What came when, and is to go on. */
    private record Piece(byte[] bytes, long sinceNs) {}

    int port() {
        return door.getLocalPort();
    }

    private void acceptAll() {
        while (!door.isClosed()) {
            try {
                Socket near = keep(door.accept());
                Socket far = keep(new Socket());
                far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                carry(near, far);
                carry(far, near);
            } catch (IOException e) {
                // The next one may come through.
            }
        }
    }

    private Socket keep(Socket socket) {
        open.add(socket);
        return socket;
    }

    private void carry(Socket from, Socket to) {
        BlockingQueue<Piece> under = new LinkedBlockingQueue<>();
        Thread.ofVirtual().start(() -> {
            try (from; InputStream in = from.getInputStream()) {
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    under.add(new Piece(java.util.Arrays.copyOf(buffer, count), System.nanoTime()));
                }
            } catch (IOException e) {
                // The other end hears of it as of an end.
            }
            under.add(new Piece(new byte[0], System.nanoTime()));
        });
        Thread.ofVirtual().start(() -> {
            try (to; OutputStream out = to.getOutputStream()) {
                for (Piece piece = under.take(); piece.bytes.length > 0; piece = under.take()) {
                    Thread.sleep(java.time.Duration.ofNanos(Math.max(0, piece.sinceNs + delayNs - System.nanoTime())));
                    out.write(piece.bytes);
                }
            } catch (IOException | InterruptedException e) {
                // Closed.
            }
        });
    }

    @Override
    public void close() throws IOException {
        door.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
