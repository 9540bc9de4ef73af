package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands about the past, on one standalone server. */
@Tag("long")
@EmbeddedServers
class UndoTest {
    private static final int RANDOM_PLANS = 120;

    @TempDir
    Path directory;

    private Servers servers;

    @BeforeEach
    void start() throws IOException {
        servers = new Servers(Servers.Model.STANDALONE, directory, Network.NAME, Network.create(directory));
        write("first", Network.addSwitch("red"));
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private String write(String comment, String operations) {
        servers.transact(0, operations + Network.comment(comment));
        return servers.idOf(0, comment);
    }

    private String ask(String command, String... arguments) {
        return servers.control(0, "understudy/" + command, arguments);
    }

    private SortedSet<String> rows() {
        return Network.rows(servers.transact(0, Network.selectAll()));
    }

    private static String update(String table, String name, String row) {
        return "{'op':'update','table':'" + table + "','where':[['name','==','" + name + "']],'row':" + row + "}";
    }

    private static void assertHas(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), () -> "no '" + part + "' in:\n" + text));
    }

    @Test
    void anUndoBringsBackWhatWasCollectedAndCanBeUndone() throws IOException {
        SortedSet<String> whole = rows();
        String mistake = write("mistake", "{'op':'delete','table':'Switch','where':[]}");
        SortedSet<String> damaged = rows();
        assertHas(ask("log", "Port/red-1"), "inserted Port red-1", mistake, "deleted Port red-1", "weight: 0.5");
        assertHas(ask("show", mistake.substring(0, 7)), "changed Group red-group", "members: removed [red-");

        Program.Outcome unconfirmed = servers.understudy(0, "undo", mistake).run();
        assertEquals(1, unconfirmed.status());
        assertHas(unconfirmed.out(), "Port: 2 inserted", "would change 4 rows");
        assertEquals(damaged, rows());
        servers.understudy(0, "undo", mistake).input(Files.writeString(directory.resolve("answer"), "yes\n")).output();
        assertEquals(whole, rows());
        assertHas(ask("undo", servers.idOf(0, "undo " + mistake), "--yes"), "is committed as");
        assertEquals(damaged, rows());
    }

    @Test
    void laterChangesStayOrAreNamed() {
        String mistake = write("mistake", update("Switch", "red", "{'mtu':9000,'config':['map',[['a','1']]]}"));
        write("beside", update("Switch", "red", "{'config':['map',[['a','1'],['b','2']]]}"));
        String later = write("later", update("Switch", "red", "{'mtu':1400}"));
        SortedSet<String> before = rows();
        Program.Outcome refused = servers.understudy(0, "undo", mistake, "--yes").run();
        assertEquals(2, refused.status());
        assertHas(refused.err(), "nothing was changed", "Switch red (", "mtu has changed", later);
        assertEquals(before, rows());
        assertHas(ask("undo", mistake, later, "--yes"), "mtu: 1400 -> 0", "config: removed {a=", "is committed");
        assertHas(rows().toString(), "config=[\"map\",[[\"b\",\"2\"]]], mtu=0");

        String deletion = write("deletion", "{'op':'delete','table':'Switch','where':[]}");
        String namesake = write("namesake", "{'op':'insert','table':'Switch','row':{'name':'red'}}");
        assertHas(ask("undo", deletion, "--yes"), "nothing was changed", "would have the same name as", namesake);

        String blue = write("blue", Network.addSwitch("blue"));
        String port = servers.transact(0, "{'op':'select','table':'Port','where':[['name','==','blue-1']]}").at("/0/rows/0/_uuid/1").asText();
        String reference = write("reference", update("Group", "red-group", "{'members':['uuid','" + port + "']}"));
        assertHas(ask("undo", blue, "--yes"), "Group red-group", "refers to a row that would be deleted", reference);
    }

    /** Whatever is selected, the database accepts the plan, excluded rows stay, and the change can be undone. */
    @Test
    void randomPartialPlansAreConsistent() {
        Random random = new Random(Seed.of(UndoTest.class));
        int committed = 0;
        try (JsonRpcClient client = servers.server(0).connect()) {
            for (int round = 0; round < RANDOM_PLANS; round++) {
                IntStream.range(0, 5).forEach(_ -> client.transact("['Net'," + Network.randomOperations(random) + Network.comment("step") + "]"));
                List<String> ids = Json.parse(ask("log", "--json", "--client=java", "--limit=25")).findValuesAsText("id");
                String id = ids.get(random.nextInt(ids.size()));
                String table = List.of("Group", "Port", "Switch").get(random.nextInt(3));
                String choice = List.of("--keep-later", "--table=" + table, "--exclude=" + table).get(random.nextInt(3));
                String mode = random.nextBoolean() ? "--keep-later" : "--yes";
                SortedSet<String> before = rows();
                String answer = random.nextBoolean() ? ask("undo", random.nextBoolean() ? id : id + ".." + ids.getLast(), choice, mode, "--yes")
                        : ask("restore", "--to=" + id, choice, mode, "--yes");
                if (answer.contains("is committed as")) {
                    committed++;
                    if (choice.startsWith("--exclude")) {
                        assertEquals(before.subSet(table, table + "~"), rows().subSet(table, table + "~"), answer);
                    }
                    assertHas(ask("undo", answer.substring(answer.lastIndexOf(' ')).strip(), "--yes"), "is committed");
                } else {
                    assertTrue(answer.matches("(?s).*(conflicts with later transactions|every change was left out|already has these contents).*"), answer);
                }
                assertEquals(before, rows(), answer);
            }
        }
        assertTrue(committed > RANDOM_PLANS / 4, committed + " plans were committed");
    }

    @Test
    void aRangeIsUndoneForOneClient() {
        String first = write("one", update("Switch", "red", "{'mtu':1}"));
        Program.of(ServerKind.PEER.client(), "transact", servers.remote(0), Json.of("['Net'," + update("Port", "red-1", "{'up':true}") + "]").toString())
                .output();
        write("two", update("Switch", "red", "{'mtu':2}"));
        assertHas(ask("log", "--client=addr=127.0.0.1"), "Port: 1 changed (red-1)");
        assertHas(ask("undo", first + "..now", "--client=java", "--yes"), "mtu: 2 -> 0", "undo 2 transactions");
        assertHas(rows().toString(), "up=true");
        assertHas(ask("undo", first + "..now", "--client=nobody"), "no transaction matches");
    }

    @Test
    void aGapIsReportedAndARestoreCrossesIt() {
        String first = servers.idOf(0, "first");
        SortedSet<String> then = rows();
        Instant beforeGap = Instant.now();
        Waiting.until("the clock has moved on", () -> System.currentTimeMillis() > beforeGap.toEpochMilli());
        write("may be rolled back", update("Switch", "red", "{'mtu':2}"));
        servers.server(0).stop();
        Program.of(ServerKind.PEER.tool(), "transact", servers.file(0).toString(), Json.of("['Net'," + Network.addSwitch("blue") + "]").toString()).output();
        Program.of(ServerKind.PEER.tool(), "compact", servers.file(0).toString()).output();
        long offlineMs = System.currentTimeMillis();
        servers.server(0).start();
        assertHas(ask("log"), "lacks the transactions between");
        assertHas(ask("verify"), "but has gaps");
        assertHas(ask("restore", "--to=" + Instant.ofEpochMilli(offlineMs - 1)), "is in a gap");
        assertHas(ask("restore", "--to=" + beforeGap), "is before a gap");
        assertHas(servers.understudy(0, "restore", "--archive=" + servers.archive(0), "--to=" + beforeGap, "--output=" + directory.resolve("out")).run().err(),
                "is before a gap", first);
        assertHas(ask("undo", first + "..now"), "spans a gap");
        assertHas(ask("diff", first, "now", "--table=Switch"), "inserted Switch blue");
        write("after", update("Switch", "red", "{'mtu':1}"));
        assertHas(ask("restore", "--to=" + first, "--yes"), "Switch: 1 changed", "Switch: 1 deleted", "is committed");
        assertEquals(then, rows());
        assertHas(ask("restore", "--to=" + first), "already has these contents");
    }

    private void convert(String schema) {
        try (JsonRpcClient client = servers.server(0).connect()) {
            client.call("set_db_change_aware", Json.of("[true]"));
            client.call("convert", Json.array(Json.text(Network.NAME), Json.parse(schema))).expectResult();
        }
    }

    @Test
    void archivedRowsTakeTheDefaultsOfTheirOwnSchema() {
        write("blue", Network.addSwitch("blue"));
        String deletion = write("deletion", "{'op':'delete','table':'Switch','where':[['name','==','blue']]}");
        convert(Network.schema(1));
        convert(Network.schema(3).replaceAll("(mtu|extra)\":\\{\"type\":(\"\\w+\")", "$1\":{\"type\":{\"key\":$2,\"min\":0}"));
        SortedSet<String> converted = rows();
        write("mistake", Network.addSwitch("green"));
        assertHas(ask("diff", deletion, "now"), "Switch: 1 inserted (green)");
        assertFalse(ask("diff", deletion, "now").contains("red"));
        assertHas(ask("restore", "--to=" + deletion, "--yes"), "is committed");
        assertEquals(converted, rows());
        assertHas(ask("undo", deletion, "--yes"), "is committed");
        assertHas(rows().toString(), "mtu=0, name=\"blue\"", "extra=\"\", name=\"blue-1\"");
    }

    @Test
    void aValueThatTheSchemaDoesNotAllowAnyMoreIsRefused() {
        write("up", "{'op':'update','table':'Port','where':[],'row':{'up':true}}");
        convert(Network.schema(2).replace("\"boolean\",\"min\":0", "\"boolean\",\"min\":1"));
        write("mistake", update("Switch", "red", "{'mtu':1}"));
        String first = servers.idOf(0, "first");
        assertHas(ask("restore", "--to=" + first, "--yes"), "nothing was changed: the type of Port.up has changed");
        assertHas(ask("restore", "--to=" + first, "--table=Switch", "--yes"), "mtu: 1 -> 0", "is committed");
    }

    @Test
    void aRestoreCrossesAConversionAndNeedsNoServerForAFile() {
        SortedSet<String> then = rows();
        String first = servers.idOf(0, "first");
        convert(Network.schema(1));
        SortedSet<String> converted = rows();
        write("mistake", "{'op':'delete','table':'Switch','where':[]}");
        assertHas(ask("restore", "--to=" + first, "--yes"), "is committed");
        assertEquals(converted, rows());
        servers.server(0).stop();
        Path file = directory.resolve("then.db");
        Program restore = servers.understudy(0, "restore", "--archive=" + servers.archive(0), "--to=" + first, "--output=" + file);
        assertHas(restore.output(), "after transaction " + first);
        assertEquals(then, Network.rows(file));
        assertHas(restore.run().err(), "File exists");
        assertHas(servers.understudy(0, "log", "--archive=" + servers.archive(0), "--db=Other").run().err(), "holds database " + Network.NAME + ", not Other");
        assertHas(servers.understudy(0, "log", "--archive=" + servers.archive(0), "Switch/red").output(), "deleted Switch red", "converted to schema");
    }

    @Test
    void aMissingArchiveOnlyDegradesTheServer() throws IOException {
        Path elsewhere = Files.move(servers.archive(0), directory.resolve("elsewhere"));
        servers.transact(0, Network.addSwitch("blue") + Network.comment("meanwhile"));
        servers.awaitStatus(0, "the directory is missing");
        assertTrue(ask("status", "--check").startsWith("degraded"));
        Files.move(elsewhere, servers.archive(0));
        servers.awaitOk();
        servers.idOf(0, "meanwhile");
        assertFalse(ask("log").contains("lacks"), () -> ask("log"));
    }

    @Test
    void aTimeAfterALaggingArchiveIsRefused() throws IOException {
        servers.server(0).stop();
        try (FileChannel lock = FileChannel.open(servers.archive(0).resolve("lock"), StandardOpenOption.WRITE); FileLock _ = lock.lock()) {
            servers.server(0).start();
            servers.transact(0, Network.addSwitch("good"));
            SortedSet<String> good = rows();
            for (String time : List.of(Instant.now().toString(), "now")) {
                assertHas(ask("restore", "--to=" + time, "--yes"), "is after the last archived transaction", servers.idOf(0, "first"));
                assertEquals(2, servers.understudy(0, "restore", "--to=" + time, "--output=" + directory.resolve("out")).run().status());
            }
            assertEquals(3, servers.understudy(0, "backup", directory.resolve("copy").toString()).run().status());
            assertEquals(good, rows());
        }
    }

    @Test
    void damageIsFoundAndANewSnapshotCoversIt() throws IOException {
        Path copy = directory.resolve("copy");
        assertHas(servers.understudy(0, "backup", copy.toString()).output(), servers.idOf(0, "first"));
        // The first background check has to meet the damage: the pause before the second one is 200 times as long as the first took.
        servers.server(0).stop();
        Path snapshot = servers.archive(0).resolve("0000000001.snapshot.gz");
        Files.write(snapshot, Arrays.copyOf(Files.readAllBytes(snapshot), 30));
        servers.server(0).start();
        servers.awaitStatus(0, "degraded: the archive is damaged: " + snapshot);
        Waiting.until("there is a new snapshot", () -> Files.exists(snapshot.resolveSibling("0000000002.snapshot.gz")));
        servers.understudy(0, "restore", "--to=" + servers.idOf(0, "first"), "--output=" + directory.resolve("out")).output();
        assertEquals(rows(), Network.rows(directory.resolve("out")));
        assertEquals(4, servers.understudy(0, "verify", "--archive=" + servers.archive(0)).run().status());
        assertEquals(4, servers.understudy(0, "backup", copy.toString()).run().status());
        assertHas(servers.understudy(0, "verify", "--archive=" + copy).output(), "restores 4 rows");
        Files.copy(copy.resolve(snapshot.getFileName()), snapshot, StandardCopyOption.REPLACE_EXISTING);
        assertHas(ask("verify"), "result: same");
        assertHas(ask("status", "--check"), "ok\n", "archive: restorable from");
    }

    @Test
    void whatAClientClaimsIsMarkedAndStaysText() {
        try (JsonRpcClient client = servers.server(0).connect()) {
            client.notify("understudy.client", Json.of("['cert=hv1\\u001b[2J addr=10.0.0.1']"));
            client.transact("['Net'," + Network.addSwitch("\\u009b31m\\u202e") + Network.comment("\\u001b[2J\\nforged") + "]");
        }
        for (String text : List.of(ask("log"), ask("show", servers.idOf(0, "forged")), ask("log", "--json"))) {
            assertTrue(text.chars().noneMatch(c -> c == 0x1b || c == 0x9b || c == 0x202e) && !text.contains("\nforged"), text);
        }
        assertHas(ask("log", "--client=10.0.0.1"), "program=java", "claimed-cert=hv1?[2J claimed-addr=10.0.0.1");
    }
}
