package dev.understudy.serve.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.timeline.Network;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server checks its file in a heap that has no room for a second copy of the database. */
@Tag("release")
class FileCheckMemoryTest {
    private static final int ROWS = 6_000;
    private static final int BATCH_ROWS = 50;
    private static final String PADDING = "x".repeat(4_000);

    @TempDir
    Path directory;

    private static String name(int row) {
        return "'" + row + "'";
    }

    private static String where(int row) {
        return "'table':'Switch','where':[['name','=='," + name(row) + "]]";
    }

    private static void forEachRow(JsonRpcClient client, IntFunction<String> operation) {
        for (int first = 0; first < ROWS; first += BATCH_ROWS) {
            String results = client.transact(IntStream.range(first, first + BATCH_ROWS).mapToObj(operation).collect(Collectors.joining(",", "['Net',", "]")))
                    .toString();
            assertFalse(results.contains("error"), results);
        }
    }

    /** A row in the last slice. */
    private static String lastRow(JsonRpcClient client) {
        return client.transact("['Net',{'op':'select','table':'Switch','where':[],'columns':['_uuid']}]").at("/0/rows").valueStream()
                .map(row -> row.at("/_uuid/1").asText()).max(Comparator.comparingInt(uuid -> Buckets.of(UuidAtom.parse(uuid)))).orElseThrow();
    }

    private static void assertVerifies(ServerProcess server) {
        assertEquals("Net: file has the same contents as the memory\nresult: same\n", Servers.control(server, "understudy/verify"));
        assertTrue(server.isAlive());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotAndDifferencesToAllItsRows(boolean isMember) throws IOException {
        Path file = Network.create(directory);
        if (isMember) {
            Path contents = file;
            file = directory.resolve("member.db");
            Program.of(ServerKind.OURS.tool(), "create-cluster", file.toString(), contents.toString(), "unix:" + directory.resolve("member.raft")).output();
        }
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).jvmOptions("-Xmx64m").start()) {
            Waiting.until("the server is ready", () -> Servers.control(server, "understudy/status", "--check").startsWith("ok"));
            try (JsonRpcClient client = server.connect()) {
                forEachRow(client, row -> "{'op':'insert','table':'Switch','row':{'name':" + name(row) + ",'config':['map',[['a','" + row + PADDING + "']]]}}");
                Servers.control(server, "ovsdb-server/compact");
                assertVerifies(server);
                forEachRow(client, row -> "{'op':'mutate'," + where(row) + ",'mutations':[['config','insert',['map',[['b','1']]]]]}");
                forEachRow(client, row -> row % 10 == 0 ? "{'op':'delete'," + where(row) + "}" : "{'op':'update'," + where(row) + ",'row':{'mtu':1400}}");
                String last = lastRow(client);
                client.transact("['Net',{'op':'update','table':'Switch','where':[['_uuid','==',['uuid','" + last + "']]],'row':{'mtu':7777}}]");
                assertVerifies(server);
                VerifyTest.alter(file, "\"mtu\":7777", "\"mtu\":7778");
                String report = Servers.control(server, "understudy/verify");
                assertTrue(report.contains("(" + last + ") column mtu\n"), report);
            }
        }
    }
}
