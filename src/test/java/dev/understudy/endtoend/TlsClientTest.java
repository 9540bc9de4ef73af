package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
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

/** ovsdb-client over TLS. */
@EmbeddedServers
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

    @ParameterizedTest
    @ValueSource(strings = {"--timeout=60", "--ssl-protocols=TLSv1.2", "--ssl-ciphersuites=TLS_AES_128_GCM_SHA256"})
    void longMessagesPassBothWaysWhileAMonitorWaits(String option) {
        String text = option + "x".repeat(100_000);
        try (Program.Running monitor = client(option, "--format=json", "monitor", endpoint.active(), "Notes", "Note").start()) {
            client(option, "transact", endpoint.active(), "[\"Notes\",{\"op\":\"insert\",\"table\":\"Note\",\"row\":{\"text\":\"" + text + "\"}}]").output();
            Waiting.until(LIMIT, () -> monitor.outSoFar().contains(text), monitor::errSoFar);
        }
    }

    @Test
    void aCaFileWithoutARootIsExplained() {
        Program.Outcome outcome = client("--ca-cert=" + certificates.certificate("server"), "list-dbs", endpoint.active()).run();
        assertTrue(outcome.status() == 1 && outcome.err().contains("add the certificate of CN=authority"), outcome::toString);
    }

    @Test
    void aServerOfAnotherAuthorityIsRefused() throws IOException {
        Certificates other = Certificates.make(Files.createDirectory(directory.resolve("other")));
        Program.Outcome outcome = client("--ca-cert=" + other.authority(), "list-dbs", endpoint.active()).run();
        assertTrue(outcome.status() == 1 && outcome.err().contains("certificate verify failed"), outcome::toString);
    }

    /** As socat does at the end of its input. A blocked wait must not keep the connection until it is probed. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aClientThatSendsItsClosingAlertAtOnceGetsItsReplies(String protocol) {
        String output = ServerKind.python("half_close.py").with(Integer.toString(endpoint.port()), protocol, certificates.key("client").toString(),
                certificates.certificate("client").toString(), """
                {"id":1,"method":"list_dbs","params":[]}
                {"id":2,"method":"transact","params":["Notes",{"op":"insert","table":"Note","row":{}},{"op":"commit","durable":true}]}
                {"id":3,"method":"transact","params":["Notes",{"op":"wait","table":"Note","where":[],"columns":["text"],"until":"==","rows":[]}]}""").output();
        assertTrue(output.contains("_Server") && output.contains("uuid") && !output.contains("echo"), output);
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
