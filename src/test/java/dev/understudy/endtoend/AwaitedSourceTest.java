package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Relays and backups to which their source connects, as one does that may not be connected to. */
@Tag("long")
@EmbeddedServers
class AwaitedSourceTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SCHEMA = """
            {"name":"D","version":"1.0.0","tables":{"T":{"isRoot":true,"columns":{"n":{"type":"integer"}}}}}
            """;

    @TempDir
    Path directory;

    private final List<ServerProcess> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.reversed().forEach(ServerProcess::close);
    }

    private ServerProcess start(ServerProcess.Plan plan) {
        ServerProcess server = plan.start();
        servers.add(server);
        return server;
    }

    private ServerProcess source(ServerKind kind, String name, String remote) {
        return start(ServerProcess.plan(kind, directory).name(name).database(DatabaseFile.create(kind, directory, name, SCHEMA)).option("--remote=" + remote));
    }

    private static void write(ServerProcess server, int number) {
        try (JsonRpcClient client = server.connect()) {
            assertTrue(client.transact("['D',{'op':'insert','table':'T','row':{'n':" + number + "}}]").get(0).has("uuid"), server::tail);
        }
    }

    private static void awaitRow(ServerProcess server, int number) {
        Waiting.until(LIMIT, () -> {
            try (JsonRpcClient client = server.connect()) {
                JsonRpcClient.Reply reply = client.replyUnlessClosed(client.request("transact",
                        Json.of("['D',{'op':'select','table':'T','where':[['n','=='," + number + "]]}]")));
                return reply != null && reply.error() == null && reply.result().get(0).path("rows").size() == 1;
            } catch (UncheckedIOException closed) {
                // A relay closes its connections when it gets its schema.
                return false;
            }
        }, server::tail);
    }

    @ParameterizedTest
    @CsvSource({"OURS,relay:D:", "PEER,relay:D:", "OURS,--sync-from=", "PEER,--sync-from="})
    void theSourceConnects(ServerKind kind, String what) {
        int port = Ports.free();
        ServerProcess.Plan plan = ServerProcess.plan(ServerKind.OURS, directory).name("copy").option(what + "ptcp:" + port + ":127.0.0.1");
        ServerProcess copy = start(what.startsWith("relay") ? plan : plan.database(DatabaseFile.create(ServerKind.OURS, directory, "copy", SCHEMA)));
        ServerProcess source = source(kind, "source", "tcp:127.0.0.1:" + port);
        write(source, 1);
        awaitRow(copy, 1);
        source.stop();
        source.start();
        write(source, 2);
        awaitRow(copy, 2);
    }

    /** As the peer has it: a source that comes back may have left a connection behind that nobody has noticed the end of. */
    @Test
    void ofSeveralConnectionsTheLastCounts() throws IOException {
        Path file = directory.resolve("meeting");
        ServerProcess relay = start(ServerProcess.plan(ServerKind.OURS, directory).name("relay").option("relay:D:punix:" + file));
        ServerProcess source = source(ServerKind.OURS, "source", "unix:" + file);
        write(source, 1);
        awaitRow(relay, 1);
        try (JsonRpcClient client = JsonRpcClient.connect(file)) {
            Waiting.until(LIMIT, () -> relay.logText().contains("new connection replacing active connection"), relay::tail);
        }
        write(source, 2);
        awaitRow(relay, 2);
    }
}
