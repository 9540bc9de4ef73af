package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member's {@code index} in {@code _Server} covers the data that it has shown. Otherwise a client could accept a member that lacks this data. The index also
 * moves once a second by itself, so one write would prove nothing.
 */
@Tag("long")
class ShownIndexTest extends Scenario {
    private static final int WRITES = 10;

    @Test
    void aSelectFindsTheIndexOfTheLastWrite() throws IOException {
        begin(2);
        for (Node node : List.of(a, b)) {
            try (JsonRpcClient client = node.connect()) {
                for (int i = 0; i < WRITES; i++) {
                    long before = index(client);
                    write(node);
                    assertTrue(index(client) > before, () -> "the index of " + node + " stays at " + before);
                }
            }
        }
    }

    private static long index(JsonRpcClient client) {
        return client.transact("['_Server',{'op':'select','table':'Database','where':[['name','==','x']]}]").at("/0/rows/0/index").asLong();
    }

    @Test
    void aMonitorGetsTheIndexBeforeTheData() throws IOException {
        begin(2);
        for (Node node : List.of(a, b)) {
            cluster.settle();
            try (JsonRpcClient client = node.connect()) {
                client.call("monitor", Json.of("['_Server','index',{'Database':{'columns':['index']}}]")).expectResult();
                client.call("monitor", Json.of("['x','data',{'t':{}}]")).expectResult();
                for (int i = 0; i < WRITES; i++) {
                    write(a);
                    assertEquals("index", nextMonitor(client));
                    await("the data follows", () -> nextMonitor(client).equals("data"));
                }
            }
        }
    }

    private static String nextMonitor(JsonRpcClient client) {
        return client.notification(Clients.NOTICE_LIMIT).at("/params/0").asText();
    }
}
