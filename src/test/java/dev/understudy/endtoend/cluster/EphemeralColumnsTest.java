package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Columns whose values outlive any server of a cluster, but not all of them. */
@Timeout(180)
@Tag("long")
class EphemeralColumnsTest {
    private static final String SCHEMA = LedgerSchema.TEXT.replace("\"tables\":{", "\"tables\":{\"Link\":{\"isRoot\":true,\"columns\":{"
            + "\"target\":{\"type\":\"string\"},\"status\":{\"type\":\"string\",\"ephemeral\":true}}},");

    @TempDir
    Path directory;

    private static void setStatus(Cluster cluster, int server, String status) {
        try (JsonRpcClient client = cluster.server(server).connect()) {
            String update = "['Ledger',{'op':'update','table':'Link','where':[],'row':{'status':'" + status + "'}}]";
            assertEquals(1, client.transact(update).get(0).get("count").asInt());
        }
    }

    /** The only link, as a server shows it when it has come as far as the others. */
    private static void awaitLink(Cluster cluster, int server, String link) {
        cluster.awaitConnected(server);
        Waiting.until(Cluster.LIMIT, () -> link.equals(link(cluster, server)), () -> link(cluster, server) + cluster.server(server).tail());
    }

    private static String link(Cluster cluster, int server) {
        try (JsonRpcClient client = cluster.server(server).connect()) {
            return client.transact("['Ledger',{'op':'select','table':'Link','where':[],'columns':['target','status']}]").at("/0/rows/0").toString();
        }
    }

    @Test
    void theyAreEmptiedOnceAllServersWereDown() throws Exception {
        String up = "{\"target\":\"tcp:1.2.3.4\",\"status\":\"up\"}";
        String empty = up.replace("up", "");
        try (Cluster cluster = Cluster.begin(directory, Files.writeString(directory.resolve("links.ovsschema"), SCHEMA))) {
            cluster.join();
            cluster.join();
            try (JsonRpcClient client = cluster.server(0).connect()) {
                client.transact("['Ledger',{'op':'insert','table':'Link','row':{'target':'tcp:1.2.3.4','status':'up'}}]");
            }
            int leader = cluster.leader();
            for (int i : new int[] {leader, (leader + 1) % 3}) {
                cluster.server(i).kill();
                cluster.server(i).start();
                awaitLink(cluster, i, up);
                cluster.control(i, "ovsdb-server/compact", "Ledger");
            }
            assertFalse(cluster.row(0).path("schema").asText().contains("ephemeral"), "a client that compares schemas would convert the database for ever");
            convert(cluster);
            restartAll(cluster);
            for (int i = 0; i < 3; i++) {
                awaitLink(cluster, i, empty);
            }
            setStatus(cluster, 1, "up");
            awaitLink(cluster, 0, up);
            cluster.server(0).kill();
            Cluster.tool("recover-cluster", cluster.member(0).file().toString()).output();
            cluster.server(0).start();
            awaitLink(cluster, 0, empty);
        }
    }

    private void convert(Cluster cluster) throws Exception {
        Path schema = Files.writeString(directory.resolve("next.ovsschema"), SCHEMA.replace("1.0.0", "1.1.0")
                .replace("\"text\":", "\"more\":{\"type\":\"real\"},\"text\":"));
        Program.of(ServerKind.PEER.client(), "--timeout=30", "--no-leader-only", "convert", cluster.server(0).remote(), schema.toString()).output();
        assertTrue(cluster.row(0).path("schema").asText().contains("1.1.0"), cluster.server(0).tail());
    }

    private static void restartAll(Cluster cluster) {
        for (int i = 0; i < 3; i++) {
            cluster.server(i).kill();
        }
        cluster.start(0, 1, 2);
    }
}
