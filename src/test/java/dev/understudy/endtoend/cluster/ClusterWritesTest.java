package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every member of a healthy cluster takes writes and conversions. */
@Timeout(180)
@Tag("long")
@EmbeddedServers
class ClusterWritesTest {
    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = Cluster.ofPatientLedger(directory, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void reset() {
        cluster.reset();
    }

    @Test
    void eachServerTakesWritesAndShowsThem() {
        for (int i = 0; i < 3; i++) {
            cluster.write(i, i, 1);
            assertTrue(cluster.entries(i).contains(new Ledger.Entry(i, 1)), "server " + i + " has answered before it had the write");
        }
        int follower = (cluster.leader() + 1) % 3;
        try (JsonRpcClient client = cluster.server(follower).connect()) {
            JsonNode twice = client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'writer':0,'serial':1}}]");
            assertEquals("constraint violation", twice.get(1).path("error").asText(), twice.toString());
            JsonNode none = client.transact("['Ledger',{'op':'delete','table':'Entry','where':[['writer','==',99]]}]");
            assertEquals("[{\"count\":0}]", none.toString());
            JsonNode waiting = client.request("transact", Json.of("['Ledger',{'op':'wait','table':'Entry','where':[['serial','==',5]],"
                    + "'columns':['writer'],'until':'==','rows':[{'writer':5}]},{'op':'insert','table':'Entry','row':{'writer':5,'serial':6}}]"));
            cluster.write(follower, 5, 5);
            assertTrue(client.reply(waiting).expectResult().get(1).has("uuid"));
        }
        String status = cluster.control(follower, "cluster/status", "Ledger");
        assertTrue(status.contains("\nStatus: cluster member\nRole: follower\nTerm: ") && status.contains("\nServers:\n    "), status);
        cluster.control(cluster.leader(), "cluster/transfer-leadership", "Ledger");
        cluster.write(follower, 6, 6);
        for (int i = 0; i < 3; i++) {
            int server = i;
            Waiting.until(Cluster.LIMIT, () -> cluster.entries(server).size() == 6, () -> "server " + server + " has " + cluster.entries(server));
        }
    }

    @Test
    void aServerThatStartsWithNothingButASnapshotTakesWrites() {
        int follower = (cluster.leader() + 1) % 3;
        cluster.write(follower, 1, 1);
        cluster.control(follower, "ovsdb-server/compact", "Ledger");
        cluster.server(follower).stop();
        cluster.server(follower).start();
        cluster.awaitConnected(follower);
        cluster.write(follower, 1, 2);
    }

    @Test
    void aConversionReachesEveryServer(@TempDir Path directory) throws Exception {
        cluster.write(0, 1, 1);
        Path schema = Files.writeString(directory.resolve("next.ovsschema"), LedgerSchema.TEXT.replace("1.0.0", "1.1.0")
                .replace("\"text\":", "\"more\":{\"type\":\"integer\"},\"text\":"));
        int follower = (cluster.leader() + 1) % 3;
        Program.of(ServerKind.PEER.client(), "--timeout=30", "--no-leader-only", "convert", cluster.server(follower).remote(), schema.toString()).output();
        assertTrue(cluster.row(follower).path("schema").asText().contains("1.1.0"), "the server that was asked has answered before it had the schema");
        for (int i = 0; i < 3; i++) {
            int server = i;
            Waiting.until(Cluster.LIMIT, () -> cluster.row(server).path("schema").asText().contains("1.1.0"), () -> cluster.server(server).tail());
            assertEquals(Set.of(new Ledger.Entry(1, 1)), cluster.entries(i));
        }
        cluster.write(1, 1, 2);
        assertFalse(cluster.entries(1).isEmpty());
    }
}
