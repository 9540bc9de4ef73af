package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster moves to TLS as MicroOVN moves it: each member leaves, and joins again with an {@code ssl:} address. */
@Tag("long")
@EmbeddedServers
class TcpToSslTest {
    @TempDir
    Path directory;

    @Test
    void membersChangeTheirMethodOneAtATime() {
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", Certificates.make(directory).options("server"))) {
            cluster.join();
            cluster.useScheme("ssl");
            for (int old = 0; old < 2; old++) {
                cluster.control(old, "cluster/leave", "Ledger");
                cluster.server(old).awaitLog("storage disconnected permanently");
                int joined = cluster.join();
                cluster.write(joined, 1, old);
                cluster.server(joined).stop();
                cluster.server(joined).start();
                cluster.awaitOk(joined);
                String status = cluster.status(joined);
                assertTrue(status.contains(cluster.member(old + 1).address()), status);
            }
            assertFalse(cluster.status(2).contains("tcp:"), () -> cluster.status(2));
            assertEquals(2, cluster.entries(3).size());
        }
    }

    @Test
    void theLastMemberChangesItsMethodInPlace() {
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", Certificates.make(directory).options("server"))) {
            cluster.useScheme("ssl");
            cluster.join();
            cluster.control(0, "cluster/change-address", "Ledger", cluster.member(0).address().replace("tcp:", "ssl:"));
            cluster.write(0, 1, 0);
            Waiting.until("no member is listed with tcp:", () -> !(cluster.status(0) + cluster.status(1)).contains("tcp:"));
        }
    }
}
