package dev.understudy.net.rpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.support.Pki;
import dev.understudy.support.PortProxy;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls to a port. */
@Timeout(120)
class CallerTest {
    private static final Credentials SECRET = SecretKeys.of(() -> List.of("known to the members".getBytes(StandardCharsets.UTF_8)), "members");
    private static final byte[] WORD = {1, 2, 3};

    @TempDir
    Path directory;

    private final Address tcp = new Address("tcp:127.0.0.1:" + Ports.free());
    private final CompletableFuture<Void> hasSlowCall = new CompletableFuture<>();
    private final CompletableFuture<byte[]> slowAnswer = new CompletableFuture<>();
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();

    /** Refuses to vote, is slow with snapshots, and echoes all else. */
    private Port open(Address address, Credentials credentials) {
        Port port = new Port(address, directory, credentials, new Responder() {
            @Override
            public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
                if (call == Call.VOTE) {
                    throw new IOException("not today");
                }
                return call == Call.SNAPSHOT && hasSlowCall.complete(null) ? slowAnswer : CompletableFuture.completedFuture(request);
            }

            @Override
            public void leaderDisconnected() {
                disconnected.complete(null);
            }
        });
        port.open();
        return port;
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "tls", "unix"})
    void callsOfAnySizeAreAnswered(String way) throws IOException {
        Address address = way.equals("unix") ? new Address("unix:member.raft") : tcp;
        Credentials credentials = way.equals("tls") ? SECRET : null;
        hasSlowCall.complete(null);
        try (Port _ = open(address, credentials); Caller caller = new Caller(address, directory, credentials)) {
            for (int length : new int[] {0, 1, 65_536, 65_537, 3_000_000}) {
                byte[] request = new byte[length];
                IntStream.range(0, length).forEach(i -> request[i] = (byte) (i % 251));
                // Only a snapshot may take as long as TLS needs for megabytes on a busy machine.
                for (Call call : length > 1_000_000 ? List.of(Call.SNAPSHOT) : List.of(Call.APPEND, Call.MESSAGE, Call.CLUSTER)) {
                    assertArrayEquals(request, caller.call(call, request));
                }
            }
            assertEquals("not today", assertThrows(IOException.class, () -> caller.call(Call.VOTE, WORD)).getMessage());
        }
    }

    @Test
    void aCallerWithoutTheSecretIsRefused() {
        try (Port _ = open(tcp, SECRET); Caller plain = new Caller(tcp, directory, null);
                Caller guessing = new Caller(tcp, directory, SecretKeys.of(() -> List.of(WORD), "members"))) {
            assertThrows(IOException.class, () -> plain.call(Call.MESSAGE, WORD));
            assertThrows(IOException.class, () -> guessing.call(Call.MESSAGE, WORD));
        }
    }

    /** As HTTP/2 and TLS begin. */
    @ParameterizedTest
    @ValueSource(ints = {'P', 0x16})
    void anotherProtocolEndsOnlyThatConnection(int firstByte) throws IOException {
        try (Port _ = open(tcp, SECRET); Caller caller = new Caller(tcp, directory, SECRET); Socket other = new Socket()) {
            other.connect(tcp.socket());
            other.getOutputStream().write(firstByte);
            assertEquals(-1, other.getInputStream().read());
            assertArrayEquals(WORD, caller.call(Call.APPEND, WORD));
        }
    }

    @Test
    void aServerOfAnotherProtocolIsNamedAsTheCause() throws Exception {
        try (ServerSocket other = new ServerSocket(); Caller caller = new Caller(tcp, directory, null);
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            other.bind(tcp.socket());
            Future<IOException> failure = thread.submit(() -> assertThrows(IOException.class, () -> caller.call(Call.APPEND, WORD)));
            try (Socket connection = other.accept()) {
                connection.getOutputStream().write(0);
                String reason = failure.get().getMessage();
                assertTrue(reason.contains("does not speak the members' protocol"), reason);
            }
        }
    }

    @Test
    void aRevokedMemberIsRefused() throws IOException {
        Pki pki = new Pki(directory);
        pki.revoke(pki.root("ca"));
        Function<String, Credentials> credentials = name -> {
            pki.leaf(name, "ca");
            Tls tls = new Tls(Runnable::run);
            tls.configure(new TlsSettings(directory.resolve(name + ".key"), directory.resolve(name + ".pem"), TlsSettings.trust(pki.file("ca.pem")),
                    null, null, null, null, null, null, name.equals("server") ? directory.resolve("ca.crl") : null));
            return Credentials.ofCertificates(tls);
        };
        Credentials client = credentials.apply("client");
        try (Port _ = open(tcp, credentials.apply("server")); Caller revoked = new Caller(tcp, directory, client);
                Caller other = new Caller(tcp, directory, credentials.apply("other"))) {
            assertArrayEquals(WORD, revoked.call(Call.MESSAGE, WORD));
            pki.revoke("ca", "client");
            revoked.closeIdle();
            assertThrows(IOException.class, () -> revoked.call(Call.MESSAGE, WORD));
            assertArrayEquals(WORD, other.call(Call.MESSAGE, WORD));
        }
    }

    @Test
    void aLongCallKeepsNoOtherWaiting() throws Exception {
        try (Port _ = open(tcp, null); Caller caller = new Caller(tcp, directory, null); ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<byte[]> slow = thread.submit(() -> caller.call(Call.SNAPSHOT, WORD));
            hasSlowCall.get();
            assertArrayEquals(WORD, caller.call(Call.APPEND, WORD));
            slowAnswer.complete(WORD);
            assertArrayEquals(WORD, slow.get());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"U", "x"})
    void strangersCannotHoldMoreConnectionsThanTheLimit(String firstByte) throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try (Port _ = open(tcp, null); Caller caller = new Caller(tcp, directory, null)) {
            for (int i = 0; i <= Port.GREETING_LIMIT_CONNECTIONS; i++) {
                strangers.add(new Socket(InetAddress.getLoopbackAddress(), tcp.socket().getPort()));
                strangers.getLast().getOutputStream().write(firstByte.charAt(0));
            }
            awaitClose(strangers.getFirst());
            assertArrayEquals(WORD, caller.call(Call.APPEND, WORD));
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    /** A connection is reset if the other side closes it before it has read everything. */
    private static void awaitClose(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            assertEquals("Connection reset", e.getMessage());
        }
    }

    @Test
    void aSlowHandshakeServesALaterCall() throws IOException {
        try (Port _ = open(tcp, SECRET); PortProxy proxy = new PortProxy(tcp.port());
                Caller caller = new Caller(new Address("tcp:127.0.0.1:" + proxy.port()), directory, SECRET)) {
            proxy.hold();
            assertThrows(SocketTimeoutException.class, () -> caller.call(Call.APPEND, WORD));
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(proxy::release);
            Waiting.until("a call succeeds", () -> {
                try {
                    return Arrays.equals(WORD, caller.call(Call.APPEND, WORD));
                } catch (SocketTimeoutException notYet) {
                    return false;
                }
            });
            assertEquals(1, proxy.connections());
        }
    }

    @Test
    void aMemberThatRunsIsDialledOnceToFindThatOut() throws IOException {
        try (Port _ = open(tcp, null); PortProxy proxy = new PortProxy(tcp.port());
                Caller caller = new Caller(new Address("tcp:127.0.0.1:" + proxy.port()), directory, null)) {
            assertFalse(caller.isRefused());
            assertArrayEquals(WORD, caller.call(Call.MESSAGE, WORD));
            assertEquals(2, proxy.connections());
        }
    }

    @Test
    void onlyTheEndOfALeadersConnectionIsReported() throws Exception {
        try (Port _ = open(tcp, null); Caller leader = new Caller(tcp, directory, null); Socket other = new Socket()) {
            other.connect(tcp.socket());
            other.getOutputStream().write(new byte[] {'U', 1, 0, 0, 0, 0, 0, 0, 'M', 0, 0, 0, 0});
            other.shutdownOutput();
            other.getInputStream().readAllBytes();
            assertArrayEquals(WORD, leader.call(Call.APPEND, WORD));
            assertFalse(disconnected.isDone());
            leader.closeIdle();
            disconnected.get();
        }
    }

    @Test
    void theFirstCallAfterARestartSucceeds() throws IOException {
        try (Caller caller = new Caller(tcp, directory, null)) {
            for (int start = 0; start < 2; start++) {
                try (Port _ = open(tcp, null)) {
                    assertArrayEquals(WORD, caller.call(Call.APPEND, WORD));
                    assertFalse(caller.isRefused());
                }
                assertTrue(caller.isRefused());
            }
        }
    }

    @Test
    void aLengthThatCannotBeEndsOnlyThatConnection() throws Exception {
        try (Port _ = open(tcp, null); Caller caller = new Caller(tcp, directory, null); Socket wrong = new Socket()) {
            wrong.connect(tcp.socket());
            wrong.getOutputStream().write(new byte[] {'U', 1, 0, 0, 0, 0, 0, 0, 'A', -1, -1, -1, -1});
            assertEquals(8, wrong.getInputStream().readAllBytes().length);
            assertArrayEquals(WORD, caller.call(Call.APPEND, WORD));
        }
    }
}
