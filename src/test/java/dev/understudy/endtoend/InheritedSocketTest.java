package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A socket that is there before the server: whoever starts the server listens already, and hands it over as its third descriptor, as systemd does. */
@Timeout(120)
class InheritedSocketTest {
    private static final String LISTEN = """
            import os, socket, sys
            listener = socket.socket(socket.AF_UNIX)
            listener.bind(sys.argv[1])
            listener.listen()
            os.dup2(listener.fileno(), 3)
            os.set_inheritable(3, True)
            os.execv(sys.argv[2], sys.argv[2:])
            """;

    @TempDir
    private Path directory;

    @Test
    void isServed() throws IOException {
        Path socket = directory.resolve("socket");
        Path control = directory.resolve("control");
        Program.of("python3", "-c", LISTEN, socket.toString(), ServerKind.OURS.server(), "--no-dbs", "--remote=pfd:3", "--detach", "--monitor",
                "--unixctl=" + control, "--log-file=" + directory.resolve("log")).environment("OVS_RUNDIR", directory.toString()).in(directory).output();
        try (JsonRpcClient operator = JsonRpcClient.connect(control)) {
            for (int client = 0; client < 3; client++) {
                try (JsonRpcClient one = JsonRpcClient.connect(socket); JsonRpcClient another = JsonRpcClient.connect(socket)) {
                    assertEquals(Json.of("['_Server']"), one.call("list_dbs", Json.array()).expectResult());
                    assertEquals(Json.of("['_Server']"), another.call("list_dbs", Json.array()).expectResult());
                }
            }
            assertEquals("pfd:3\n", operator.call("ovsdb-server/list-remotes", Json.array()).expectResult().asText());
            assertEquals("pfd: remotes can only be specified on the command line\n",
                    operator.call("ovsdb-server/add-remote", Json.of("['pfd:4']")).error().asText());
            operator.call("exit", Json.array()).expectResult();
        }
    }

    @Test
    void mayBeMissing() {
        Program.Outcome outcome = Program.of(ServerKind.OURS.server(), "--no-dbs", "--remote=pfd:77", "--unixctl=none", "--run=true")
                .environment("OVS_RUNDIR", directory.toString()).in(directory).run();
        outcome.expectSuccess();
        assertTrue(outcome.err().contains("|ovsdb_jsonrpc_server|ERR|pfd:77: listen failed: Bad file descriptor\n"), outcome::toString);
    }

    /** Once closed it could not be opened again. */
    @Test
    void outlivesAChangeOfItsOptions() throws IOException {
        Path socket = directory.resolve("socket");
        Path control = directory.resolve("control");
        Path configuration = Files.writeString(directory.resolve("configuration"), "{'remotes':{'pfd:3':{}},'databases':{}}".replace('\'', '"'));
        Program.of("python3", "-c", LISTEN, socket.toString(), ServerKind.OURS.server(), "--config-file=" + configuration, "--detach",
                "--unixctl=" + control, "--log-file=" + directory.resolve("log")).environment("OVS_RUNDIR", directory.toString()).in(directory).output();
        try (JsonRpcClient operator = JsonRpcClient.connect(control); JsonRpcClient before = JsonRpcClient.connect(socket)) {
            before.call("steal", Json.of("['l']")).expectResult();
            Files.writeString(configuration, "{'remotes':{'pfd:3':{'read-only':true,'dscp':8}},'databases':{}}".replace('\'', '"'));
            operator.call("ovsdb-server/reload", Json.array()).expectResult();
            assertTrue(before.closedWithin(Duration.ofSeconds(30)), "it may write");
            try (JsonRpcClient after = JsonRpcClient.connect(socket)) {
                assertEquals("lock and unlock methods not allowed, DB server is read only.", after.call("steal", Json.of("['l']")).error().asText());
            }
            operator.call("exit", Json.array()).expectResult();
        }
    }
}
