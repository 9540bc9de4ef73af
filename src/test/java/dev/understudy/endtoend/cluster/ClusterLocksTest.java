package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock has one holder, whichever servers of a cluster clients ask for it. */
@Timeout(180)
@Tag("long")
class ClusterLocksTest {
    private static Cluster cluster;
    /** Each test has its own lock and rows, because the cluster may not yet have released the locks of the previous test's clients. */
    private static int test;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = Cluster.ofPatientLedger(directory, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void awaitHealth() {
        test++;
        IntStream.range(0, cluster.size()).forEach(cluster::awaitOk);
    }

    private static JsonNode lock() {
        return Json.of("['L" + test + "']");
    }

    private static boolean asks(JsonRpcClient client, String method) {
        return client.call(method, lock()).expectResult().path("locked").asBoolean();
    }

    /** The leader's reply grants a free lock, unless the machine is too slow for that. */
    private static void acquires(JsonRpcClient client) {
        if (!asks(client, "lock")) {
            awaits(client, "locked");
        }
    }

    private static void awaits(JsonRpcClient client, String method) {
        assertEquals("{\"id\":null,\"method\":\"" + method + "\",\"params\":" + lock() + "}", client.notification(Cluster.LIMIT).toString());
    }

    /** What becomes of a write that is to happen only if the client holds the lock. */
    private static boolean writes(JsonRpcClient client, int serial) {
        String insert = "{'op':'insert','table':'Entry','row':{'writer':" + test + ",'serial':" + serial + "}}";
        String result = client.transact("['Ledger',{'op':'assert','lock':'L" + test + "'}," + insert + "]").toString();
        assertTrue(result.contains("uuid") || result.contains("not owner"), result);
        return result.contains("uuid");
    }

    @Test
    void oneClientOfAllHoldsALock() {
        int leader = cluster.leader();
        try (JsonRpcClient here = cluster.server(leader).connect(); JsonRpcClient anna = cluster.server((leader + 1) % 3).connect();
                JsonRpcClient bert = cluster.server((leader + 2) % 3).connect()) {
            acquires(anna);
            assertFalse(asks(bert, "lock"));
            assertEquals("true false false", writes(anna, 1) + " " + writes(bert, 2) + " " + writes(here, 3));
            anna.call("unlock", lock()).expectResult();
            awaits(bert, "locked");
            assertEquals("false true false", writes(anna, 4) + " " + writes(bert, 5) + " " + writes(here, 6));
            assertTrue(asks(anna, "steal"));
            awaits(bert, "stolen");
            assertEquals("true false false", writes(anna, 7) + " " + writes(bert, 8) + " " + writes(here, 9));
            anna.close();
            awaits(bert, "locked");
            assertFalse(asks(here, "lock"));
            bert.call("unlock", lock()).expectResult();
            awaits(here, "locked");
            assertTrue(writes(here, 10));
        }
    }

    /** The longer pause exceeds the time after which a leader gives up on a silent member's clients. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    void aHolderOnADeposedLeaderHearsThatAnotherClientHadTheLock(int extraPauseMs) {
        int leader = cluster.leader();
        try (JsonRpcClient there = cluster.server(leader).connect(); JsonRpcClient anna = cluster.server((leader + 1) % 3).connect()) {
            acquires(there);
            asks(anna, "lock");
            signal(leader, "-STOP");
            awaits(anna, "locked");
            releaseAndTakeAnother(anna);
            Waiting.pause(extraPauseMs);
            signal(leader, "-CONT");
            awaits(there, "stolen");
            awaits(there, "locked");
            assertTrue(writes(there, 1));
        }
    }

    @Test
    void aHolderHearsOfAStealThatEndedBeforeItsServerLooked() {
        int leader = cluster.leader();
        int follower = (leader + 1) % 3;
        try (JsonRpcClient here = cluster.server(leader).connect(); JsonRpcClient anna = cluster.server(follower).connect()) {
            acquires(anna);
            signal(follower, "-STOP");
            assertTrue(asks(here, "steal"));
            here.call("unlock", lock()).expectResult();
            signal(follower, "-CONT");
            awaits(anna, "stolen");
            awaits(anna, "locked");
            assertTrue(writes(anna, 1));
        }
    }

    private static void signal(int member, String signal) {
        Program.of("kill", signal, Long.toString(cluster.server(member).pid())).output();
    }

    /** Releases the lock, and returns once the leader knows that: it hears of a later request no sooner. */
    private static void releaseAndTakeAnother(JsonRpcClient client) {
        client.call("unlock", lock()).expectResult();
        if (!client.call("lock", Json.of("['M']")).expectResult().path("locked").asBoolean()) {
            assertEquals("locked", client.notification(Cluster.LIMIT).path("method").asText());
        }
    }

    @Test
    void aLockOutlivesTheLeaderUnlessItsHolderWasThere() {
        int leader = cluster.leader();
        try (JsonRpcClient there = cluster.server(leader).connect(); JsonRpcClient anna = cluster.server((leader + 1) % 3).connect();
                JsonRpcClient bert = cluster.server((leader + 2) % 3).connect()) {
            acquires(there);
            asks(anna, "lock");
            cluster.server(leader).kill();
            awaits(anna, "locked");
            asks(bert, "lock");
            assertEquals("true false", writes(anna, 1) + " " + writes(bert, 2));
            cluster.server(leader).start();
            cluster.awaitConnected(leader);
            int next = cluster.leader();
            cluster.control(next, "cluster/transfer-leadership", "Ledger");
            assertEquals("true false", writes(anna, 3) + " " + writes(bert, 4));
            anna.call("unlock", lock()).expectResult();
            awaits(bert, "locked");
            assertTrue(writes(bert, 5));
        }
    }
}
