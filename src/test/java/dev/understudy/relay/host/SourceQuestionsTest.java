package dev.understudy.relay.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.Connector;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.support.pair.Waiting;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A relay's questions to a source that never answers. */
class SourceQuestionsTest {
    @TempDir
    Path directory;

    private static final class Deaf implements ConnectionHandler {
        @Override
        public void onMessage(Connection connection, JsonRpcMessage message) {}

        @Override
        public void onClosed(Connection connection, CloseReason reason) {}
    }

    @Test
    void anOpenQuestionFailsWhenTheSourceIsLost() throws Exception {
        SourceQuestions questions = new SourceQuestions("D", new AtomicLong()::incrementAndGet);
        CompletableFuture<Connection> connected = new CompletableFuture<>();
        try (ServerSocketChannel _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(directory.resolve("source")));
                IoLoops loops = new IoLoops(1, WireLimits.defaults());
                Connector _ = Connector.open(loops, Remote.parse("unix:source", directory), new RemoteOptions(0, 1000, 0), new Tls(loops.background()),
                        connection -> {
                            connected.complete(connection);
                            return new Deaf();
                        })) {
            Waiting.until("the source is connected", connected::isDone);
            questions.setSource(connected.join());
            CompletableFuture<byte[]> answer = questions.ask("{}".getBytes(StandardCharsets.UTF_8));
            assertFalse(answer.isDone());
            questions.setSource(null);
            assertTrue(answer.isCompletedExceptionally());
        }
    }
}
