package dev.understudy.net.wire;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.Remote.FilePlace;
import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.socket.UnixAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Finds out whether the process at the other end of a connection that has just ended is gone too.
 *
 * @param address where the connection led, unless that is a file
 */
record PortProbe(Remote remote, SocketAddress address, EventLoop loop, Function<SocketAddress, Bootstrap> bootstrap) {
    private static final Set<String> CLOSED = Set.of("Connection refused", "No such file or directory");
    /** A process that is ending may close its port a moment after its connections. */
    private static final int ATTEMPTS = 3;
    private static final int PAUSE_MS = 100;

    /** @param closed is run if the host says that nobody listens there */
    void start(Runnable closed) {
        attempt(1, closed);
    }

    private void attempt(int number, Runnable closed) {
        if (loop.isShuttingDown()) {
            return;
        } else if (remote.place() instanceof FilePlace file) {
            try {
                UnixAddress socket = UnixAddress.of(file.path());
                connect(socket.address(), number, closed).addListener(_ -> socket.close());
            } catch (IOException noDirectory) {
                closed.run();
            }
        } else {
            connect(address, number, closed);
        }
    }

    private ChannelFuture connect(SocketAddress to, int number, Runnable closed) {
        ChannelFuture connecting = bootstrap.apply(to).connect(to);
        loop.schedule(() -> {
            connecting.channel().close();
            if (number < ATTEMPTS && !isRefused(connecting)) {
                attempt(number + 1, closed);
            }
        }, PAUSE_MS, TimeUnit.MILLISECONDS);
        return connecting.addListener(_ -> {
            if (isRefused(connecting)) {
                closed.run();
            }
        });
    }

    private static boolean isRefused(ChannelFuture connecting) {
        return connecting.cause() != null && CLOSED.contains(SystemErrors.text(connecting.cause()));
    }
}
