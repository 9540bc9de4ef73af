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
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that allows only TLS 1.2, against OpenSSL's clients. They offer session tickets, and fail if the server announces one and sends none. */
@EmbeddedServers
class Tls12Test {
    @TempDir
    static Path directory;

    private static Certificates certificates;
    private static ServerProcess server;
    private static String address;

    @BeforeAll
    static void start() {
        certificates = Certificates.make(directory);
        int port = Ports.free();
        address = "127.0.0.1:" + port;
        server = ServerProcess.plan(ServerKind.underTest(), directory).database(DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND))
                .options(certificates.options("server")).options(List.of("--ssl-protocols=TLSv1.2", "--remote=pssl:" + port + ":127.0.0.1")).start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String sbctl(String... command) {
        return Program.of(ServerKind.installed("/usr/bin/ovn-sbctl"), "--db=ssl:" + address).with(certificates.options("client")).with(command).output();
    }

    @Test
    void ovnWritesAndReads() {
        sbctl("chassis-add", "hv1", "geneve", "127.0.0.1");
        assertEquals("hv1\n", sbctl("--bare", "--columns=name", "list", "Chassis"));
    }

    /** The option decides between the native engine and the JDK's. */
    @ParameterizedTest
    @ValueSource(strings = {"--timeout=60", "--ssl-ciphersuites=TLS_AES_128_GCM_SHA256"})
    void ourClientConnects(String option) {
        assertEquals("OVN_Southbound\n_Server\n",
                Program.of(ServerKind.OURS.client(), option).with(certificates.options("client")).with("list-dbs", "ssl:" + address).output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-no_ticket"})
    void aClientThatReconnectsAuthenticatesAgain(String option) {
        String output = Program.of("openssl", "s_client", option, "-reconnect", "-connect", address, "-cert", certificates.certificate("client").toString(),
                "-key", certificates.key("client").toString()).input(Path.of("/dev/null")).output();
        assertTrue(output.lines().filter(line -> line.startsWith("New, TLSv1.2")).count() > 1 && !output.contains("\nReused, "), output);
    }
}
