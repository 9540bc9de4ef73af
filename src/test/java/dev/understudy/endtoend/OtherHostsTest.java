package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs run on hosts that differ from the one that made their class archives. */
class OtherHostsTest {
    @TempDir
    Path directory;

    /** AOTMode=on turns a rejected archive into an error. Machine code in one could crash an older CPU. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "witness", "client", "appctl"})
    void aLargeHostUsesTheArchivesAndTheyHoldNoMachineCode(String program) {
        String log = Program.of(Path.of("appliance/bin/understudy").toAbsolutePath().toString(), program, "--version")
                .environment("UNDERSTUDY_JVM_OPTIONS", "-XX:AOTMode=on -XX:MaxRAM=256g -Xlog:aot=info,cds=info,aot+codecache*=debug").output();
        assertTrue(log.contains("Using AOT-linked classes: true"), log);
        assertFalse(Pattern.compile("Loaded [1-9]\\d* AOT code").matcher(log).find(), log);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:-UseSerialGC -XX:+UseZGC", "-Xmx40g", "-XX:MaxHeapFreeRatio=15"})
    void theOperatorMayChooseTheCollectorAndTheHeap(String options) {
        Program.Outcome outcome = Program.of(ServerKind.OURS.server(), "--version").environment("UNDERSTUDY_JVM_OPTIONS", options).run();
        assertTrue(outcome.expectSuccess().startsWith("ovsdb-server") && outcome.err().isEmpty(), outcome::toString);
    }

    @Test
    void nativeLibrariesNeedNoTemporaryDirectory() throws IOException {
        Endpoint.Tls endpoint = new Endpoint.Tls(Ports.free(), Certificates.make(directory));
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).environment(Map.of("TMPDIR", "/proc")).listen(endpoint)
                .option("--archive").database(DatabaseFile.create(ServerKind.PEER, directory, "switch", DatabaseFile.SWITCH)).start();
                JsonRpcClient client = JsonRpcClient.connect(endpoint)) {
            client.call("list_dbs", Json.array()).expectResult();
            Servers.control(server, "understudy/archive");
            String maps = Files.readString(Path.of("/proc/" + server.pid() + "/maps"));
            assertTrue(maps.contains("lib/META-INF/native/libnetty_tcnative") && maps.contains("lib/META-INF/native/libzstd"), maps);
            assertFalse(server.logText().contains("using the JDK's TLS"), server::tail);
        }
    }

    @Test
    void aServerRunsItsRegisterProgramWithoutTheRuntimesHelper() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "known to both servers of the pair");
        Path register = Files.writeString(directory.resolve("register"), "#!/bin/sh\ntouch \"$0.ran\"\n");
        Program.of("chmod", "700", secret.toString(), register.toString()).output();
        try (Program.Running server = Program.of("unshare", "--mount", "sh", "-ec", "mount --bind /bin/false \"$0\"; exec \"$@\"",
                System.getProperty("java.home") + "/lib/jspawnhelper", ServerKind.OURS.server(), "--unixctl=none", "--server-name=a", "--sync-from=group",
                "--group=a=127.0.0.1:" + Ports.free() + ",b=127.0.0.1:" + Ports.free(), "--group-secret=" + secret, "--failover=external",
                "--register-program=" + register, "--remote=ptcp:" + Ports.free() + ":127.0.0.1",
                DatabaseFile.create(ServerKind.PEER, directory, "switch", DatabaseFile.SWITCH).toString())
                .environment("UNDERSTUDY_JAVA", System.getProperty("java.home")).start()) {
            Waiting.until(Duration.ofMinutes(1), () -> Files.exists(directory.resolve("register.ran")), server::errSoFar);
        }
    }
}
