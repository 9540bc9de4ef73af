package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An active server consults the shared register before it plans a restore. */
@EmbeddedServers
class DeposedActiveTest {
    /** Accepts every proposal, until a file dictates the value. */
    private static final String REGISTER = """
            #!/bin/sh
            while read -r what database value; do
                [ "$what" = read ] || echo "$value" > "$0.value"
                echo "$database $(cat "$0.dictated" 2> /dev/null || cat "$0.value")"
            done
            """;

    @TempDir
    Path directory;

    private ServerProcess start() throws IOException {
        Path register = Files.writeString(directory.resolve("register"), REGISTER);
        Files.setPosixFilePermissions(register, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(directory.resolve("register.value"), "0\n");
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef0123456789abcdef");
        return ServerProcess.plan(ServerKind.OURS, directory).database(Network.create(directory)).listen(new Endpoint.Tcp(Ports.free()))
                .options(List.of("--archive", "--failover=external", "--server-name=a", "--group=a=127.0.0.1:" + Ports.free() + ",b=127.0.0.1:" + Ports.free(),
                        "--group-secret=" + secret, "--register-program=" + register, "--sync-from=group")).start();
    }

    /** The server refuses writes whenever its lease has run out. */
    private static void addSwitch(ServerProcess server, String name) {
        Waiting.until("the switch is added", () -> {
            try (JsonRpcClient client = server.connect()) {
                return client.transact("['Net'," + Network.addSwitch(name) + "]").findValue("error") == null;
            }
        });
    }

    @Test
    void aServerWithASuccessorDoesNotCallItsOwnCopyRestored() throws IOException {
        try (ServerProcess server = start()) {
            Waiting.until("it is promoted", () -> {
                Servers.control(server, "understudy/promote", "--force");
                return Files.readString(directory.resolve("register.value")).contains(" a ");
            });
            addSwitch(server, "good");
            Waiting.until("it is archived", () -> Servers.control(server, "understudy/log").contains("good"));
            String to = "--to=" + Json.parse(Servers.control(server, "understudy/log", "--json")).findValuesAsText("id").getLast();
            addSwitch(server, "mistake");
            Waiting.until("it is restored", () -> Servers.control(server, "understudy/restore", to, "--yes").contains(Timeline.NOTHING_TO_CHANGE));

            Files.move(Files.writeString(directory.resolve("next"), "99 9 b b\n"), directory.resolve("register.dictated"));
            String answer = Servers.control(server, "understudy/restore", to, "--yes");
            assertTrue(answer.startsWith("nothing was changed: "), answer);
        }
    }
}
