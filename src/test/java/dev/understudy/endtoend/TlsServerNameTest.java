package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names with an underscore or a trailing dot, which the JDK refuses as TLS server names (SNI) and OpenSSL does not. */
@Tag("long")
class TlsServerNameTest {
    private static final String UNDERSCORE = "ovn_db.test";
    private static final String DOT = "ovn-db.test.";
    private static final int LIMIT_MS = 60_000;

    @TempDir
    private Path directory;
    private Certificates certificates;
    private String hosts;

    @BeforeEach
    void prepare() throws IOException {
        certificates = Certificates.make(directory);
        hosts = "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), "127.0.0.1 " + UNDERSCORE + " " + DOT + " localhost\n");
    }

    private Program client(String... words) {
        return Program.of(ServerKind.OURS.client()).with(certificates.options("client")).with(words).environment("UNDERSTUDY_JVM_OPTIONS", hosts);
    }

    @Test
    void theClientSendsThemAsGiven() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            listener.setSoTimeout(LIMIT_MS);
            expectName(listener, UNDERSCORE, client("list-dbs", "ssl:" + UNDERSCORE + ":" + listener.getLocalPort()));
            expectName(listener, DOT, client("--ssl-server-name=" + DOT, "list-dbs", "ssl:127.0.0.1:" + listener.getLocalPort()));
        }
    }

    private static void expectName(ServerSocket listener, String name, Program client) throws IOException {
        try (Program.Running running = client.start(); Socket socket = listener.accept()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(3);
            String hello = new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.ISO_8859_1);
            assertTrue(hello.contains("\0\0" + (char) name.length() + name), running::errSoFar);
        }
    }

    @Test
    void clustersAndRelaysWorkWithThem() {
        String first = "ssl:" + UNDERSCORE + ":" + Ports.free();
        Path founded = directory.resolve("first.db");
        Path joined = directory.resolve("second.db");
        Program.of(ServerKind.OURS.tool(), "create-cluster", founded.toString(), DatabaseFile.NORTHBOUND.toString(), first).output();
        Program.of(ServerKind.OURS.tool(), "join-cluster", joined.toString(), "OVN_Northbound", "ssl:" + DOT + ":" + Ports.free(), first).output();
        int port = Ports.free();
        try (ServerProcess founder = plan("first").database(founded).start();
                ServerProcess joiner = plan("second").database(joined).option("--remote=pssl:" + port + ":127.0.0.1").start();
                ServerProcess relay = plan("relay").option("relay:OVN_Northbound:ssl:" + UNDERSCORE + ":" + port).start()) {
            for (ServerProcess server : List.of(founder, joiner, relay)) {
                Program.of(ServerKind.PEER.client(), "--timeout=50", "wait", server.remote(), "OVN_Northbound", "connected").output();
            }
            for (String name : List.of(UNDERSCORE, DOT)) {
                assertEquals("OVN_Northbound\n_Server\n", client("list-dbs", "ssl:" + name + ":" + port).output());
            }
        }
    }

    private ServerProcess.Plan plan(String name) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).jvmOptions(hosts).options(certificates.options("server"));
    }
}
