package dev.understudy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FleetClientTest {
    /** A client that resumed with wider conditions would lack rows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientResumesUnlessItHasSentNewConditionsToADeadServer(boolean changesConditions, @TempDir Path directory) throws IOException {
        String id = new UUID(1, 2).toString();
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(directory.resolve("sock"));
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address); Selector selector = Selector.open();
                Fleet fleet = new Fleet(null)) {
            FleetClient client = new FleetClient(fleet, 0, () -> "{}");
            fleet.add(client);
            client.connect(new FleetLink(address, null, selector, client, new FleetLink.Buffers()));
            try (SocketChannel first = server.accept()) {
                first.write(StandardCharsets.US_ASCII.encode("{\"id\":3,\"result\":[false,\"" + id + "\",{}]}"));
                client.serve();
                assertTrue(client.isCurrent());
            }
            if (changesConditions) {
                fleet.use(client, _ -> client.changeConditions("{}"));
            }
            fleet.use(client, FleetClient::serve);

            client.connect(new FleetLink(address, null, selector, client, new FleetLink.Buffers()));
            client.disconnect();
            selector.selectNow();
            try (SocketChannel second = server.accept()) {
                String requests = new String(Channels.newInputStream(second).readAllBytes(), StandardCharsets.US_ASCII);
                assertEquals(!changesConditions, requests.contains(id), requests);
            }
        }
    }
}
