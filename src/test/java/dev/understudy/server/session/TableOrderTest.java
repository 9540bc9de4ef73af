package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Monitors tell of a table before those that refer to it, in whatever order a transaction touched them. */
class TableOrderTest {
    private static final String SCHEMA = """
            {"name":"T","version":"1.0.0","tables":{
             "Bridge":{"isRoot":true,"columns":{"name":{"type":"string"},"ports":{"type":{"key":{"type":"uuid","refTable":"Port"},"min":0,"max":9}}}},
             "Port":{"isRoot":true,"columns":{"name":{"type":"string"},"tag":{"type":{"key":{"type":"uuid","refTable":"Zone"},"min":0,"max":1}}}},
             "Zone":{"isRoot":true,"columns":{"name":{"type":"string"}}}}}
            """;
    private static final String ALL = "{'Bridge':[{'columns':['name']}],'Port':[{'columns':['name']}],'Zone':[{'columns':['name']}]}";
    private static final List<String> EXPECTED = List.of("Zone", "Port", "Bridge");
    private static final String BRIDGE = "{'op':'insert','table':'Bridge','row':{'name':'b','ports':['named-uuid','p']}}";
    private static final String PORT = "{'op':'insert','table':'Port','row':{'name':'p','tag':['named-uuid','z']},'uuid-name':'p'}";
    private static final String ZONE = "{'op':'insert','table':'Zone','row':{'name':'z'},'uuid-name':'z'}";

    @TempDir
    private Path directory;

    private TestServer server;
    private JsonRpcClient client;

    @BeforeEach
    void start() {
        server = TestServer.start(directory, 4);
        server.serve("T", SCHEMA);
        client = server.connect();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private static List<String> tables(JsonNode updates) {
        List<String> names = new ArrayList<>();
        updates.fieldNames().forEachRemaining(names::add);
        return names;
    }

    private void assertToldInOrder(int updates) {
        List<JsonNode> told = client.takeNotifications();
        assertEquals(updates, told.size());
        for (JsonNode update : told) {
            JsonNode params = update.get("params");
            assertEquals(EXPECTED, tables(params.get(params.size() - 1)), update.toString());
        }
    }

    @Test
    void updatesAndContentsHaveOneOrder() {
        client.call("monitor", Json.of("['T',1," + ALL.replace("[{", "{").replace("}]", "}") + "]")).expectResult();
        client.call("monitor_cond", Json.of("['T',2," + ALL + "]")).expectResult();
        client.call("monitor_cond_since", Json.of("['T',3," + ALL + ",'00000000-0000-0000-0000-000000000000']")).expectResult();
        for (List<String> order : List.of(List.of(ZONE, PORT, BRIDGE), List.of(BRIDGE, PORT, ZONE), List.of(PORT, BRIDGE, ZONE))) {
            client.transact("['T'," + String.join(",", order) + "]");
            assertToldInOrder(3);
        }
        client.transact("['T',{'op':'delete','table':'Bridge','where':[]},{'op':'update','table':'Zone','where':[],'row':{'name':'y'}},"
                + "{'op':'delete','table':'Port','where':[]}]");
        assertToldInOrder(3);
        client.transact("['T'," + BRIDGE + "," + PORT + "," + ZONE + "]");
        client.takeNotifications();
        assertEquals(EXPECTED, tables(client.call("monitor_cond", Json.of("['T',4," + ALL + "]")).expectResult()));
    }

    @Test
    void rowsThatComeIntoSightAndWhatWasMissedHaveItToo() {
        String nothing = ALL.replace("}]", ",'where':[false]}]");
        client.call("monitor_cond_since", Json.of("['T',1," + nothing + ",'00000000-0000-0000-0000-000000000000']")).expectResult();
        JsonNode id = client.call("monitor_cond_since", Json.of("['T',2," + ALL + ",'00000000-0000-0000-0000-000000000000']")).expectResult().get(1);
        client.call("monitor_cancel", Json.of("[2]")).expectResult();
        client.transact("['T'," + BRIDGE + "," + PORT + "," + ZONE + "]");
        client.takeNotifications();
        client.call("monitor_cond_change", Json.of("[1,1,{'Bridge':[{'where':[true]}],'Port':[{'where':[true]}],'Zone':[{'where':[true]}]}]")).expectResult();
        assertToldInOrder(1);
        JsonNode resumed = client.call("monitor_cond_since", Json.of("['T',3," + ALL + "," + id.toString().replace('"', '\'') + "]")).expectResult();
        assertEquals(EXPECTED, tables(resumed.get(2)), resumed.toString());
    }
}
