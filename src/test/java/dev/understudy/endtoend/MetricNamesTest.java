package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a server that has both databases of OVN and a backup are those of docs/monitoring, by name and kind. */
class MetricNamesTest {
    private static final Path DOCUMENTATION = Path.of("docs/monitoring/README.md").toAbsolutePath();
    private static final Pattern ROW = Pattern.compile("\\| `(\\w+)` \\| (\\w+) \\| .* \\|");
    private static final Pattern TYPE = Pattern.compile("# TYPE ((?:ovn|understudy)\\w*) (\\w+)");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String TOKEN = "a token of the test";

    @TempDir
    Path directory;

    @Test
    void whatIsDocumentedIsToldAndNothingElse() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        List<String> options = new ArrayList<>(Certificates.make(directory).options("server"));
        // There is something to tell of a remote that cannot listen, too.
        options.addAll(List.of("--http=0", "--http-token=" + token, "--remote=punix:" + directory.resolve("none/sock")));
        options.addAll(List.of("--archive", "--backup-to=offsite:"));
        try (ServerProcess active = server("a", List.of()).options(options).start();
                ServerProcess backup = server("b", List.of("--sync-from=unix:" + active.socket())).start()) {
            fill(active);
            Waiting.until(LIMIT, () -> scrape(active, "Bearer " + TOKEN).contains("understudy_backups_in_sync{database=\"OVN_Southbound\"} 1"),
                    () -> "the backup is not in sync: " + backup.logText());
            Waiting.until("there is an archive", () -> scrape(active, "Bearer " + TOKEN).contains("understudy_archive_bytes"));
            String told = scrape(active, "Bearer " + TOKEN);
            String documented = Files.readString(DOCUMENTATION).replaceAll(".* \\| on a witness: .*", "");
            assertEquals(String.join("\n", names(ROW, documented)), String.join("\n", names(TYPE, told)));
            assertTrue(told.contains("ovn_chassis_info{ip=\"192.0.2.1\",name=\"c1\""), told);
            assertTrue(told.contains("ovn_db_cluster_server_role{cluster_id=") && told.contains("server_role=\"leader\""), told);
            assertTrue(told.contains("peer_address=\"unix\""), told);
            assertTrue(told.contains("jvm_gc_collection_seconds"), told);
            assertTrue(scrape(active, "Bearer wrong").isEmpty());
        }
    }

    private ServerProcess.Plan server(String name, List<String> options) throws IOException {
        Path place = Files.createDirectory(directory.resolve(name));
        return ServerProcess.plan(ServerKind.OURS, place).options(options).database(
                DatabaseFile.create(ServerKind.PEER, place, "nb.db", Path.of("/usr/share/ovn/ovn-nb.ovsschema")),
                DatabaseFile.create(ServerKind.PEER, place, "sb.db", Path.of("/usr/share/ovn/ovn-sb.ovsschema")));
    }

    private static void fill(ServerProcess server) throws IOException {
        try (JsonRpcClient client = JsonRpcClient.connect(server.socket())) {
            client.transact("""
                    ['OVN_Northbound',{'op':'insert','table':'NB_Global','row':{'options':['map',[['e2e_timestamp','1700000000']]]}},
                    {'op':'insert','table':'Logical_Switch_Port','uuid-name':'p','row':{'name':'sw0-p','addresses':'0a:00:00:00:00:01 10.0.0.1'}},
                    {'op':'insert','table':'Logical_Switch','uuid':'5b0c8f6e-0000-4000-8000-000000000001','row':{'name':'sw0','ports':['named-uuid','p'],
                    'external_ids':['map',[['zone','z']]]}}]""");
            client.transact("""
                    ['OVN_Southbound',{'op':'insert','table':'Encap','uuid-name':'e','row':{'type':'geneve','ip':'192.0.2.1','chassis_name':'c1'}},
                    {'op':'insert','table':'Chassis','row':{'name':'c1','encaps':['named-uuid','e']}},
                    {'op':'insert','table':'Datapath_Binding','uuid-name':'d','row':{'tunnel_key':7,
                    'external_ids':['map',[['logical-switch','5b0c8f6e-0000-4000-8000-000000000001']]]}},
                    {'op':'insert','table':'Port_Binding','row':{'logical_port':'sw0-p','tunnel_key':1,'datapath':['named-uuid','d']}}]""");
        }
    }

    private static TreeSet<String> names(Pattern pattern, String text) {
        TreeSet<String> names = new TreeSet<>();
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            names.add(matcher.group(1) + " " + matcher.group(2));
        }
        return names;
    }

    /** All figures; nothing when that is refused. */
    private static String scrape(ServerProcess server, String authorization) {
        try {
            HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + server.httpPort() + "/metrics").toURL().openConnection();
            connection.setRequestProperty("authorization", authorization);
            return connection.getResponseCode() == 200 ? new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
