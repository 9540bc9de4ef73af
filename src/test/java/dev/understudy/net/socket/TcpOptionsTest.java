package dev.understudy.net.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Connections get the options that Open vSwitch sets by default. */
class TcpOptionsTest {
    private static final int INTERNETWORK_CONTROL = 0xc0;

    @Test
    void bothEndsSendAtOnceAndAsNetworkControl() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SocketChannel client = TcpOptions.connect(listener.getLocalSocketAddress()); Socket server = listener.accept()) {
            TcpOptions.apply(server);
            for (Socket end : List.of(client.socket(), server)) {
                assertTrue(end.getTcpNoDelay());
                assertEquals(INTERNETWORK_CONTROL, end.getTrafficClass());
            }
        }
    }
}
