package dev.understudy.endtoend.differential;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client that does not wait for replies gets the same results through a server that forwards its writes as from Open vSwitch's standalone server. */
@Tag("long")
@EmbeddedServers
class PipelinedDifferentialTest {
    static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String DATABASE = "db";
    private static final int TRANSACTIONS = Integer.getInteger("understudy.differential.pipelined", 600);

    @TempDir
    Path directory;

    private Pipeline pipeline;

    /** @param offset gives each test its own schema */
    private void record(int offset) {
        pipeline = new Pipeline(Seed.of(PipelinedDifferentialTest.class) + offset, DATABASE);
        try (ServerProcess peer = standalone(ServerKind.PEER, "peer"); JsonRpcClient client = peer.connect()) {
            int count = pipeline.record(client, TRANSACTIONS);
            System.out.println(count + " transactions");
            assertTrue(count > 0);
        }
    }

    private Path file(String name) {
        return DatabaseFile.create(ServerKind.PEER, directory, name, pipeline.schema().json().toString());
    }

    private ServerProcess standalone(ServerKind kind, String name) {
        return ServerProcess.plan(kind, directory).name(name).database(file(name)).start();
    }

    private void replay(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            pipeline.replay(client);
        } catch (Disagreement e) {
            throw new AssertionError(e.getMessage() + "\n" + server.tail(), e);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OURS", "PEER"})
    void throughARelay(ServerKind sourceKind) {
        record(sourceKind.ordinal());
        try (ServerProcess source = standalone(sourceKind, "source");
                ServerProcess relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay").option("relay:db:" + source.remote()).start()) {
            Waiting.until(LIMIT, () -> relay.serves(DATABASE), relay::tail);
            replay(relay);
        }
    }

    @Test
    void throughAFollower() throws IOException {
        record(2);
        try (Servers cluster = new Servers(Servers.Model.CLUSTER, directory, DATABASE, file("first"))) {
            replay(cluster.server((cluster.leader() + 1) % cluster.count()));
        }
    }

    @Test
    void throughAForwardingBackup() throws IOException {
        record(3);
        try (Servers pair = new Servers(Servers.Model.PAIR, directory, DATABASE, file("first"), "--forward-writes")) {
            ServerProcess backup = pair.server(1 - pair.leader());
            Waiting.until("the backup takes writes", () -> {
                try (JsonRpcClient client = backup.connect()) {
                    return !client.transact("['db',{'op':'commit','durable':false}]").get(0).has("error");
                }
            });
            replay(backup);
        }
    }
}
