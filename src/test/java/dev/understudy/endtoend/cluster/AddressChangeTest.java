package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members change their addresses in place, and keep their ids and data. */
@Timeout(240)
@Tag("long")
@EmbeddedServers
class AddressChangeTest {

    @TempDir
    Path directory;

    private static String address(Cluster cluster, int member, int host) {
        return "tcp:127.0.0." + host + ":" + cluster.member(member).port();
    }

    private static void awaitAddresses(Cluster cluster, int... hosts) {
        IntStream.range(0, hosts.length).forEach(asked -> {
            Waiting.until(Cluster.LIMIT, () -> IntStream.range(0, hosts.length).allMatch(member -> cluster.status(asked)
                    .contains(" at " + address(cluster, member, hosts[member]) + ")")), () -> cluster.status(asked));
            cluster.awaitOk(asked);
        });
    }

    private static void assertRefused(String reason, Program command) {
        Program.Outcome outcome = command.run();
        assertTrue(outcome.status() != 0 && outcome.err().contains(reason), outcome::toString);
    }

    private static Program online(Cluster cluster, String address) {
        return Program.of(ServerKind.PEER.appctl(), "-t", cluster.server(0).control().toString(), "cluster/change-address", "Ledger", address);
    }

    private static Program offline(Cluster cluster, int member) {
        return Cluster.tool("change-cluster-address", cluster.member(member).file().toString());
    }

    @Test
    @EmbeddedServers(false)
    void oneMovesOnlineThenAllOfflineThenOneOffline() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 2)) {
            String id = cluster.control(0, "cluster/sid", "Ledger");
            assertRefused("two members", online(cluster, address(cluster, 1, 1)));
            assertRefused("cannot listen", online(cluster, "tcp:192.0.2.1:6643"));
            assertRefused("use different connection methods", online(cluster, "unix:elsewhere"));
            assertRefused("syntax error", online(cluster, "tcp:127.0.0.2"));
            online(cluster, address(cluster, 0, 2)).output();
            awaitAddresses(cluster, 2, 1);
            cluster.write(0, 1, 1);

            String[] moves = {id.substring(0, 8), address(cluster, 0, 3), address(cluster, 1, 1), address(cluster, 1, 4)};
            assertRefused("failed to lock", offline(cluster, 0).with(moves));
            cluster.server(0).kill();
            cluster.server(1).kill();
            Path file = cluster.member(1).file();
            Program.of("chown", "nobody", file.toString()).output();
            assertRefused("does not match exactly one member", offline(cluster, 0).with(address(cluster, 0, 8), address(cluster, 0, 9)));
            assertRefused("name the members by id", offline(cluster, 0).with(address(cluster, 0, 2), address(cluster, 1, 1), address(cluster, 1, 1),
                    address(cluster, 0, 2)));
            IntStream.of(0, 1, 1).forEach(member -> offline(cluster, member).with(moves).output());
            assertEquals("nobody", Files.getOwner(file).getName());
            assertEquals(address(cluster, 1, 4), Program.of(ServerKind.PEER.tool(), "db-local-address", file.toString()).output().strip());
            Program.of(ServerKind.PEER.tool(), "check-cluster", cluster.member(0).file().toString(), file.toString()).output();
            cluster.start(0, 1);
            awaitAddresses(cluster, 3, 4);

            cluster.server(1).kill();
            offline(cluster, 1).with(address(cluster, 1, 4), address(cluster, 1, 5)).output();
            cluster.server(1).start();
            awaitAddresses(cluster, 3, 5);
            cluster.write(1, 1, 2);
            assertEquals(2, cluster.entries(1).size());
            assertEquals(id, cluster.control(0, "cluster/sid", "Ledger"));
        }
    }

    @Test
    void membersThatAreAllToldToMoveTakeTurns() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 3); ExecutorService threads = Executors.newCachedThreadPool()) {
            IntStream.range(0, 3).mapToObj(member -> CompletableFuture.supplyAsync(() -> Program.of(ServerKind.PEER.appctl(), "-t",
                    cluster.server(member).control().toString(), "cluster/change-address", "Ledger", address(cluster, member, 2))
                    .limit(Duration.ofMinutes(2)).output(), threads)).toList().forEach(CompletableFuture::join);
            awaitAddresses(cluster, 2, 2, 2);
            cluster.write(0, 1, 1);
        }
    }
}
