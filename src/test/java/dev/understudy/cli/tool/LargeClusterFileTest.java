package dev.understudy.cli.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.support.Json;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clustered files whose records are too long to be read as a whole. */
class LargeClusterFileTest {
    private static final String SCHEMA = "{\"name\":\"S\",\"tables\":{\"T\":{\"columns\":{\"s\":{\"type\":\"string\"}}}}}";
    private static final String ID = new UUID(1, 1).toString();
    private static final Tools.Result DONE = new Tools.Result(0, "", "");
    /** With these, a record takes three blocks. */
    private static final int ROWS = 2_000;

    @TempDir
    Path directory;

    private Tools tools;

    @BeforeEach
    void makeTools() {
        tools = new Tools(directory);
    }

    /** Each row takes a little over 1 kB, and its string would mislead a scan that counted brackets. */
    private static String rows(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(i -> "\"" + new UUID(2, i) + "\":{\"s\":\"" + "}]\\\"x".repeat(220) + i + "\"}")
                .collect(Collectors.joining(",", "{\"T\":{", "}}"));
    }

    private static String header(String rows) {
        return """
                {"server_id":"%1$s","prev_data":[%2$s, %3$s ],"prev_term":1,"prev_index":1,"prev_eid":"%1$s","name":"S","cluster_id":"%1$s",\
                "local_address":"unix:a","prev_servers":{"%1$s":"unix:a"}}""".formatted(ID, SCHEMA, rows);
    }

    private static String entry(int index, String rows) {
        return "{\"term\":1,\"data\":[null,%s],\"index\":%d,\"eid\":\"%s\"}".formatted(rows, index, new UUID(3, index));
    }

    @Test
    void longAndShortTransactionsAreCopiedInOrder() throws IOException {
        String[] records = {SCHEMA, rows(0, ROWS), rows(ROWS, 1), rows(ROWS + 1, ROWS), rows(2 * ROWS + 1, 300), rows(3 * ROWS, 1)};
        String file = tools.file("c.db", "CLUSTER", header(records[1]), entry(2, records[2]), entry(3, records[3]), entry(4, records[4]), entry(5, records[5]));
        assertEquals(DONE, tools.ours("cluster-to-standalone", tools.path("s.db"), file));
        assertEquals(-1, Files.mismatch(directory.resolve("s.db"), Path.of(tools.file("expected.db", "JSON", records))));
    }

    @Test
    void openVSwitchReadsALongSnapshotFromCreateCluster() {
        String source = tools.file("source.db", "JSON", SCHEMA, rows(0, ROWS));
        assertEquals(DONE, tools.ours("--election-timer=2000", "create-cluster", tools.path("c.db"), source, "unix:a"));
        assertEquals(DONE, tools.peers("cluster-to-standalone", tools.path("s.db"), tools.path("c.db")));
        String select = "[\"S\",{\"op\":\"select\",\"table\":\"T\",\"where\":[],\"columns\":[\"_uuid\"]}]";
        assertEquals(ROWS, Json.parse(tools.peers("query", tools.path("s.db"), select).output()).at("/0/rows").size());
    }

    @Test
    void theLogShowsTheCommentAndTheRowsOfLongRecords() {
        String snapshot = rows(0, ROWS).replaceFirst("}$", ",\"_comment\":\"behind the rows\"}");
        String file = tools.file("c.db", "CLUSTER", header(snapshot), entry(2, rows(ROWS, 1)), entry(3, rows(ROWS + 1, ROWS)));
        assertEquals(tools.peers("show-log", file), tools.ours("show-log", file));
        assertEquals(2 * ROWS + 1, tools.ours("-m", "show-log", file).output().lines().filter(line -> line.startsWith("  table T insert row")).count());
    }

    @Test
    void damageThatEndsTheRowsEarlyIsReportedAsAWrongHash() throws IOException {
        Path file = Path.of(tools.file("c.db", "CLUSTER", header(rows(0, ROWS))));
        Files.writeString(file, Files.readString(file).replace("x1500\"},\"", "x1500\"}}}"));
        Tools.Result result = tools.ours("cluster-to-standalone", tools.path("s.db"), file.toString());
        assertTrue(result.complaint().contains("but should have hash"), result::toString);
    }

    @Test
    void aMemberIsIdentifiedWithoutHoldingItsSnapshot() throws IOException {
        Path file = Path.of(tools.file("c.db", "CLUSTER", header(rows(0, 20 * ROWS))));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertEquals("S", MemberSummary.read(file).identity().header().name());
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocatedBytes < Files.size(file) / 2, allocatedBytes + " bytes");
    }
}
