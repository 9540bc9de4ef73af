package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client whose transaction id is not found gets the new one in an update3 too. */
class RejectedIdTest {
    private static final String UNKNOWN = "12345678-0000-4000-8000-000000000000";

    private static JsonNode monitor(JsonRpcClient client, String name, String since) {
        JsonNode reply = client.call("monitor_cond_since", Json.of("['T',%s,{'a':[{}]},'%s']".formatted(name, since))).expectResult();
        client.call("echo", Json.array()).expectResult();
        return reply;
    }

    @Test
    void onlyARejectedIdIsReplaced(@TempDir Path directory) {
        try (TestServer server = TestServer.start(directory, 1)) {
            server.serve("T", TestServer.SCHEMA);
            try (JsonRpcClient client = server.connect()) {
                client.transact("['T',{'op':'insert','table':'a','row':{}}]");
                String id = monitor(client, "1", UNKNOWN).get(1).asText();
                assertEquals(List.of(Json.of("[1,'" + id + "',{}]")), client.takeNotifications().stream().map(update -> update.get("params")).toList());
                monitor(client, "2", id);
                // With several monitors libovsdb names no id. It holds a lock while it restarts them, and an update would block it.
                monitor(client, "3", "00000000-0000-0000-0000-000000000000");
                monitor(client, "null", UNKNOWN);
                assertEquals(List.of(), client.takeNotifications());
            }
        }
    }
}
