package dev.understudy.endtoend.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Pki;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running server follows its certificate files: revocations, faults and repairs. */
@Tag("long")
class TlsFilesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final int port = Ports.free();
    private Pki pki;

    @BeforeEach
    void makeCertificates() {
        pki = new Pki(directory);
        pki.root("ca");
        Stream.of("server", "hv1", "hv2").forEach(name -> pki.leaf(name, "ca"));
        pki.revoke("ca");
    }

    private ServerProcess.Plan plan(String name) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).options(pki.options(name, "ca"));
    }

    private ServerProcess serve(Path file) {
        return plan("server").database(file).option("--remote=pssl:" + port + ":127.0.0.1").option("--crl=" + pki.file("ca.crl")).start();
    }

    private ServerProcess serve() {
        return serve(DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND));
    }

    private Program client(String name, String command) {
        return Program.of(ServerKind.PEER.client(), "--ssl-protocols=TLSv1.2", command, "ssl:127.0.0.1:" + port).with(pki.options(name, "ca"))
                .environment("OVS_RUNDIR", directory.toString());
    }

    private static void awaitStatus(ServerProcess server, String text) {
        Program status = Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "understudy/status", "--check");
        Waiting.until(LIMIT, () -> Pattern.compile(text).matcher(status.output()).find(), status::output);
    }

    @Test
    void aRevokedClientIsDisconnectedAndStaysOut() {
        try (ServerProcess server = serve(); Program.Running revoked = client("hv1", "monitor").with("_Server", "Database", "name").start();
                Program.Running other = client("hv2", "monitor").with("_Server", "Database", "name").start()) {
            Waiting.until("both monitor", () -> revoked.outSoFar().contains("initial") && other.outSoFar().contains("initial"));
            pki.revoke("ca", "hv1");
            assertEquals(1, revoked.await(LIMIT).status());
            server.awaitLog("the certificate of CN=hv1 is revoked; its connections are closed");

            pki.root("ca@other");
            pki.revoke("ca@other");
            pki.shell("cp ca.crl good.crl");
            for (String damage : List.of("rm ca.crl", ": > ca.crl", "cp ca@other.crl ca.crl", "cat good.crl > ca.crl; head -2 good.crl >> ca.crl")) {
                pki.shell(damage);
                assertTrue(client("hv1", "list-dbs").run().err().contains("certificate revoked"), damage);
                assertEquals(1, client("hv2", "list-dbs").run().status(), damage);
                awaitStatus(server, "(?s)^degraded.*revocation list");
                pki.shell("openssl crl -in good.crl -outform DER -out ca.crl");
                awaitStatus(server, "^ok");
            }
            assertTrue(other.process().isAlive());
            pki.revoke("ca", "hv2");
            pki.shell("cat ca@other.crl >> ca.crl");
            assertTrue(client("hv2", "list-dbs").run().err().contains("certificate revoked"));
            awaitStatus(server, "(?s)^degraded.*list of CN=ca in --crl is not signed by");
            pki.revoke("ca", "server");
            awaitStatus(server, "(?s)^degraded.*CN=server is revoked");
        }
    }

    @Test
    void aRevokedMemberIsCutOff() {
        String first = "ssl:127.0.0.1:" + Ports.free();
        Program.of(ServerKind.OURS.tool(), "create-cluster", pki.file("1.db"), DatabaseFile.SOUTHBOUND.toString(), first).output();
        Program.of(ServerKind.OURS.tool(), "join-cluster", pki.file("2.db"), "OVN_Southbound", "ssl:127.0.0.1:" + Ports.free(), first).output();
        // The members also have to find an engine that supports this key.
        pki.make("joiner", "ca", "-algorithm ED25519", "", Pki.LEAF);
        try (ServerProcess founder = serve(directory.resolve("1.db")); ServerProcess joiner = plan("joiner").database(directory.resolve("2.db")).start()) {
            awaitStatus(joiner, "^ok");
            pki.revoke("ca", "joiner");
            founder.awaitLog("CN=joiner is revoked; its connections are closed");
            awaitStatus(joiner, "^failed");
        }
    }

    @Test
    void aServerThatStartsWithUnusableFilesRecoversByItself() {
        pki.make("server", "ca", Pki.rsa(1024), "", Pki.LEAF);
        pki.shell("mv ca.crl later.crl");
        try (ServerProcess server = serve()) {
            awaitStatus(server, "cannot read revocation list");
            assertEquals(1, client("hv1", "list-dbs").run().status());
            pki.shell("mv later.crl ca.crl");
            awaitStatus(server, "too small for @SECLEVEL=2; replace it");
            pki.leaf("server", "ca");
            awaitStatus(server, "^ok");
            client("hv1", "list-dbs").output();
        }
    }

    @Test
    void aFaultOutsideTheFilesIsRetried() {
        try (ServerProcess server = serve()) {
            awaitStatus(server, "^ok");
            Program.of("prlimit", "--pid=" + server.pid(), "--nofile=0:").output();
            pki.revoke("ca", "hv1");
            server.awaitLog("Too many open files; TLS connections fail");
            Program.of("prlimit", "--pid=" + server.pid(), "--nofile=1024:").output();
            server.awaitLog("were read again");
            assertEquals(1, client("hv1", "list-dbs").run().status());
        }
    }
}
