package dev.understudy.net.wire;

import dev.understudy.base.replay.Recording;
import dev.understudy.net.socket.SocketPair;
import dev.understudy.net.tls.TlsContext;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Both ends of a connection from this process to itself, which nobody else can reach. It has no inactivity probes, and is never recorded. */
public final class ConnectionPair {
    private static final String NAME = "socketpair";

    private ConnectionPair() {}

    /**
     * Makes one. Not for an I/O loop.
     *
     * @param tls what both ends use, or null for no TLS
     * @return the end of the client, once that is open; fails with an {@link IOException} when it ends before
     */
    public static CompletableFuture<Connection> open(IoLoops loops, TlsContext tls, ConnectionAcceptor server, ConnectionAcceptor client) throws IOException {
        SocketPair sockets = SocketPair.open();
        new End(server, false).begin(loops, sockets.one(), tls);
        return new End(client, true).begin(loops, sockets.other(), tls);
    }

    private static final class End implements Connection.Owner {
        private final ConnectionAcceptor acceptor;
        private final boolean isClient;
        private final CompletableFuture<Connection> opened = new CompletableFuture<>();

        End(ConnectionAcceptor acceptor, boolean isClient) {
            this.acceptor = acceptor;
            this.isClient = isClient;
        }

        CompletableFuture<Connection> begin(IoLoops loops, int descriptor, TlsContext tls) {
            Channel channel = new EpollDomainSocketChannel(descriptor);
            channel.config().setAutoRead(false);
            loops.nextLoop().eventLoop().register(channel).syncUninterruptibly();
            channel.eventLoop().execute(() -> {
                Connection connection = new Connection(loops, channel, NAME, Reconnect.accepted(NAME, 0, IoLoop.nowMs()), this);
                if (tls == null) {
                    connection.open();
                    connection.setReading(true);
                } else {
                    TlsHandshake.begin(loops, connection, () -> tls, now -> isClient ? now.clientEngine("127.0.0.1") : now.serverEngine());
                }
            });
            return opened;
        }

        @Override
        public ConnectionHandler opened(Connection connection) {
            opened.complete(connection);
            return acceptor.onConnected(connection);
        }

        @Override
        public void ended(Connection connection, CloseReason reason) {
            opened.completeExceptionally(new IOException(reason.text()));
        }

        @Override
        public Recording.Stream record(Recording recording, Connection connection) {
            throw new IllegalStateException("a connection of a process to itself is not recorded");
        }
    }
}
