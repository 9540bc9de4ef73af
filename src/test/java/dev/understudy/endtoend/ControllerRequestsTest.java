package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.bench.ControllerRequests;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fleet benchmark asks for what a real ovn-controller asks for. */
class ControllerRequestsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern REQUEST = Pattern.compile("received request, method=\"monitor_cond_since\", params=(.*\"hv1\".*), id=");

    @TempDir
    Path directory;

    /** The columns and clauses of each table, in no order. */
    private static Map<String, Set<String>> parts(JsonNode requests) {
        Map<String, Set<String>> parts = new TreeMap<>();
        requests.properties().forEach(table -> table.getValue().get(0)
                .forEach(array -> array.forEach(part -> parts.computeIfAbsent(table.getKey(), any -> new TreeSet<>()).add(part.toString()))));
        return parts;
    }

    @Test
    void tablesColumnsAndConditionsAreTheSame() {
        Endpoint endpoint = new Endpoint.Unix(directory.resolve("ovn.sock"));
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).listen(endpoint).option("-vjsonrpc:file:dbg").database(
                        DatabaseFile.create(ServerKind.OURS, directory, "nb", DatabaseFile.NORTHBOUND),
                        DatabaseFile.create(ServerKind.OURS, directory, "sb", DatabaseFile.SOUTHBOUND)).start();
                OvnNetwork network = new OvnNetwork(directory, endpoint, endpoint); Hypervisor hypervisor = new Hypervisor(directory, network)) {
            network.build();
            network.north("ls-add", "elsewhere");
            hypervisor.plug("ls1-p1");
            network.north("wait-until", "Logical_Switch_Port", "ls1-p1", "up=true");
            network.north("--wait=hv", "sync");
            int before = server.logText().length();
            Program.of("ovs-appctl", "-t", server.control().toString(), "ovsdb-server/reconnect").output();
            Waiting.until(LIMIT, () -> REQUEST.matcher(server.logText().substring(before)).find(), server::tail);
            JsonNode real = Json.parse(REQUEST.matcher(server.logText().substring(before)).results().findFirst().orElseThrow().group(1)).get(2);

            try (JsonRpcClient client = server.connect()) {
                ControllerRequests requests = new ControllerRequests(client.call("get_schema", Json.of("['OVN_Southbound']")).expectResult());
                JsonNode rows = client.transact("['OVN_Southbound',{'op':'select','table':'Chassis','where':[]},"
                        + "{'op':'select','table':'Datapath_Binding','where':[['external_ids','excludes',['map',[['name','elsewhere']]]]]}]");
                List<JsonNode> datapaths = new ArrayList<>();
                rows.get(1).get("rows").forEach(datapaths::add);
                ControllerRequests.Chassis chassis = new ControllerRequests.Chassis("hv1", rows.at("/0/rows/0/_uuid/1").asText(), List.of("ls1-p1"), datapaths);
                assertEquals(parts(real), parts(Json.of(requests.monitor(requests.conditions(chassis)))));
            }
        }
    }
}
