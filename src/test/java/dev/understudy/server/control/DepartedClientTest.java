package dev.understudy.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command that is running can tell whether its client still waits for the answer. */
@Timeout(60)
class DepartedClientTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Void> hasActed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hasLeft = new CompletableFuture<>();

    private ControlServer listen() throws IOException {
        CommandTable commands = new CommandTable();
        commands.add(new Command("probe", "", 0, 0, (options, _) -> {
            hasActed.join();
            hasLeft.complete(options.hasClientLeft());
            return CommandReply.text("left: " + hasLeft.join());
        }));
        return ControlServer.listen(directory.resolve("c"), commands);
    }

    private SocketChannel request() throws IOException {
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("c")));
        client.write(ByteBuffer.wrap("{\"id\":0,\"method\":\"probe\",\"params\":[]}".getBytes(StandardCharsets.US_ASCII)));
        return client;
    }

    @Test
    void aClientThatClosesHasLeft() throws IOException {
        try (ControlServer _ = listen()) {
            request().close();
            hasActed.complete(null);
            assertTrue(hasLeft.join());
        }
    }

    @Test
    void aClientThatOnlyStopsSendingGetsItsAnswer() throws IOException {
        try (ControlServer _ = listen(); SocketChannel client = request()) {
            client.shutdownOutput();
            hasActed.complete(null);
            String reply = new String(Channels.newInputStream(client).readAllBytes(), StandardCharsets.UTF_8);
            assertEquals("left: false\n", Json.parse(reply).get("result").asText());
        }
    }
}
