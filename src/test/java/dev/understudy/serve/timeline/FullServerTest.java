package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands about the past, and the pages, on a server whose data is just below its limit. Every test leaves the rows as they were. */
@Tag("release")
class FullServerTest {
    private static final String HEAP = "-Xmx64m";
    /** Writes are refused at 32,000. */
    private static final int DATA_KB = 29_500;
    private static final int PORTS_PER_SWITCH = 100;
    private static final String TOKEN = "0123456789abcdef0123";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    static Path directory;

    private static ServerProcess server;
    private static int switchCount;
    /** The transactions before the ports were created, and before all of them were changed. */
    private static String beforeCreation;
    private static String beforeChange;

    @BeforeAll
    static void fill() throws IOException {
        server = ServerProcess.plan(ServerKind.OURS, directory).database(DatabaseFile.create(ServerKind.PEER, directory, "nb", DatabaseFile.NORTHBOUND))
                .options(List.of("--archive", "--http=127.0.0.1:0", "--http-token=" + Files.writeString(directory.resolve("token"), TOKEN)))
                .jvmOptions(HEAP).start();
        write("{'op':'insert','table':'NB_Global','row':{}}");
        beforeCreation = lastId();
        while (kilobytes("data") < DATA_KB) {
            write(addSwitch(switchCount++));
        }
        write("{'op':'insert','table':'Address_Set','row':{'name':'old'}}");
        beforeChange = lastId();
        for (int number = 0; number < switchCount; number++) {
            write("{'op':'update','table':'Logical_Switch_Port','where':[['type','==','of-" + number + "']],'row':{'enabled':false}}");
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void everythingIsReleased() {
        assertTrue(server.isAlive(), server::tail);
        Waiting.until(LIMIT, () -> kilobytes("work") == 0, () -> ask("memory/show"));
    }

    private static String addSwitch(int number) {
        String ports = IntStream.range(0, PORTS_PER_SWITCH).mapToObj(port -> """
                {'op':'insert','table':'Logical_Switch_Port','uuid-name':'p%d','row':{'name':'port-%d-%1$d','type':'of-%2$d',
                'external_ids':['map',[['a','a%s'],['b','b%3$s'],['c','c%3$s'],['d','d%3$s'],['e','e%3$s']]]}},"""
                .formatted(port, number, (number + "-" + port + " ").repeat(17))).collect(Collectors.joining());
        return ports + "{'op':'insert','table':'Logical_Switch','row':{'name':'switch-" + number + "','ports':['set',["
                + IntStream.range(0, PORTS_PER_SWITCH).mapToObj(port -> "['named-uuid','p" + port + "']").collect(Collectors.joining(",")) + "]]}}";
    }

    private static String deleteSwitch(int number) {
        return "{'op':'delete','table':'Logical_Switch','where':[['name','==','switch-" + number + "']]}";
    }

    /** Waits for the archive, which would otherwise skip a backlog. */
    private static void write(String operations) throws IOException {
        try (JsonRpcClient client = JsonRpcClient.connect(server.socket())) {
            assertNull(client.call("transact", Json.of("['OVN_Northbound'," + operations + "]")).expectResult().findValue("error"));
        }
        Waiting.until(LIMIT, () -> ask("understudy/archive").lines().count() == 1, () -> ask("understudy/archive"));
    }

    private static String ask(String command, String... arguments) {
        return Servers.control(server, command, arguments);
    }

    private static int kilobytes(String use) {
        Matcher matcher = Pattern.compile("\\b" + use + "-kB:(\\d+)").matcher(ask("memory/show"));
        return matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
    }

    private static String lastId() {
        return Json.parse(ask("understudy/log", "--json", "--limit=1")).get("entries").findValue("id").asText();
    }

    private static void assertHas(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), () -> "no '" + part + "' in:\n" + text));
    }

    /** Empty if the connection was closed. */
    private static Optional<HttpResponse<String>> get(String path) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + path))
                    .header("Authorization", "Bearer " + TOKEN).build(), HttpResponse.BodyHandlers.ofString())
                    .handle((page, _) -> Optional.ofNullable(page)).join();
        }
    }

    /** The server gives up on a busy database after a second, and drops a reader that pauses while others hold memory. */
    private static void awaitPage(String path, Predicate<String> isComplete) {
        Waiting.until(LIMIT, () -> get(path).filter(page -> page.statusCode() == 200 && isComplete.test(page.body())).isPresent(),
                () -> path + " is not complete; " + server.tail());
    }

    private static void awaitScrape() {
        awaitPage("/metrics", text -> text.lines().filter(line -> line.startsWith("ovn_logical_switch_port_binding{")).count()
                == (long) switchCount * PORTS_PER_SWITCH);
    }

    @Test
    void largePlansAndDiffsAreRefusedAlsoWhenTheyComeAtOnce() {
        List<CompletableFuture<String>> answers = Stream.of(List.of("restore", "--to=" + beforeChange), List.of("restore", "--to=" + beforeCreation, "--yes"),
                List.of("undo", beforeCreation + ".." + beforeChange), List.of("diff", beforeCreation, "--json", "--limit=1000000"))
                .map(words -> CompletableFuture.supplyAsync(() -> ask("understudy/" + words.getFirst(), words.stream().skip(1).toArray(String[]::new)),
                        Thread.ofPlatform()::start)).toList();
        answers.forEach(answer -> assertHas(answer.join(), " needs at least ", MemoryBudget.LARGER_HEAP));
    }

    @Test
    void smallChangesAreShownAndTakenBack() throws IOException {
        write(deleteSwitch(1));
        String mistake = lastId();
        assertHas(ask("understudy/show", mistake), "Logical_Switch_Port: 100 deleted");
        assertHas(ask("understudy/log", "Logical_Switch_Port/port-1-7"), "inserted", "enabled: [] -> false", "deleted");
        assertHas(ask("understudy/undo", mistake, "--yes"), "Logical_Switch_Port: 100 inserted", "is committed");
        assertHas(ask("understudy/diff", mistake + "^"), "there is no difference");
        write(deleteSwitch(2));
        assertHas(ask("understudy/restore", "--to=" + lastId() + "^", "--yes"), "Logical_Switch_Port: 100 inserted", "is committed");
    }

    @Test
    void aPartOfALargeRestoreNeedsRoomOnlyForItself() throws IOException {
        write(deleteSwitch(3));
        String deletion = lastId();
        assertHas(ask("understudy/restore", "--to=" + beforeChange, "--row=Logical_Switch/switch-3"), "Logical_Switch_Port: 100 inserted",
                "would change 101 rows");
        assertHas(ask("understudy/undo", deletion, "--yes"), "is committed");
        assertHas(ask("understudy/diff", beforeCreation, "--table=Address_Set"), "inserted Address_Set old");
    }

    @Test
    void theWholeDatabaseIsRestoredToAFileInAHeapThatIsTooSmallForIt() {
        Path file = directory.resolve("then.db");
        Program.of(Product.OURS.server().resolveSibling("understudy").toString(), "restore", "--to=" + beforeChange, "--output=" + file,
                "-t", server.control().toString()).environment("UNDERSTUDY_JVM_OPTIONS", "-Xmx32m").output();
        assertEquals(switchCount * PORTS_PER_SWITCH, Json.parse(Program.of(ServerKind.PEER.tool(), "query", file.toString(),
                Json.of("['OVN_Northbound',{'op':'select','table':'Logical_Switch_Port','where':[['enabled','!=',false]],'columns':['_uuid']}]").toString())
                .output()).get(0).get("rows").size());
    }

    @Test
    void pagesAndScrapesOutlastClientsThatDoNotRead() throws IOException {
        awaitPage("/rows?db=OVN_Northbound&table=Logical_Switch", page -> page.contains("port-"));
        awaitPage("/history?db=OVN_Northbound", page -> page.contains("<article"));
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                Socket socket = new Socket();
                silent.add(socket);
                socket.setReceiveBufferSize(4096);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(server.httpPort())));
                socket.getOutputStream().write(("GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer " + TOKEN + "\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
            }
            awaitScrape();
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
