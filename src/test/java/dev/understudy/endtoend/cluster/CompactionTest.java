package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What is left of a log that a member has compacted by itself. */
@Timeout(300)
@Tag("long")
class CompactionTest {
    private static final String NO_ID = "00000000-0000-0000-0000-000000000000";
    private static final int IN_FLIGHT = 4;
    private static final int ROUND_TRANSACTIONS = 1_000;
    /** A little less than a history has. */
    private static final int MISSED_ROUNDS = 9;

    @TempDir
    Path directory;

    private int serial;

    @Test
    void aClientResumesAfterARestartFromAsFarBackAsBefore() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            String first = Cluster.snapshotLine(cluster.member(0).file());
            List<String> ids = new ArrayList<>();
            try (JsonRpcClient client = cluster.server(0).connect()) {
                while (first.equals(Cluster.snapshotLine(cluster.member(0).file()))) {
                    writeRound(client);
                    ids.add(resume(cluster, NO_ID).get(1).asText());
                }
            }
            cluster.server(0).kill();
            cluster.server(0).start();
            cluster.awaitConnected(0);
            JsonNode resumed = resume(cluster, ids.get(ids.size() - 1 - MISSED_ROUNDS));
            assertTrue(resumed.get(0).asBoolean(), "not found after " + serial + " transactions");
            assertEquals(MISSED_ROUNDS, resumed.get(2).get("Entry").size());
            assertEquals(serial, cluster.entries(0).size());
        }
    }

    /** Several at a time, so that they share entries. The first has a writer of its own. */
    private void writeRound(JsonRpcClient client) {
        for (int done = 0; done < ROUND_TRANSACTIONS; done += IN_FLIGHT) {
            IntStream.range(done, done + IN_FLIGHT).mapToObj(place -> client.request("transact",
                    Json.of("['Ledger',{'op':'insert','table':'Entry','row':{'writer':" + Math.min(place, 1) + ",'serial':" + serial++ + "}}]")))
                    .toList().forEach(request -> client.reply(request).expectResult());
        }
    }

    /** Monitors the first row of each round. */
    private static JsonNode resume(Cluster cluster, String id) {
        try (JsonRpcClient client = cluster.server(0).connect()) {
            return client.call("monitor_cond_since", Json.of("['Ledger','m',{'Entry':[{'where':[['writer','==',0]]}]},'" + id + "']")).expectResult();
        }
    }
}
