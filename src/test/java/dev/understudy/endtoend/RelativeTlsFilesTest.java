package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Certificates;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Relative names of keys and certificates: files of the directory in which the server was started, and of no other. */
@Tag("long")
class RelativeTlsFilesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {
        "--ca-cert=authority-cert.pem --peer-ca-cert=authority-cert.pem",
        "--ca-cert=authority-cert.pem --peer-ca-cert=authority-cert.pem --no-chdir",
        "--ca-cert=authority-cert.pem --monitor",
        "--bootstrap-ca-cert=authority-cert.pem --no-chdir --monitor"})
    void areFoundWhereTheServerWasStarted(String options) throws IOException {
        Certificates certificates = Certificates.make(directory);
        Path run = Files.createDirectory(directory.resolve("run"));
        Endpoint endpoint = new Endpoint.Tls(Ports.free(), certificates);
        Program.of(ServerKind.underTest().server(), "--no-dbs", "--remote=" + endpoint.passive(), "--detach", "--pidfile", "--log-file=run/log",
                "--unixctl=ctl", "--private-key=server-key.pem", "--certificate=server-cert.pem").with(List.of(options.split(" ")))
                .environment("OVS_RUNDIR", run.toString()).in(directory).output();
        try (JsonRpcClient client = JsonRpcClient.connect(endpoint)) {
            assertEquals(Json.of("['_Server']"), client.call("list_dbs", Json.array()).expectResult());
        } finally {
            Program.of("/usr/bin/ovs-appctl", "-t", run.resolve("ctl").toString(), "exit").output();
        }
    }
}
