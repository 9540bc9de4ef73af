package dev.understudy.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.access.Right;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.support.Certificates;
import dev.understudy.support.pair.Waiting;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the endpoint answers, to whom, and that bad clients do not keep it from answering good ones. */
@Timeout(120)
@Tag("long")
class HttpEndpointTest {
    private static final String TOKEN = "0123456789abcdef0123";
    private static final int MANY_CONNECTIONS = 10_000;

    @TempDir
    Path directory;

    @Test
    void aServerByItselfIsActive() {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            observed.awaitStatus("/readyz", 200);
            assertEquals(List.of(200, 200, 200, 503, 503), statuses(observed, "/livez", "/readyz", "/health", "/primary", "/replica"), "no databases");
            observed.serve("T");
            assertEquals(List.of(200, 200, 200, 200, 503, 503, 503),
                    statuses(observed, "/livez", "/readyz", "/health", "/primary", "/replica", "/replica?lag=5", "/sync"));
            assertEquals("T: active\n", observed.ask("GET", "/primary?db=T").body());
            assertEquals(List.of(404, 404, 400), statuses(observed, "/primary?db=U", "/nothing", "/replica?lag=some"));
            assertEquals(200, observed.ask("OPTIONS", "/primary").statusCode());
            HttpResponse<String> head = observed.ask("HEAD", "/primary");
            assertEquals("200 ", head.statusCode() + " " + head.body());
            HttpResponse<String> refusal = observed.ask("DELETE", "/primary");
            assertEquals("405 GET, HEAD, OPTIONS", refusal.statusCode() + " " + refusal.headers().firstValue("allow").orElse(""));
        }
    }

    @Test
    void aServerThatReadsItsDatabasesIsAliveAndNotReady() {
        try (ObservedServer observed = new ObservedServer(directory, null)) {
            assertEquals(List.of(200, 503, 503, 404, 200), statuses(observed, "/livez", "/readyz", "/primary", "/status", "/"));
            observed.started().awaitStatus("/readyz", 200);
        }
    }

    private static List<Integer> statuses(ObservedServer observed, String... paths) {
        return List.of(paths).stream().map(observed::status).toList();
    }

    @Test
    void requestsThatAreNoneAreRefused() throws IOException {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            assertTrue(observed.raw("\u0016\u0003\u0001 nonsense\r\n\r\n").startsWith("HTTP/1.1 400"));
            assertTrue(observed.raw("GET /" + "x".repeat(10_000) + " HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 400"));
            assertTrue(observed.raw("GET /livez HTTP/1.1\r\nx: " + "x".repeat(10_000) + "\r\n\r\n").startsWith("HTTP/1.1 400"));
            assertTrue(observed.raw("GET /livez HTTP/1.1\r\ncontent-length: 3\r\n\r\nabc").startsWith("HTTP/1.1 413"));
            String malformed = observed.raw("GET /readyz?db=%zz HTTP/1.1\r\nconnection: close\r\n\r\n");
            assertTrue(malformed.startsWith("HTTP/1.1 400") && malformed.contains("invalid % escape"), malformed);
            String both = observed.raw("GET /livez HTTP/1.1\r\n\r\nGET /status HTTP/1.1\r\nconnection: close\r\n\r\n");
            assertTrue(both.contains("alive\nHTTP/1.1 200") && both.endsWith("{}"), both);
        }
    }

    @Test
    void whoHasAskedAndShutDownItsSideIsAnswered() throws IOException {
        try (ObservedServer observed = new ObservedServer(directory, null).started();
                SocketChannel client = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), observed.port()))) {
            client.write(StandardCharsets.US_ASCII.encode("GET /metrics HTTP/1.1\r\n\r\nGET /livez HTTP/1.1\r\n\r\n"));
            client.shutdownOutput();
            String answers = new String(Channels.newInputStream(client).readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(answers.startsWith("HTTP/1.1 200") && answers.contains("understudy_") && answers.endsWith("alive\n"), answers);
        }
    }

    @Test
    void howeverManyConnectWhoAsksIsAnswered() throws IOException {
        List<SocketChannel> silent = new ArrayList<>();
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), observed.port());
            for (int i = 0; i < MANY_CONNECTIONS; i++) {
                silent.add(SocketChannel.open(address));
                if (i % 1000 == 0) {
                    assertEquals(200, observed.status("/livez"));
                }
            }
            assertEquals(200, observed.status("/status"));
        } finally {
            for (SocketChannel channel : silent) {
                channel.close();
            }
        }
    }

    @Test
    void whoTakesTooLongForARequestIsDisconnected() {
        HttpConnections connections = new HttpConnections();
        HttpConnection slow = new HttpConnection(connections, (request, taker) -> { });
        EmbeddedChannel channel = new EmbeddedChannel(slow);
        connections.closeLate(System.nanoTime() + TimeUnit.SECONDS.toNanos(HttpConnection.PATIENCE_SECONDS - 1));
        assertTrue(channel.isOpen());
        connections.closeLate(System.nanoTime() + TimeUnit.SECONDS.toNanos(HttpConnection.PATIENCE_SECONDS + 1));
        assertFalse(channel.isOpen());
    }

    @Test
    void aTokenAuthorizesAndMayChange() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), TOKEN + "\n");
        try (ObservedServer observed = new ObservedServer(directory, token).started()) {
            observed.awaitStatus("/readyz", 200);
            assertEquals(401, observed.status("/status"));
            assertEquals(401, observed.status("/status", "authorization", "Bearer " + TOKEN + "4"));
            assertEquals(401, observed.status("/status", "authorization", "Basic nonsense!"));
            assertEquals(200, observed.status("/status", "authorization", "Bearer " + TOKEN));
            assertEquals(200, observed.status("/status", "authorization", "bearer " + TOKEN));
            String pair = Base64.getEncoder().encodeToString(("anybody:" + TOKEN).getBytes(StandardCharsets.UTF_8));
            assertEquals(200, observed.status("/status", "authorization", "Basic " + pair));
            Files.writeString(token, "short");
            assertEquals(401, observed.status("/status", "authorization", "Bearer short"));
            Files.delete(token);
            assertEquals(401, observed.status("/status", "authorization", "Bearer "));
        }
    }

    @Test
    void aForeignPageInABrowserHereReadsNothing() throws IOException {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            String end = "\r\nconnection: close\r\n\r\n";
            assertTrue(observed.raw("GET /status HTTP/1.1\r\nhost: localhost:80" + end).startsWith("HTTP/1.1 200"));
            assertTrue(observed.raw("GET /status HTTP/1.1\r\nhost: [::1]:80" + end).startsWith("HTTP/1.1 200"));
            assertTrue(observed.raw("GET /status HTTP/1.1\r\nhost: rebound.example" + end).startsWith("HTTP/1.1 403"));
        }
    }

    @Test
    void otherHostsNeedTlsAndForFiguresACertificate() throws IOException {
        Certificates certificates = Certificates.make(directory);
        try (ObservedServer observed = secured(certificates)) {
            assertEquals(200, secured(observed, "/livez", certificates.context("client")));
            assertEquals(200, secured(observed, "/status", certificates.context("client")));
            assertEquals(200, secured(observed, "/livez", certificates.context(null)));
            assertEquals(403, secured(observed, "/status", certificates.context(null)));
            assertThrows(IOException.class, () -> {
                if (!observed.raw("GET /livez HTTP/1.1\r\n\r\n").startsWith("HTTP")) {
                    throw new IOException("no HTTP without TLS");
                }
            });
        }
    }

    @Test
    void onlyNamedCertificatesSeeContents() throws IOException {
        Certificates certificates = Certificates.make(directory);
        List<String> pages = List.of("/history?db=none", "/tables?db=none", "/rows?db=none");
        try (ObservedServer observed = secured(certificates)) {
            for (String page : pages) {
                assertEquals(403, secured(observed, page, certificates.context("client")), page);
            }
        }
    }

    @Test
    void namingAReaderLocksOutOtherCertificates() throws IOException {
        Certificates certificates = Certificates.make(directory);
        try (ObservedServer observed = secured(certificates, null, null, "server")) {
            assertEquals(404, secured(observed, "/history?db=none", certificates.context("server")));
            assertEquals(200, secured(observed, "/status", certificates.context("server")));
            for (String page : List.of("/history?db=none", "/", "/status", "/metrics")) {
                assertEquals(403, secured(observed, page, certificates.context("client")), page);
            }
        }
    }

    @Test
    void withATokenACertificateAloneOpensOnlyTheProbes() throws IOException {
        Certificates certificates = Certificates.make(directory);
        Path token = Files.writeString(directory.resolve("token"), "a token that is long enough");
        try (ObservedServer observed = secured(certificates, token, null)) {
            assertEquals(200, secured(observed, "/livez", certificates.context("client")));
            for (String page : List.of("/", "/status", "/metrics", "/tables")) {
                assertEquals(401, secured(observed, page, certificates.context("client")), page);
            }
        }
    }

    @Test
    void namedAdministratorsSeeEverythingAndOtherCertificatesOnlyTheProbes() throws IOException {
        Certificates certificates = Certificates.make(directory);
        certificates.sign("a person", "control");
        try (ObservedServer observed = secured(certificates, null, "control")) {
            for (String page : Stream.of(Right.PROBE, Right.OBSERVE, Right.BROWSE).flatMap(right -> right.requests().stream()).toList()) {
                assertNotEquals(403, secured(observed, page, certificates.context("a person")), page);
                assertEquals(Right.of(page) != Right.PROBE, secured(observed, page, certificates.context("client")) == 403, page);
            }
        }
    }

    @Test
    void certificatesAreRenewedWhileItListens() throws IOException {
        Certificates first = Certificates.make(directory);
        Certificates second = Certificates.make(Files.createDirectory(directory.resolve("second")));
        try (ObservedServer observed = secured(first)) {
            assertEquals(200, secured(observed, "/livez", first.context("client")));
            Files.copy(second.key("server"), first.key("server"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(second.certificate("server"), first.certificate("server"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(second.authority(), first.authority(), StandardCopyOption.REPLACE_EXISTING);
            Waiting.until(ObservedServer.LIMIT, () -> {
                try {
                    return secured(observed, "/livez", second.context("client")) == 200;
                } catch (IOException notYet) {
                    return false;
                }
            }, () -> "the old certificate is still shown");
        }
    }

    /** A server that other hosts can ask. */
    private ObservedServer secured(Certificates certificates) {
        return secured(certificates, null, null);
    }

    private ObservedServer secured(Certificates certificates, Path token, String administrators, String... readers) {
        TlsNames tls = new TlsNames(certificates.key("server").toString(), certificates.certificate("server").toString(),
                certificates.authority().toString(), false, null, null, null, null, null, administrators == null ? null : "server", administrators, null);
        return new ObservedServer(directory, new HttpSettings(HttpSettings.address("0.0.0.0:0"), token, Set.of(readers)), tls).started();
    }

    private static int secured(ObservedServer observed, String path, SSLContext context) throws IOException {
        HttpsURLConnection connection = (HttpsURLConnection) java.net.URI.create("https://127.0.0.1:" + observed.port() + path).toURL().openConnection();
        connection.setSSLSocketFactory(context.getSocketFactory());
        connection.setHostnameVerifier((host, session) -> true);
        connection.setRequestProperty("connection", "close");
        return connection.getResponseCode();
    }

    @Test
    void aPortThatIsTakenIsHadLater() throws IOException, InterruptedException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ObservedServer observed = new ObservedServer(directory, new HttpSettings((InetSocketAddress) taken.getLocalSocketAddress(), null, Set.of()),
                        TlsNames.NONE).started()) {
            assertFalse(observed.isListening());
            taken.close();
            assertEquals(200, observed.status("/livez"));
        }
    }
}
