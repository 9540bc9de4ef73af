package dev.understudy.endtoend.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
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
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real ovn-controllers leave a drained server, and come back by a rebalance. */
@Tag("long")
@Timeout(300)
@EmbeddedServers
class DrainTest {
    private static final int CONTROLLERS = 6;

    @TempDir
    Path directory;

    private Servers start(Servers.Model model, String... options) throws IOException {
        return new Servers(model, directory, Controllers.DATABASE, Controllers.createDatabase(directory), options);
    }

    private static int readiness(ServerProcess server) throws IOException {
        return ((HttpURLConnection) URI.create("http://127.0.0.1:" + server.httpPort() + "/readyz").toURL().openConnection()).getResponseCode();
    }

    private static void assertRefused(Program command, String reason) {
        Program.Outcome outcome = command.run();
        assertEquals(2, outcome.status(), outcome::toString);
        assertTrue(outcome.err().contains(reason), outcome::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"PAIR", "CLUSTER"})
    void theLeaderHandsOverAndOnlyAClientWithoutAnotherAddressStays(Servers.Model model) throws IOException {
        try (Servers servers = start(model, "--forward-writes", "--http=0"); Controllers controllers = new Controllers(directory)) {
            int drained = servers.leader();
            controllers.start(1, servers.remote(drained));
            controllers.start(CONTROLLERS, Controllers.remotes(servers));
            controllers.write(servers, "before");
            try (JsonRpcClient plain = servers.server(drained).connect()) {
                servers.understudy(drained, "drain").output();
                plain.call("list_dbs", Json.of("[]")).expectResult();
            }
            controllers.write(servers, "drained");
            assertNotEquals(drained, servers.leader());
            assertEquals(1, controllers.countOn(servers.remote(drained)));
            assertTrue(controllers.connections().stream().allMatch(remotes -> remotes.size() <= 2), controllers.connections()::toString);
            assertEquals(503, readiness(servers.server(drained)));
            assertRefused(servers.understudy(servers.leader(), "drain"), model == Servers.Model.PAIR ? "no other healthy server" : "no majority");

            servers.understudy(drained, "drain", "--cancel").output();
            servers.awaitOk();
            assertEquals(200, readiness(servers.server(drained)));
            // Each client has shuffled its addresses, so with three servers one run may not be enough.
            Waiting.until("an even load", () -> {
                String result = servers.control(drained, "understudy/rebalance");
                controllers.write(servers, "after" + System.nanoTime());
                return result.startsWith("balanced") && IntStream.range(0, servers.count())
                        .allMatch(i -> controllers.countOn(servers.remote(i)) <= Math.ceilDiv(CONTROLLERS + 1, servers.count()));
            });
            if (model == Servers.Model.CLUSTER) {
                int leader = servers.leader();
                servers.server(drained).kill();
                servers.awaitStatus(leader, "degraded");
                String result = servers.control(leader, "understudy/rebalance");
                assertTrue(result.contains("not taking clients"), result);
            }
        }
    }

    @Test
    void aServerThatIsNeededDoesNotDrain() throws IOException {
        try (Servers pair = start(Servers.Model.PAIR, "--commit-policy=sync-strict")) {
            assertRefused(pair.understudy(1, "drain"), "too few backups would remain");
            String unusable = "punix:" + directory.resolve("missing/sock");
            pair.control(0, "ovsdb-server/add-remote", unusable);
            pair.awaitStatus(0, "clients cannot connect");
            assertRefused(pair.understudy(1, "drain", "--force"), "no other healthy server");
            pair.control(0, "ovsdb-server/remove-remote", unusable);
            pair.awaitOk();
            assertRefused(pair.understudy(0, "drain", "--force"), "understudy switchover");
            assertRefused(pair.understudy(0, "rebalance"), "--forward-writes");
            pair.understudy(1, "drain", "--force").output();
            pair.awaitStatus(1, "this server is drained");
            pair.understudy(0, "switchover").output();
            pair.server(1).awaitLog("no longer draining: this server is the leader or active server again");
            pair.awaitOk();
            pair.understudy(0, "drain", "--force").output();
            pair.server(1).kill();
            pair.server(0).awaitLog("no longer draining: no other healthy server");
        }
    }

    @Test
    void aRelayDrainsAndAStandaloneServerDoesNot() throws IOException {
        Endpoint endpoint = new Endpoint.Tcp(Ports.free());
        try (Servers source = start(Servers.Model.STANDALONE); Controllers controllers = new Controllers(directory);
                ServerProcess relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay").listen(endpoint)
                        .option("relay:" + Controllers.DATABASE + ":" + source.remote(0)).start()) {
            Endpoint later = new Endpoint.Tcp(Ports.free());
            controllers.start(2, endpoint.active() + "," + later.active());
            controllers.write(source, "before");
            source.control(0, "ovsdb-server/add-remote", later.passive());
            assertRefused(source.understudy(0, "drain"), "standalone");
            String result = Servers.control(relay, "understudy/drain");
            assertTrue(result.startsWith("drained: 2 clients"), result);
            controllers.write(source, "after");
            assertEquals(2, controllers.countOn(later.active()));
        }
    }

    @Test
    void aDrainCanFollowACancelAtOnce() throws IOException {
        try (Servers pair = start(Servers.Model.PAIR); JsonRpcClient client = pair.server(1).connect()) {
            // The drain waits in vain for this client to resume.
            client.call("monitor", Json.of("['_Server',0,{'Database':{}}]")).expectResult();
            client.call("monitor", Json.of("['OVN_Southbound',1,{'SB_Global':{}}]")).expectResult();
            CompletableFuture<Void> first = CompletableFuture.runAsync(() -> pair.understudy(1, "drain", "--force").run());
            pair.server(1).awaitLog("|draining");
            pair.control(1, "understudy/drain", "--cancel");
            String result = pair.control(1, "understudy/drain", "--force");
            assertTrue(result.startsWith("drained"), result);
            first.join();
        }
    }
}
