package dev.understudy.endtoend.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Status, check and drain agree on whether another server could take this one's clients. */
@Tag("long")
@Timeout(180)
@EmbeddedServers
class SuccessorTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String COLUMN = "db:D,T,name";

    @TempDir
    Path directory;

    private final List<ServerProcess> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(ServerProcess::close);
    }

    private Path create(String file, String database) {
        return DatabaseFile.create(ServerKind.OURS, directory, file,
                "{\"name\":\"" + database + "\",\"version\":\"1.0.0\",\"tables\":{\"T\":{\"isRoot\":true,\"columns\":{\"name\":{\"type\":\"string\"}}}}}");
    }

    private ServerProcess.Plan plan(String name, Path file) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).database(file).option("--forward-writes");
    }

    private ServerProcess start(ServerProcess.Plan plan) {
        started.add(plan.start());
        return started.getLast();
    }

    /** Makes it a client that a drain would move. */
    private static JsonRpcClient watch(JsonRpcClient client, String database) {
        client.call("monitor", Json.of("['_Server',0,{'Database':{}}]")).expectResult();
        client.call("monitor", Json.of("['" + database + "',1,{'T':{}}]")).expectResult();
        return client;
    }

    private static void await(ServerProcess server, String command, String text) {
        Waiting.until(LIMIT, () -> Servers.control(server, command).contains(text), () -> Servers.control(server, command) + server.tail());
    }

    private static void assertReady(ServerProcess server) {
        await(server, "understudy/check", "ok\nD: ok\n");
        assertTrue(Servers.control(server, "understudy/status", "--check").startsWith("ok\n"));
    }

    private static void assertUnready(ServerProcess server, String cause) {
        await(server, "understudy/check", cause);
        String status = Servers.control(server, "understudy/status", "--check");
        assertTrue(status.startsWith("degraded\n") && status.contains(cause), status);
        String refusal = Servers.control(server, "understudy/drain");
        assertTrue(refusal.startsWith("cannot drain") && refusal.contains(cause), refusal);
    }

    @ParameterizedTest
    @EnumSource(names = {"PAIR", "CLUSTER"})
    void theOthersLackThePortOfTheHypervisors(Servers.Model model) throws IOException {
        try (Servers servers = new Servers(model, directory, "D", create("contents", "D"), "--forward-writes")) {
            int leader = servers.leader();
            Endpoint port = new Endpoint.Tcp(Ports.free());
            servers.transact(leader, "{'op':'insert','table':'T','row':{'name':'" + port.passive() + "'}}");
            servers.control(leader, "ovsdb-server/add-remote", COLUMN);
            try (JsonRpcClient _ = watch(JsonRpcClient.connect(port), "D").keepAlive()) {
                assertUnready(servers.server(leader), "has no remote like " + port.passive());
                assertEquals(leader, servers.leader());
                assertTrue(servers.control(leader, "understudy/drain", "--force").startsWith("drained: 1 clients"));
            }
        }
    }

    @Test
    void aLocalDatabaseMattersOnlyWithClientsThatCouldMove() throws IOException {
        try (Servers cluster = new Servers(Servers.Model.CLUSTER, directory, "D", create("contents", "D"))) {
            for (int i = 0; i < 2; i++) {
                cluster.control(i, "ovsdb-server/add-db", create("local" + i, "E").toString());
            }
            try (JsonRpcClient _ = watch(cluster.server(0).connect(), "D"); JsonRpcClient local = cluster.server(0).connect()) {
                local.call("monitor", Json.of("['E',2,{'T':{}}]")).expectResult();
                assertReady(cluster.server(0));
                watch(local, "E");
                assertUnready(cluster.server(0), "has no copy of the database E");
            }
        }
    }

    @Test
    void thePartnerLacksADatabase() throws IOException {
        try (Servers pair = new Servers(Servers.Model.PAIR, directory, "D", create("contents", "D"), "--forward-writes")) {
            pair.control(0, "ovsdb-server/add-db", create("second", "E").toString());
            await(pair.server(0), "understudy/status", "database E");
            try (JsonRpcClient _ = watch(pair.server(0).connect(), "E")) {
                assertUnready(pair.server(0), "has no copy of the database E");
            }
        }
    }

    /** The active server names no partner. The backup starts without a port, as under OVN's resource agent, and then gets the wrong one. */
    @Test
    void aBackupThatTheActiveServerDoesNotNameIsJudgedToo() throws IOException {
        Certificates certificates = Certificates.make(directory);
        certificates.sign("northd");
        Endpoint.Tls port = new Endpoint.Tls(Ports.free(), certificates);
        List<String> tls = new ArrayList<>(certificates.options("server"));
        tls.add("--ssl-server-certificates=server");
        ServerProcess a = start(plan("a", create("a", "D")).listen(port).options(tls).option("--ssl-admin-certificates=northd"));
        ServerProcess b = start(plan("b", create("b", "D")).options(tls).option("--ssl-admin-certificates=client").option("--sync-from=" + a.remote()));
        await(b, "understudy/status", "D: ok");
        try (JsonRpcClient _ = watch(JsonRpcClient.connect(port, "northd"), "D").keepAlive()) {
            assertReady(a);
            Servers.control(b, "ovsdb-server/add-remote", "ptcp:0:127.0.0.1");
            await(a, "understudy/check", "has no remote like " + port.passive());
            Servers.control(b, "ovsdb-server/add-remote", "pssl:0:127.0.0.1");
            assertUnready(a, "--ssl-admin-certificates does not list northd");
        }
    }

    @Test
    void aCopyOfABackupIsRefusedUntilItHasItsOwnIdentity() throws IOException {
        ServerProcess a = start(plan("a", create("a", "D")));
        Path file = create("b", "D");
        ServerProcess b = start(plan("b", file).option("--sync-from=" + a.remote()));
        await(b, "understudy/status", "D: ok");
        Path copy = Files.copy(file, directory.resolve("c.db"));
        Path identity = Files.copy(Path.of(file + ".understudy"), Path.of(copy + ".understudy"));
        ServerProcess c = start(plan("c", copy).option("--sync-from=" + a.remote()));
        await(c, "understudy/status", "another running server has the same name");
        String status = Servers.control(c, "understudy/status", "--check");
        assertTrue(status.startsWith("degraded\n") || status.startsWith("failed\n"), status);
        assertReady(a);
        assertReady(b);

        c.stop();
        Files.delete(identity);
        await(start(plan("d", copy).option("--sync-from=" + a.remote()).option("--server-name=d")), "understudy/status", "D: ok");
        assertReady(b);
    }
}
