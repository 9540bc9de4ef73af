package dev.understudy.net.socket;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/** The options that Open vSwitch sets on every TCP connection by default. */
public final class TcpOptions {
    /** The differentiated services code point "internetwork control", which routers forward first when a link is congested. */
    public static final int DSCP = 48;
    /** The same as a value of IP_TOS. */
    public static final int TRAFFIC_CLASS = DSCP << 2;

    private TcpOptions() {}

    public static void apply(Socket socket) throws SocketException {
        socket.setTcpNoDelay(true);
        socket.setTrafficClass(TRAFFIC_CLASS);
    }

    /** Does nothing to a Unix socket. */
    public static void apply(SocketChannel channel) throws IOException {
        if (channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).setOption(StandardSocketOptions.IP_TOS, TRAFFIC_CLASS);
        }
    }

    /** Opens a connection that has the options from its first packet. */
    public static SocketChannel connect(SocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            apply(channel);
            channel.connect(address);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }
}
