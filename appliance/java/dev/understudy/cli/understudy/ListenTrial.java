package dev.understudy.cli.understudy;

import dev.understudy.net.socket.HostNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Lets the kernel decide whether a server could listen on all its ports at once. The ports are held until this is closed. */
final class ListenTrial implements AutoCloseable {
    private final List<ServerSocketChannel> sockets = new ArrayList<>();

    /**
     * Returns why a server could not listen there, or null.
     *
     * @param host empty for every IPv4 address
     */
    String obstacle(String host, int port) {
        try {
            InetAddress address = host.isEmpty() ? InetAddress.getByAddress(new byte[4]) : HostNames.resolve(host);
            sockets.add(ServerSocketChannel.open(address instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6));
            sockets.getLast().bind(new InetSocketAddress(address, port));
            return null;
        } catch (IOException | UnsupportedOperationException e) {
            // The service may use ports below 1024, and this user may not.
            return String.valueOf(e.getMessage()).contains("Permission denied") ? null : e.getMessage();
        }
    }

    @Override
    public void close() {
        for (ServerSocketChannel socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
