package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** How a member that listens on all addresses learns its own. */
class GroupAddressesTest {
    /** A handshake's deadline can close the connection just after the greeting was read. */
    @Test
    void aClosedConnectionLeavesTheAddressToTheNextOne() throws Exception {
        GroupAddresses addresses = new GroupAddresses(GroupSettings.of("a", "a=host-a:6650,b=127.0.0.3:6650", Path.of("secret")), new RepeatedWarnings());
        addresses.others();
        InetAddress own = InetAddress.getLoopbackAddress();
        try (ServerSocket port = new ServerSocket(0, 2, own);
                Socket _ = new Socket(own, port.getLocalPort());
                Socket _ = new Socket(own, port.getLocalPort());
                Socket open = port.accept()) {
            Socket closed = port.accept();
            closed.close();
            addresses.reachedAt(closed.getLocalAddress());
            assertNull(addresses.own());
            addresses.reachedAt(open.getLocalAddress());
            assertEquals(own, addresses.own());
        }
    }
}
