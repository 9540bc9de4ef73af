package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ovsdb-client over TLS, by the system's OpenSSL and by the JDK. */
class TlsClientTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SCHEMA = "{\"name\":\"Notes\",\"tables\":{\"Note\":{\"columns\":{\"text\":{\"type\":\"string\"}}}}}";

    @TempDir
    private static Path directory;
    private static Certificates certificates;
    private static Endpoint.Tls endpoint;
    private static ServerProcess server;

    @BeforeAll
    static void start() {
        certificates = Certificates.makeWithRsa(directory);
        endpoint = new Endpoint.Tls(Ports.free(), certificates);
        server = ServerProcess.plan(ServerKind.OURS, directory).database(DatabaseFile.create(ServerKind.PEER, directory, "notes", SCHEMA)).listen(endpoint)
                .start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Program client(String... words) {
        return Program.of(ServerKind.OURS.client()).with(certificates.options("client")).with(words).environment("OVS_RUNDIR", directory.toString());
    }

    /** The JDK's first handshake costs more CPU time than a probe with a limit of one second gets on a busy node. */
    @Test
    void aProbeLoadsNoneOfTheJdksTls() throws IOException {
        Path loaded = directory.resolve("loaded");
        Program.Outcome outcome = client("query", endpoint.active(),
                "[\"_Server\",{\"op\":\"select\",\"table\":\"Database\",\"where\":[[\"name\",\"==\",\"Notes\"]],\"columns\":[\"leader\"]}]")
                .environment("UNDERSTUDY_JVM_OPTIONS", "-Xlog:class+load:file=" + loaded).run();
        assertEquals("[{\"rows\":[{\"leader\":true}]}]\n", outcome.out() + outcome.err());
        assertTrue(Files.readString(loaded).contains("dev.understudy.net.tls.OpenSslSession"));
        assertFalse(Files.readString(loaded).contains("sun.security.ssl.SSLContextImpl"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--timeout=60", "--ssl-protocols=TLSv1.2", "--ssl-protocols=TLSv1.3"})
    void longMessagesPassBothWaysWhileAMonitorWaits(String option) {
        String text = option + "x".repeat(100_000);
        try (Program.Running monitor = client(option, "--format=json", "monitor", endpoint.active(), "Notes", "Note").start()) {
            client(option, "transact", endpoint.active(), "[\"Notes\",{\"op\":\"insert\",\"table\":\"Note\",\"row\":{\"text\":\"" + text + "\"}}]").output();
            Waiting.until(LIMIT, () -> monitor.outSoFar().contains(text), monitor::errSoFar);
        }
    }

    @Test
    void aCaThatOnlyTheJdkAcceptsStillWorks() {
        // OpenSSL wants a chain that ends in a self-signed certificate.
        Program.Outcome outcome = client("--ca-cert=" + certificates.certificate("server"), "list-dbs", endpoint.active()).run();
        assertEquals("Notes\n_Server\n", outcome.out() + outcome.err());
    }

    @Test
    void aServerOfAnotherAuthorityIsRefused() throws IOException {
        Certificates other = Certificates.make(Files.createDirectory(directory.resolve("other")));
        Program.Outcome outcome = client("--ca-cert=" + other.authority(), "list-dbs", endpoint.active()).run();
        assertTrue(outcome.status() == 1 && outcome.err().contains("certificate verify failed"), outcome::toString);
    }

    @Test
    void unusableKeysAreNamed() {
        Path encrypted = directory.resolve("encrypted.pem");
        Program.of("openssl", "pkey", "-in", certificates.key("client").toString(), "-aes128", "-passout", "pass:word", "-out", encrypted.toString()).output();
        List.of(encrypted, certificates.key("server")).forEach(key -> {
            String errors = client("--private-key=" + key, "list-dbs", endpoint.active()).run().err();
            assertTrue(errors.contains(key + (key.equals(encrypted) ? ": the private key is encrypted" : " does not match certificate")), errors);
        });
    }
}
