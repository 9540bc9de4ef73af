package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.Use;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that move to the loop of replication with their first bytes. */
class HandoverTest {
    private static final String REQUEST = "{\"id\":1,\"method\":\"list_dbs\",\"params\":[]}";

    private final List<Recorder> accepted = Recorder.list();
    /** Until this completes, a handover stays half done. */
    private final CompletableFuture<Void> replicationResumes = new CompletableFuture<>();
    private WireFixture wire;

    @BeforeEach
    void start(@TempDir Path directory) {
        wire = new WireFixture(directory);
    }

    @AfterEach
    void stop() {
        replicationResumes.complete(null);
        wire.close();
    }

    private Listener listen(String remote) {
        return wire.listen(remote, connection -> {
            ConnectionHandler recorder = Recorder.into(accepted).onConnected(connection);
            return new ConnectionHandler() {
                @Override
                public boolean isFromServer(ByteBuffer firstBytes) {
                    return true;
                }

                @Override
                public void onMessage(Connection from, JsonRpcMessage message) {
                    recorder.onMessage(from, message);
                }

                @Override
                public void onClosed(Connection from, CloseReason reason) {
                    recorder.onClosed(from, reason);
                }
            };
        });
    }

    private void stallReplication() {
        wire.loops.replication().first().execute(replicationResumes::join);
    }

    private Recorder awaitConnection(int number) {
        Waiting.until("connection " + number, () -> accepted.size() > number);
        return accepted.get(number);
    }

    private void awaitNothingLeft(Listener listener) {
        Waiting.until("no connection is left", () -> listener.connectionCount() == 0 && wire.loops.acceptedConnections() == 0
                && wire.loops.limits().budget().bytes(Use.CONNECTIONS) == 0);
    }

    @Test
    void bytesFromBeforeDuringAndAfterTheMoveArriveInOrder() {
        stallReplication();
        try (Listener listener = listen("ptcp:0:127.0.0.1")) {
            try (RawClient client = RawClient.tcp(listener.boundPort())) {
                client.send(REQUEST + REQUEST.substring(0, 9));
                awaitConnection(0).awaitClosed();
                client.send(REQUEST.substring(9));
                replicationResumes.complete(null);
                for (int i = 0; i < 3; i++) {
                    assertTrue(client.receive().contains("Recorded"));
                    client.send(REQUEST);
                }
                assertTrue(accepted.get(0).messages.isEmpty());
                assertNotSame(wire.loops.replication().first().eventLoop(), accepted.get(0).connection.loopExecutor());
                assertSame(wire.loops.replication().first().eventLoop(), accepted.get(1).connection.loopExecutor());
            }
            awaitNothingLeft(listener);
        }
    }

    @Test
    void aPeerThatHasClosedItsHalfGetsItsReply() throws IOException {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        try (Listener listener = listen("ptcp:0:127.0.0.1"); Socket client = new Socket()) {
            wire.loops.clients().all().forEach(loop -> loop.execute(sent::join));
            try {
                client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.boundPort()));
                client.getOutputStream().write(REQUEST.getBytes(StandardCharsets.UTF_8));
                client.shutdownOutput();
            } finally {
                sent.complete(null);
            }
            client.setSoTimeout(WireFixture.PATIENCE_SECONDS * 1000);
            assertTrue(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("Recorded"));
            awaitNothingLeft(listener);
        }
    }

    @Test
    void closingTheOldConnectionClosesTheNewOne() {
        stallReplication();
        try (Listener listener = listen("ptcp:0:127.0.0.1"); RawClient client = RawClient.tcp(listener.boundPort())) {
            client.send(REQUEST);
            awaitConnection(0).awaitClosed();
            accepted.get(0).connection.close(CloseReason.local("certificate revoked"));
            replicationResumes.complete(null);
            assertEquals("certificate revoked", awaitConnection(1).awaitClosed().text());
            awaitNothingLeft(listener);
        }
    }

    @Test
    void aTlsConnectionKeepsItsIdentity() {
        TlsFiles files = new TlsFiles(wire.directory);
        files.authority("ca");
        files.signed("server", "ca");
        files.signed("client", "ca");
        wire.tls.configure(files.settings("server", "ca"));
        try (Listener listener = listen("pssl:0:127.0.0.1")) {
            assertEquals(new Processes.Outcome(0, "Recorded\n"), files.client(listener.boundPort(), "client", "-C" + files.path("ca.pem")));
            assertFalse(accepted.get(1).messages.isEmpty());
            assertEquals("client", accepted.get(1).connection.peerCommonName());
            assertSame(accepted.get(0).connection.serverProof(), accepted.get(1).connection.serverProof());
            awaitNothingLeft(listener);
        }
    }
}
