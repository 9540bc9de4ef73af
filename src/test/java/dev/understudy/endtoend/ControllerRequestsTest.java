package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.bench.ControllerRequests;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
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
@EmbeddedServers
class ControllerRequestsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The controller's steps depend on when replies arrive, so a start on a loaded machine may differ from the usual one. */
    private static final int STARTS_LIMIT = 5;
    private static final String MONITOR = "monitor_cond_since";
    private static final Pattern REQUEST = Pattern.compile("ovn.sock: send request, method=\"(monitor_cond_\\w+)\", params=(.*), id=");

    @TempDir
    Path directory;

    private record Request(String method, Map<String, Set<String>> parts) {}

    /** The columns and clauses of each table, in no order. */
    private static Map<String, Set<String>> parts(JsonNode requests) {
        Map<String, Set<String>> parts = new TreeMap<>();
        requests.properties().forEach(table -> table.getValue().get(0)
                .forEach(array -> array.forEach(part -> parts.computeIfAbsent(table.getKey(), any -> new TreeSet<>()).add(part.toString()))));
        return parts;
    }

    @Test
    void coldStartAndReconnectAreTheSame() throws IOException {
        Endpoint endpoint = new Endpoint.Unix(directory.resolve("ovn.sock"));
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).listen(endpoint).database(
                        DatabaseFile.create(ServerKind.OURS, directory, "nb", DatabaseFile.NORTHBOUND),
                        DatabaseFile.create(ServerKind.OURS, directory, "sb", DatabaseFile.SOUTHBOUND)).start();
                OvnNetwork network = new OvnNetwork(directory, endpoint, endpoint); Hypervisor hypervisor = new Hypervisor(directory, network)) {
            network.build();
            network.north("ls-add", "elsewhere");
            hypervisor.plug("ls1-p1");
            network.north("wait-until", "Logical_Switch_Port", "ls1-p1", "up=true");
            network.north("--wait=hv", "sync");
            List<Request> expected = simulated(server);
            stopController();
            List<Request> real = List.of();
            for (int start = 0; start < STARTS_LIMIT && !real.equals(expected); start++) {
                real = recordController(server, network, directory.resolve("start" + start + ".log"));
            }
            assertEquals(expected, real);
        }
    }

    private static List<Request> simulated(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            ControllerRequests requests = new ControllerRequests(client.call("get_schema", Json.of("['OVN_Southbound']")).expectResult());
            JsonNode rows = client.transact("['OVN_Southbound',{'op':'select','table':'Chassis','where':[]},"
                    + "{'op':'select','table':'Datapath_Binding','where':[['external_ids','excludes',['map',[['name','elsewhere']]]]]}]");
            List<JsonNode> datapaths = new ArrayList<>();
            rows.get(1).get("rows").forEach(datapaths::add);
            ControllerRequests.Chassis chassis = new ControllerRequests.Chassis("hv1", rows.at("/0/rows/0/_uuid/1").asText(), List.of("ls1-p1"), datapaths);
            List<Request> all = new ArrayList<>();
            requests.coldStart(chassis).forEach(step -> all.add(new Request(all.isEmpty() ? MONITOR : "monitor_cond_change", parts(Json.of(step)))));
            all.add(new Request(MONITOR, parts(Json.of(requests.monitor(requests.conditions(chassis))))));
            return all;
        }
    }

    /** Stops the hypervisor's own controller, and leaves its chassis and port bindings in the database. */
    private void stopController() throws IOException {
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(directory, "ovn-controller.*.ctl")) {
            Path socket = sockets.iterator().next();
            Program.of("ovs-appctl", "-t", socket.toString(), "exit", "--restart").output();
            Waiting.until(LIMIT, () -> !Files.exists(socket), () -> "ovn-controller has not exited");
        }
    }

    /** The southbound monitor requests of a new controller that starts, settles and reconnects. */
    private List<Request> recordController(ServerProcess server, OvnNetwork network, Path log) throws IOException {
        try (Program.Running _ = Program.of(ServerKind.installed("/usr/bin/ovn-controller"), "unix:" + directory.resolve("switch.sock"), "--log-file=" + log,
                "-vjsonrpc:file:dbg").environment("OVN_RUNDIR", directory.toString()).environment("OVS_RUNDIR", directory.toString()).start()) {
            Waiting.until(LIMIT, () -> Files.exists(log) && Files.readString(log).contains("[\"logical_datapath\",\"==\""), server::tail);
            network.north("--wait=hv", "sync");
            Program.of("ovs-appctl", "-t", server.control().toString(), "ovsdb-server/reconnect").output();
            Waiting.until(LIMIT, () -> logged(log).stream().filter(request -> request.method().equals(MONITOR)).count() > 1, server::tail);
            return logged(log);
        }
    }

    private static List<Request> logged(Path log) throws IOException {
        return REQUEST.matcher(Files.readString(log)).results().map(line -> new Request(line.group(1), parts(Json.parse(line.group(2)).get(2)))).toList();
    }
}
