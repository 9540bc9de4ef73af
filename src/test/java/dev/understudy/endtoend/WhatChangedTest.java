package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port of a southbound database comes up and loses its chassis. A pair and its relay report that on their pages, and in their figures by table. */
class WhatChangedTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String DATABASE = "OVN_Southbound";
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static Servers pair;
    private static ServerProcess relay;

    @BeforeAll
    static void start() throws IOException {
        String token = "--http-token=" + Files.writeString(directory.resolve("token"), TOKEN);
        pair = new Servers(Servers.Model.PAIR, directory, DATABASE, DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND),
                "--http=0", token);
        relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay").options(List.of("--http=0", token, "relay:" + DATABASE + ":" + pair.remote(0)))
                .start();
        await(relay, "/metrics", "understudy_table_rows{");
        pair.transact(0, """
                {'op':'insert','table':'Encap','uuid-name':'e','row':{'type':'geneve','ip':'192.0.2.1','chassis_name':'hv1'}},
                {'op':'insert','table':'Chassis','row':{'name':'hv1','encaps':['named-uuid','e']},'uuid':'5b0c8f6e-0000-4000-8000-000000000001'},
                {'op':'insert','table':'Datapath_Binding','uuid-name':'d','row':{'tunnel_key':7}},
                {'op':'insert','table':'Port_Binding','row':{'logical_port':'vm17','tunnel_key':1,'up':false,'datapath':['named-uuid','d']}},
                {'op':'insert','table':'Port_Binding','row':{'logical_port':'<b>vm\\n18','tunnel_key':2,'datapath':['named-uuid','d']}}""");
        updatePort("'chassis':['uuid','5b0c8f6e-0000-4000-8000-000000000001'],'up':true");
        updatePort("'external_ids':['map',[['neutron:revision_number','2']]]");
        pair.transact(0, "{'op':'delete','table':'Chassis','where':[]},{'op':'comment','comment':'first line\\n<i>second'}");
        updatePort("'up':false");
    }

    @AfterAll
    static void stop() {
        try (HttpClient _ = HTTP; Servers _ = pair; ServerProcess _ = relay) {
            // Those that a failed start has left null are skipped.
        }
    }

    private static void updatePort(String row) {
        pair.transact(0, "{'op':'update','table':'Port_Binding','where':[['logical_port','==','vm17']],'row':{" + row + "}}");
    }

    private static HttpResponse<String> get(ServerProcess server, String path, boolean hasToken) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + path));
        return HTTP.send((hasToken ? request.header("authorization", "Bearer " + TOKEN) : request).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** A busy machine can make a page give up on the archive, so it is requested until it has a text. */
    private static String await(ServerProcess server, String path, String text) {
        String[] page = {""};
        Waiting.until(LIMIT, () -> {
            page[0] = get(server, path, true).body();
            return page[0].contains(text);
        }, () -> "no " + text + " in " + page[0]);
        return page[0];
    }

    private static String history(String parameters, String text) {
        return await(pair.server(0), "/history?db=" + DATABASE + parameters, text);
    }

    /** What the transactions show while they are closed, newest first. */
    private static List<String> summaries(String page) {
        return Pattern.compile("(?s)<span class=\"what\">(.*?)</summary>").matcher(page).results()
                .map(match -> match.group(1).replaceAll("<[^>]*>", " ").replaceAll(" +", " ").replace("&gt;", ">").strip()).toList();
    }

    @Test
    void aNameLeadsToTheLifeOfItsRow() {
        String page = history("&name=vm17", "<article");
        List<String> life = summaries(page);
        assertEquals(List.of("Port_Binding vm17 up: true -> false",
                "Port_Binding vm17 chassis: hv1 -> [] with 1 Chassis deleted 1 Encap deleted first line\n&lt;i>second",
                "Port_Binding vm17 chassis: [] -> hv1 up: false -> true"), life.subList(0, 3));
        assertTrue(life.getLast().startsWith("Port_Binding vm17 inserted with ") && page.contains("1 transaction that changed only counters"), page);
        assertEquals(life.size() + 1, summaries(history("&name=vm17&all=on", "<article")).size());
        assertTrue(summaries(history("&name=hv1&table=Chassis", "<article")).getFirst().startsWith("Chassis hv1 deleted"));
    }

    @Test
    void theListOfAllChangesShowsBindingsAndEveryCount() {
        List<String> changes = summaries(history("", "<article"));
        assertEquals("Port_Binding vm17 up: true -> false", changes.getFirst());
        assertEquals("2 Port_Binding inserted 1 Chassis inserted 1 Datapath_Binding inserted 1 Encap inserted", changes.getLast());
    }

    @Test
    void aPartOfANameLeadsToSimilarNamesWhichStayText() throws IOException, InterruptedException {
        String page = history("&name=VM", "no row has the name");
        assertTrue(page.contains("name=vm17\">vm17</a>") && page.contains("&lt;b&gt;vm\\n18") && !page.contains("<b>vm"), page);
        assertFalse(history("&name=%3Cb%3Evm%0A18", "<article").contains("<b>vm"));
        assertEquals(401, get(pair.server(0), "/history?db=" + DATABASE + "&name=vm17", false).statusCode());
    }

    @Test
    void everyRoleCountsByTable() {
        for (ServerProcess server : List.of(pair.server(0), pair.server(1), relay)) {
            String metrics = await(server, "/metrics", metric("updated_rows_total", "Port_Binding", 4));
            for (String line : List.of(metric("inserted_rows_total", "Port_Binding", 2), metric("deleted_rows_total", "Chassis", 1),
                    metric("writes_total", "Chassis", 2), metric("rows", "Port_Binding", 2), metric("inserted_rows_total", "Logical_Flow", 0))) {
                assertTrue(metrics.contains(line), line + " is not in " + metrics);
            }
        }
        String top = pair.understudy(1, "top").output();
        assertTrue(top.matches("(?s).*\nTABLE +ROWS .*\nPort_Binding +2 +0 +0 +0 +0 B +0\nDatapath_Binding +1 .*"), top);
    }

    private static String metric(String name, String table, int value) {
        return "understudy_table_" + name + "{database=\"" + DATABASE + "\",table=\"" + table + "\"} " + value + ".0\n";
    }

    @Test
    void theSummaryNamesAClientThatHasGone() {
        JsonNode entries = Json.parse(pair.understudy(0, "log", "--summary", "--since=1h", "--sort=rows", "--json").output()).get("entries");
        JsonNode client = entries.get(entries.size() - 1).at("/clients/0");
        assertEquals("java 5 Port_Binding", client.at("/client/program").asText() + " " + client.get("writes") + " " + client.at("/tables/0/table").asText());
    }
}
