package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Short requests and records change many packed rows, in a heap that has no room to copy or unpack them all. */
@Tag("long")
class PackedRowsMemoryTest {
    private static final int GROUP_ROWS = 2_000;

    @TempDir
    Path directory;

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static String record(int rows, IntFunction<String> columns) {
        return DatabaseFile.record("{\"T\":{" + join(rows, row -> "\"" + new UUID(1, row) + "\":{" + columns.apply(row) + "}") + "}}");
    }

    /** Each row has a text of its own in the first columns. */
    private Path file(int rows, int columns, int texts, int textChars) throws IOException {
        String schema = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'group':{'type':'integer'},'n':{'type':'integer'},"
                + join(columns, column -> "'c" + column + "':{'type':'string'}") + "}}}}";
        String snapshot = record(rows, row -> "\"group\":" + row / GROUP_ROWS + ","
                + join(texts, column -> "\"c" + column + "\":" + FullHeaps.text(Integer.toHexString(row * texts + column), textChars)));
        return Files.writeString(directory.resolve("d.db"), DatabaseFile.record(schema.replace('\'', '"')) + snapshot);
    }

    private ServerProcess start(Path file, String... options) {
        return ServerProcess.plan(ServerKind.OURS, directory).database(file).options(List.of(options)).jvmOptions("-Xmx64m").start();
    }

    private static String transact(ServerProcess server, String operation) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['D',{'table':'T'," + operation + "}]").toString();
        }
    }

    private static void assertVerifies(ServerProcess server) {
        String report = Servers.control(server, "understudy/verify");
        assertTrue(report.endsWith("result: same\n"), report);
    }

    @Test
    void aFileOpensInWhichOneRecordChangesAllRows() throws IOException {
        int rows = 28_000;
        Path file = Files.writeString(file(rows, 8, 8, 120), record(rows, _ -> "\"n\":1"), StandardOpenOption.APPEND);
        try (ServerProcess server = start(file)) {
            assertEquals("[{\"rows\":[{\"n\":1}]}]", transact(server, "'op':'select','where':[],'columns':['n']"));
        }
    }

    /** As objects, the deleted rows would take more than the whole heap. */
    @Test
    @Tag("release")
    void theDigestFollowsABulkDelete() throws IOException {
        try (ServerProcess server = start(file(24_000, 60, 60, 6))) {
            assertVerifies(server);
            assertEquals("[{\"count\":22000}]", transact(server, "'op':'delete','where':[['group','>',0]]"));
            assertVerifies(server);
        }
    }

    /** Their packed size is within the limit, but their text would exhaust the heap. */
    @Test
    @Tag("release")
    void anArchiveLimitsADeleteByItsUnpackedSize() throws IOException {
        try (ServerProcess server = start(file(24_000, 60, 60, 6), "--archive")) {
            String results = transact(server, "'op':'delete','where':[['group','<',4]]");
            assertTrue(results.contains("that can be archived at a time"), results);
            assertEquals("[{\"count\":1}]", transact(server, "'op':'delete','where':[['c0','==','0.....']]"));
            assertVerifies(server);
        }
    }

    /** The first change of such a row adds most to it: an array beside its base. */
    @Test
    @Tag("release")
    void aFullDatabaseAcceptsAChangeOfEveryRow() throws IOException {
        int groups = 55;
        try (ServerProcess server = start(file(groups * GROUP_ROWS, 18, 1, 127))) {
            FullHeaps.awaitNearlyFull(server);
            for (int group = 0; group < groups; group++) {
                assertEquals("[{\"count\":" + GROUP_ROWS + "}]", transact(server, "'op':'update','where':[['group','=='," + group + "]],'row':{'n':1}"));
            }
            Servers.control(server, "ovsdb-server/compact");
            assertVerifies(server);
        }
    }
}
