package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A TLS handshake begins on a background thread, so a side is slow for as long as the test holds those threads. */
@Timeout(60)
class SlowHandshakeTest {
    /** Longer than the first attempt may wait for an answer. */
    private static final int SLOW_MS = Reconnect.MIN_BACKOFF_MS * 3 / 2;
    private static final int HANDSHAKE_RECORD_TYPE = 22;

    @TempDir
    static Path certificates;

    private static TlsFiles files;

    @TempDir
    Path directory;

    private WireFixture server;
    private final IoLoops client = new IoLoops(1);
    private final CompletableFuture<Void> mayContinue = new CompletableFuture<>();
    private final List<Recorder> made = Recorder.list();

    @BeforeAll
    static void makeCertificates() {
        files = new TlsFiles(certificates);
        files.authority("ca");
        files.signed("both", "ca");
    }

    @BeforeEach
    void start() {
        server = new WireFixture(directory);
        server.tls.configure(files.settings("both", "ca"));
    }

    @AfterEach
    void stop() {
        mayContinue.complete(null);
        client.close();
        server.close();
    }

    private Listener listen() {
        return server.listen("pssl:0:127.0.0.1", Recorder.into(Recorder.list()));
    }

    private static ServerSocket listenSilently() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    private Connector connect(int... ports) {
        List<Remote> remotes = IntStream.of(ports).mapToObj(port -> server.remote("ssl:127.0.0.1:" + port)).toList();
        Tls tls = new Tls(Runnable::run);
        tls.configure(files.settings("both", "ca"));
        return Connector.open(client, remotes, RemoteOptions.defaultsFor(remotes.getFirst()), tls, Recorder.into(made));
    }

    private static void hold(IoLoops loops, CompletableFuture<Void> end) {
        for (int i = 0; i < IoLoops.BACKGROUND_THREADS; i++) {
            loops.background().execute(end::join);
        }
    }

    @Test
    void theOnlyServerIsWaitedFor() {
        try (Listener listener = listen()) {
            hold(server.loops, mayContinue);
            try (Connector connector = connect(listener.boundPort())) {
                Waiting.until("the server to accept", () -> listener.connectionCount() == 1);
                Waiting.pause(SLOW_MS);
                mayContinue.complete(null);
                Waiting.until("a connection", () -> made.size() == 1);
                assertNull(connector.status().lastError());
            }
        }
    }

    @Test
    void aSilentServerGivesWayToTheNext() throws IOException {
        try (ServerSocket hung = listenSilently(); Listener listener = listen(); Connector _ = connect(hung.getLocalPort(), listener.boundPort())) {
            server.awaitLog(":" + hung.getLocalPort() + ": connection attempt timed out$");
            Waiting.until("a connection", () -> made.size() == 1);
        }
    }

    @Test
    void oneOfSeveralServersIsKeptWhileTheClientIsSlowAndAfterItsFirstAnswer() throws IOException {
        CompletableFuture<Void> mayConnect = new CompletableFuture<>();
        hold(client, mayConnect);
        try (ServerSocket slow = listenSilently(); ServerSocket other = listenSilently();
                Connector connector = connect(slow.getLocalPort(), other.getLocalPort())) {
            hold(client, mayContinue);
            mayConnect.complete(null);
            try (Socket socket = slow.accept()) {
                Waiting.pause(SLOW_MS);
                socket.getOutputStream().write(HANDSHAKE_RECORD_TYPE);
                mayContinue.complete(null);
                assertEquals(HANDSHAKE_RECORD_TYPE, socket.getInputStream().read());
                Waiting.pause(SLOW_MS);
                assertNull(connector.status().lastError());
            }
        }
    }
}
