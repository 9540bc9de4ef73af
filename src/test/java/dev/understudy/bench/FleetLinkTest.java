package dev.understudy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetLinkTest {
    @Test
    void aClientGetsAnAnswerOverTls(@TempDir Path directory) throws IOException {
        FleetCertificates certificates = new FleetCertificates(directory, 2);
        int port = Ports.free();
        List<String> options = Stream.concat(certificates.serverOptions().stream(), Stream.of("--no-dbs", "--remote=pssl:" + port + ":127.0.0.1")).toList();
        ServerKind ours = new ServerKind(ServerKind.OURS, Path.of("appliance/bin/ovsdb-server").toAbsolutePath(), "");
        try (MeasuredServer _ = MeasuredServer.start(ours, directory, options); Selector selector = Selector.open()) {
            InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
            Waiting.until("the server listens", () -> {
                SocketChannel.open(address).close();
                return true;
            });
            FleetLink link = new FleetLink(address, certificates.engine(1), selector, null, new FleetLink.Buffers());
            link.send("{'id':1,'method':'echo','params':['hello']}");
            StringBuilder answer = new StringBuilder();
            while (!answer.toString().contains("hello")) {
                assertEquals(1, selector.select(_ -> { }, TimeUnit.MINUTES.toMillis(1)), "the handshake is stuck");
                link.serve((bytes, count) -> answer.append(new String(bytes, 0, count, StandardCharsets.UTF_8)));
            }
            link.close();
        }
    }
}
