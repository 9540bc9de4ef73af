package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Through random crashes, failovers, compactions and conversions, every server's archive has each transaction once, and restores the database after it. */
@Tag("long")
class RandomHistoryTest {
    private static final int FAULTS = 6;
    private static final int TRANSACTIONS_BETWEEN = 10;

    @TempDir
    Path directory;

    private Random random;
    private Servers servers;
    private int version;
    /** The database after each transaction, by its comment. */
    private final Map<String, SortedSet<String>> states = new LinkedHashMap<>();

    @ParameterizedTest
    @EnumSource(Servers.Model.class)
    void everyPositionIsRestored(Servers.Model model) throws IOException {
        random = new Random(Seed.of(RandomHistoryTest.class) + model.ordinal());
        try (Servers started = new Servers(model, directory, Network.NAME, Network.create(directory))) {
            servers = started;
            List<Runnable> faults = new ArrayList<>(List.of(this::crashOne, servers::failOver, this::compact, this::convert));
            while (faults.size() < FAULTS) {
                faults.add(faults.get(random.nextInt(faults.size())));
            }
            Collections.shuffle(faults, random);
            for (Runnable fault : faults) {
                write();
                fault.run();
            }
            write();
            for (int server = 0; server < servers.count(); server++) {
                check(server);
            }
        }
    }

    private void write() {
        try (JsonRpcClient client = servers.server(servers.leader()).connect()) {
            SortedSet<String> before = Network.rows(client.transact("['Net'," + Network.selectAll() + "]"));
            for (int done = 0; done < TRANSACTIONS_BETWEEN; ) {
                String comment = "step " + states.size() + ".";
                client.transact("['Net'," + Network.randomOperations(random) + Network.comment(comment) + "]");
                SortedSet<String> after = Network.rows(client.transact("['Net'," + Network.selectAll() + "]"));
                if (!after.equals(before)) {
                    states.put(comment, after);
                    before = after;
                    done++;
                }
            }
        }
    }

    private void crashOne() {
        ServerProcess server = servers.server(random.nextInt(servers.count()));
        server.kill();
        server.start();
        servers.awaitOk();
    }

    private void compact() {
        IntStream.range(0, servers.count()).forEach(server -> assertEquals("", servers.control(server, "ovsdb-server/compact")));
    }

    private void convert() {
        try (JsonRpcClient client = servers.server(servers.leader()).connect()) {
            client.call("set_db_change_aware", Json.of("[true]"));
            assertTrue(client.call("convert", Json.array(Json.text(Network.NAME), Json.parse(Network.schema(++version)))).result().isObject());
        }
        servers.awaitOk();
    }

    private void check(int server) {
        servers.idOf(server, "step " + (states.size() - 1) + ".");
        List<String> archived = new ArrayList<>();
        int conversions = 0;
        for (JsonNode entry : Json.parse(servers.control(server, "understudy/log", "--json", "--limit=1000")).get("entries")) {
            String comment = entry.path("comment").asText();
            assertNotEquals("gap", entry.get("type").asText(), () -> servers.control(server, "understudy/log", "--limit=1000"));
            conversions += entry.get("type").asText().equals("conversion") ? 1 : 0;
            if (comment.startsWith("step ")) {
                archived.add(comment);
                assertEquals("java", entry.at("/client/program").asText(), entry::toString);
                Path file = directory.resolve("restored-" + server + "-" + archived.size());
                Timeline.of(servers.archive(server)).restore(new Request(Request.Kind.RESTORE, List.of("--to=" + entry.get("id").asText())), file);
                assertEquals(states.get(comment), Network.rows(file), "server " + server + " after " + comment);
            }
        }
        assertEquals(List.copyOf(states.keySet()), archived);
        assertEquals(version, conversions);
        assertTrue(servers.control(server, "understudy/verify").endsWith("result: same\n"), () -> servers.control(server, "understudy/verify"));
    }
}
