package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Failed handshakes between our programs and Open vSwitch's, in every pairing: the same alerts are sent, and the same errors are printed. */
@Tag("long")
@EmbeddedServers
class TlsFailuresTest {
    /** With this option our client uses the JDK's TLS; without options, the native one. */
    private static final String ONE_SUITE = "--ssl-ciphersuites=TLS_AES_128_GCM_SHA256";
    private static final String OLD_VERSION = "--ssl-protocols=TLSv1.2";

    @TempDir
    private static Path keys;
    private static Certificates certificates;
    private static Certificates foreign;

    @TempDir
    private Path directory;
    private final int port = Ports.free();

    @BeforeAll
    static void makeCertificates() throws IOException {
        certificates = Certificates.makeWithRsa(keys);
        certificates.signExpired("expired");
        foreign = Certificates.make(Files.createDirectory(keys.resolve("foreign")));
        // Its issuer has a name that the server's authority does not have.
        foreign.sign("issuer");
        Program.of("openssl", "req", "-x509", "-key", foreign.key("client").toString(), "-subj", "/CN=stranger", "-CA",
                foreign.certificate("issuer").toString(), "-CAkey", foreign.key("issuer").toString(),
                "-out", foreign.certificate("client").toString()).output();
    }

    private ServerProcess serve(ServerKind kind, String name, String... options) {
        return ServerProcess.plan(kind, directory).database(DatabaseFile.create(ServerKind.PEER, directory, "db", DatabaseFile.SWITCH))
                .option("--remote=pssl:" + port + ":127.0.0.1").options(certificates.options(name)).options(List.of(options)).start();
    }

    /** The client's errors, without the time and sequence number of log lines. */
    private String errors(ServerKind client, Certificates own, String name, String option) {
        Program.Outcome outcome = Program.of(client.client(), "list-dbs", "ssl:127.0.0.1:" + port, "-p", own.key(name).toString(),
                "-c", own.certificate(name).toString(), "-C", certificates.authority().toString()).with(option.split(" ")).run();
        assertEquals(1, outcome.status(), outcome::toString);
        return outcome.err().replaceAll("(?m)^\\S+Z\\|\\d+\\|", "");
    }

    private void expectAlert(String alert, Certificates own, String name, String option) {
        String ours = errors(ServerKind.OURS, own, name, option);
        String function = List.of(option.split(" ")).contains(OLD_VERSION) ? "SSL_connect" : "SSL_read";
        assertTrue(ours.startsWith("stream_ssl|WARN|" + function + ": " + alert + "\n"), option + ": " + ours);
        // With TLS 1.3, Open vSwitch's client can miss the alert if the server closes before the request is written.
        if (function.equals("SSL_connect")) {
            assertEquals(ours, errors(ServerKind.PEER, own, name, option));
        }
    }

    @ParameterizedTest
    @EnumSource
    void noCipherIsShared(ServerKind kind) {
        try (ServerProcess server = serve(kind, "server", "--ssl-ciphers=ECDHE-RSA-AES256-GCM-SHA384")) {
            expectAlert("error:0A000410:SSL routines::sslv3 alert handshake failure", certificates, "client",
                    OLD_VERSION + " --ssl-ciphers=ECDHE-RSA-AES128-GCM-SHA256");
            server.awaitLog("|stream_ssl|WARN|SSL_accept: error:0A0000C1:SSL routines::no shared cipher");
        }
    }

    @ParameterizedTest
    @EnumSource
    void theClientsCertificateIsRefused(ServerKind kind) {
        try (ServerProcess server = serve(kind, "server")) {
            for (String option : List.of("--timeout=60", ONE_SUITE, OLD_VERSION)) {
                expectAlert("error:0A000415:SSL routines::sslv3 alert certificate expired", certificates, "expired", option);
                expectAlert("error:0A000418:SSL routines::tlsv1 alert unknown ca", foreign, "client", option);
            }
            server.awaitLog("|stream_ssl|WARN|SSL_accept: error:0A000086:SSL routines::certificate verify failed");
        }
    }

    @ParameterizedTest
    @EnumSource
    void theServersCertificateHasExpired(ServerKind kind) {
        try (ServerProcess server = serve(kind, "expired")) {
            for (ServerKind client : ServerKind.values()) {
                String errors = errors(client, certificates, "client", "--timeout=60");
                assertTrue(errors.startsWith("stream_ssl|WARN|SSL_connect: error:0A000086:SSL routines::certificate verify failed"), errors);
                server.awaitLog("|stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::sslv3 alert certificate expired");
            }
        }
    }
}
