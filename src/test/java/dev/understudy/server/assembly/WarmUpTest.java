package dev.understudy.server.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that waits to take over serves clients of its own, and nobody sees anything of that. */
@Tag("long")
class WarmUpTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int CLIENTS = 12;
    private static final String DONE = "warmed up for taking over";

    @TempDir
    Path directory;

    @Test
    void theCommandLeavesNoTraceButOneLineAndOthersAreAnsweredMeanwhile() throws IOException {
        Certificates certificates = Certificates.make(directory);
        Path file = DatabaseFile.create(ServerKind.OURS, directory, "T", TestServer.SCHEMA);
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).options(certificates.options("server"))
                .option("-vjsonrpc:file:dbg").start()) {
            Waiting.until("the session of the start-up probe ends", () -> !appctl(server, "memory/show").output().contains("sessions:"));
            List<String> before = traces(server, file);
            long sockets = sockets(server);
            try (Program.Running command = appctl(server, "understudy/warm-up").start()) {
                assertEquals("T\n_Server\n", appctl(server, "ovsdb-server/list-dbs").output());
                command.await(LIMIT).expectSuccess();
            }
            assertEquals(before, traces(server, file));
            Waiting.until("no socket stays open", () -> sockets(server) <= sockets);
            appctl(server, "understudy/warm-up").output();
            assertEquals(1, server.logText().lines().filter(line -> line.contains(DONE)).count(), server::tail);
            assertFalse(server.logText().contains("Theatre") || server.logText().contains("WARN"), server::tail);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOptionTurnsItOff(boolean isOff) throws IOException {
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).options(isOff ? List.of("--no-warm-up") : List.of())
                .database(DatabaseFile.create(ServerKind.OURS, directory, "T", TestServer.SCHEMA)).start()) {
            // The thread is started before this line is logged.
            server.awaitLog("|ovsdb_server|INFO|ovsdb-server (Open vSwitch)");
            String threads = Program.of("ps", "-L", "-o", "comm=", "-p", Long.toString(server.pid())).output();
            assertEquals(!isOff, threads.lines().anyMatch("warm-up"::equals), threads);
        }
    }

    private static Program appctl(ServerProcess server, String... command) {
        return Program.of("/usr/bin/ovs-appctl", "-t", server.control().toString()).with(command).limit(LIMIT);
    }

    private static List<String> traces(ServerProcess server, Path file) throws IOException {
        // The budget's figures follow in the background.
        String counts = appctl(server, "memory/show").output().replaceAll("-kB:\\d+", "");
        return List.of(Files.readString(file), counts, appctl(server, "coverage/read-counter", "txn_commit").output());
    }

    private static long sockets(ServerProcess server) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + server.pid() + "/fd"))) {
            return descriptors.filter(WarmUpTest::isSocket).count();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void aBackupWarmsUpByItselfAndAnActiveServerDoesNot() {
        try (TestServer server = TestServer.start(directory, 1); WarmUp warmUp = new WarmUp(server.server.databases(), () -> null, CLIENTS, 1)) {
            assertFalse(warmUp.isWaiting());
            server.serve("T", TestServer.SCHEMA);
            assertFalse(warmUp.isWaiting());
            warmUp.start();
            server.server.setPair("T", PairSettings.standalone(FailoverSettings.DEFAULT.policy()).withBackup(true));
            Waiting.until(DONE, () -> server.log().contains(DONE));
            server.serve("U", TestServer.SCHEMA.replace("\"T\"", "\"U\""));
            assertFalse(warmUp.isWaiting());
        }
    }

    @Test
    void itEndsAtTheNextClientWhenTheServerTakesOver() throws IOException, InterruptedException {
        AtomicInteger asked = new AtomicInteger();
        assertEquals(3, WarmUpServer.serve(null, CLIENTS, () -> asked.incrementAndGet() <= 3));
    }

    @Test
    void aServerThatWouldNotBelieveItselfWarmsUpWithoutTls() throws IOException, InterruptedException, TlsContext.UnusableException {
        Path stranger = Certificates.make(Files.createDirectory(directory.resolve("other"))).authority();
        assertEquals(CLIENTS, WarmUpServer.serve(context(new TlsSettings.TrustFile(stranger)), CLIENTS, () -> true));
    }

    @Test
    void aServerThatHasNoCaYetDoesNotTakeItsOwn() throws IOException, InterruptedException, TlsContext.UnusableException {
        Path wanted = directory.resolve("bootstrap.pem");
        assertEquals(CLIENTS, WarmUpServer.serve(context(new TlsSettings.TrustBootstrap(wanted)), CLIENTS, () -> true));
        assertTrue(Files.notExists(wanted));
    }

    /** Sends its CA along, as a server must for others to bootstrap from it. */
    private TlsContext context(TlsSettings.Trust trust) throws TlsContext.UnusableException {
        Certificates own = Certificates.make(directory);
        return TlsContext.load(new TlsSettings(own.key("server"), own.certificate("server"), trust, own.authority(), null, null, null, null, null));
    }
}
