package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that has seen more than the server waits for it to catch up. */
class WaitingMonitorTest {
    @TempDir
    Path directory;

    /** An empty standby gets its first copy with another schema. Its former contents would make the client delete every row. */
    @Test
    void itIsNotSentContentsThatWereReplacedMeanwhile() {
        try (TestServer server = TestServer.start(directory, 1)) {
            server.serve("T", TestServer.SCHEMA);
            try (JsonRpcClient waiting = server.connect(); JsonRpcClient converting = server.connect()) {
                waiting.call("set_db_change_aware", Json.of("[true]")).expectResult();
                converting.call("set_db_change_aware", Json.of("[true]")).expectResult();
                server.served("T").monitors().setAwaitsHistory(true);
                JsonNode id = waiting.request("monitor_cond_since", Json.of("['T','m',{'a':[{}]},'12345678-1234-4234-8234-123456789abc']"));
                Waiting.until("the monitor to wait", () -> server.server.observation().sessions().stream().anyMatch(session -> session.monitors() > 0));
                converting.call("convert", Json.array(Json.text("T"), Json.parse(TestServer.SCHEMA.replace("1.0.0", "1.1.0")))).expectResult();
                assertNull(waiting.replyUnlessClosed(id));
            }
        }
    }
}
