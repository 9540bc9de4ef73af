package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.Inputs;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.archive.ArchiveWriter;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.TransactionId;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.support.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** log --summary on archives that are written without a server. */
class LogSummaryTest {
    private static final String GROUP = "{'op':'insert','table':'Group','row':{'name':'g'}}";
    private static final String TOUCH_SWITCHES = "{'op':'mutate','table':'Switch','where':[],'mutations':[['mtu','+=',1]]}";

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final Database database = new Database(SchemaReader.read(Inputs.json(Network.schema(0))), random::nextLong);
    private long nowMs = 1_000_000;
    private ArchiveWriter writer;

    @BeforeEach
    void open() throws IOException {
        writer = new ArchiveWriter(directory, ArchiveLimits.DEFAULT, () -> nowMs, () -> nowMs);
        begin(Segment.Start.FIRST);
    }

    @AfterEach
    void close() throws IOException {
        writer.close();
    }

    private void begin(Segment.Start start) throws IOException {
        writer.begin(start, UuidAtom.of(nowMs, 1), nowMs, database.schema(), new PastRows(database.snapshot(), List.of(), Pace.full()), Pace.full());
    }

    private void write(String client, String operations) throws IOException {
        TransactionContext context = new TransactionContext(false, false, _ -> false, AccessControl.NONE, 0, EffortLimit.UNLIMITED);
        TransactOutcome outcome = TransactRequest.execute(database, context, new JsonReader(Inputs.json("['Net'," + operations + "]")), new JsonWriter());
        UuidAtom id = UuidAtom.of(random.nextLong(), 1);
        writer.append(id, TransactionId.of(id), new Provenance(++nowMs, client, ""), RowDelta.of(((TransactOutcome.Committed) outcome).changes()));
    }

    private static Request request(String... arguments) {
        return new Request(Request.Kind.LOG, Stream.concat(Stream.of("--summary", "--zone=UTC"), Stream.of(arguments)).toList());
    }

    private String text(String... arguments) throws IOException {
        writer.flush();
        return Timeline.of(directory).answer(request(arguments));
    }

    private JsonNode summary(String... arguments) throws IOException {
        JsonNode entries = Json.parse(text(Stream.concat(Stream.of("--json"), Stream.of(arguments)).toArray(String[]::new))).get("entries");
        return entries.get(entries.size() - 1);
    }

    private static String figures(JsonNode sum) {
        return Stream.of("net", "inserted", "updated", "deleted", "writes").map(name -> sum.get(name).asText()).collect(Collectors.joining(" "));
    }

    @Test
    void aScriptThatInsertsManyRowsIsFirstAlthoughADaemonChangesMore() throws IOException {
        write("cert=northd addr=192.0.2.1", Network.addSwitch("red"));
        for (int run = 0; run < 100; run++) {
            write("user=ann program=load.py pid=" + (100 + run), GROUP + ("," + GROUP).repeat(99));
        }
        write("cert=northd addr=192.0.2.1", "{'op':'update','table':'Group','where':[],'row':{'name':'renamed'}}");
        JsonNode summary = summary();
        assertEquals(Json.of("{'user':'ann','program':'load.py'}"), summary.at("/clients/0/client"));
        assertEquals("10000 10000 0 0 100", figures(summary.at("/clients/0")));
        assertEquals("Group 10001 10001 10001 0 102", summary.at("/tables/0/table").asText() + " " + figures(summary.at("/tables/0")));
        assertEquals("10004 10004 10001 0 102", figures(summary.get("total")));
        assertEquals("northd", summary("--sort=rows").at("/clients/0/client/cert").asText());
        assertEquals(figures(summary.at("/clients/1")), figures(summary("--limit=1").get("other_clients")));
        assertTrue(text().contains("""
                      NET  INSERTED   UPDATED   DELETED      BYTES  NET-BYTES   WRITES  CLIENT
                   +10000     10000         0         0    498 KiB   +498 KiB      100  user=ann program=load.py
                   +10000     10000         0         0    498 KiB   +498 KiB      100    Group
                """), text());
    }

    @Test
    void theFiltersOfLogApply() throws IOException {
        write("cert=a", Network.addSwitch("red"));
        nowMs += 5_000;
        write("cert=b", Network.addSwitch("blue"));
        write("cert=b", TOUCH_SWITCHES);
        write("cert=a", "{'op':'delete','table':'Switch','where':[['name','==','red']]}");
        assertEquals("5 8 3 3 4", figures(summary().get("total")));
        assertEquals("1 4 3 3 3", figures(summary("--since=@1003").get("total")));
        assertEquals("4 4 0 0 1", figures(summary("--until=@1003").get("total")));
        assertEquals("0 2 0 2 2", figures(summary("--client=a", "--table=port").get("total")));
        assertEquals(0, summary("--client=a", "--table=Port").at("/total/net_bytes").asLong());
        assertEquals("0 1 1 1 3", figures(summary("Switch/red").get("total")));
        assertEquals("0 1 0 1 2", figures(summary("*/red-1").get("total")));
        assertTrue(text("--client=nobody").endsWith("-- no transaction matches\n"));
        assertEquals("--sort must be net, rows, bytes or writes", assertThrows(ArchiveException.class, () -> text("--sort=age")).getMessage());
        assertEquals("--sort needs --summary", assertThrows(ArchiveException.class, () -> new Request(Request.Kind.LOG, List.of("--sort=net"))).getMessage());
    }

    @Test
    void aGapIsReportedAndNamesStayText() throws IOException {
        write("cert=relay claimed-program=x\033[2J pid claimed-pid=7", GROUP);
        writer.flush();
        begin(Segment.Start.GAP);
        write("", GROUP);
        String text = text();
        assertTrue(text.contains("archive lacks the transactions") && text.contains("  (client not recorded)\n")
                && text.contains("  cert=relay claimed-program=x?[2J pid\n"), text);
    }

    @Test
    void veryManyClientsTakeLimitedMemoryAndTheLargestIsExact() throws IOException {
        write("cert=first", Network.addSwitch("red"));
        int clients = 4 * LogSummary.KEPT_LIMIT_CLIENTS;
        for (int client = 0; client < clients; client++) {
            write("cert=hv" + client, GROUP);
            if (client == 0 || client > clients - 100) {
                write("cert=late", GROUP);
            }
            if (client % 1_000 == 0) {
                writer.flush();
            }
        }
        writer.flush();
        // All clients together would take 18 MB.
        Archive archive = Archive.open(directory, new MemoryBudget(16 << 20).reserve("the command"));
        JsonNode entries = Json.parse(new Timeline(archive, null, null, null, null).answer(request("--json", "--limit=1"))).get("entries");
        assertEquals("limit", entries.at("/1/type").asText());
        assertEquals("late 100 100 0 0 100", entries.at("/2/clients/0/client/cert").asText() + " " + figures(entries.at("/2/clients/0")));
        assertEquals(clients + 4, entries.at("/2/other_clients/inserted").asInt());
    }
}
