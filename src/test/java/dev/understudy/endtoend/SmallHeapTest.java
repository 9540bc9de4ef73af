package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database that fills most of its server's heap is read as a whole: what is sent takes no memory of its own. */
@Tag("long")
class SmallHeapTest {
    private static final String HEAP = "-Xmx96m";
    private static final String CLIENT_HEAP = "-Xmx24m";
    private static final String SCHEMA = """
            {"name":"db","version":"1.0.0","tables":{"Thing":{"isRoot":true,"columns":{"number":{"type":"integer"},"text":{"type":"string"}}}}}
            """;
    private static final int ROWS = 10_000;
    private static final int ROWS_AT_ONCE = 500;
    private static final int TEXT_CHARS = 4_000;
    private static final String SELECT = "{'op':'select','table':'Thing','where':[]}";

    @TempDir
    static Path directory;

    /** Every test leaves its rows as they were. */
    private static ServerProcess server;

    @BeforeAll
    static void start() {
        Path file = DatabaseFile.create(ServerKind.underTest(), directory, "db", SCHEMA);
        server = ServerProcess.plan(ServerKind.underTest(), directory).database(file).jvmOptions(HEAP).start();
        try (JsonRpcClient client = server.connect()) {
            for (int number = 0; number < ROWS;) {
                ArrayNode params = Json.array().add("db");
                for (int end = number + ROWS_AT_ONCE; number < end; number++) {
                    params.add(Json.of("{'op':'insert','table':'Thing','row':{'number':" + number + ",'text':'" + text(number) + "'}}"));
                }
                client.transact(params);
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String text(int number) {
        return (number + "-").repeat(TEXT_CHARS / (Integer.toString(number).length() + 1));
    }

    private static void assertWhole(JsonNode rows) {
        assertEquals(ROWS, rows.size());
        boolean[] seen = new boolean[ROWS];
        for (JsonNode row : rows) {
            int number = row.get("number").asInt();
            assertEquals(text(number), row.get("text").asText());
            seen[number] = true;
        }
        for (boolean one : seen) {
            assertTrue(one);
        }
    }

    private void writeMuch() {
        try (JsonRpcClient writer = server.connect()) {
            for (int i = 0; i < 100; i++) {
                writer.transact("['db',{'op':'insert','table':'Thing','row':{'number':-1}},{'op':'delete','table':'Thing','where':[['number','==',-1]]}]");
            }
        }
    }

    /** Several clients read all at once, while another one writes; a client may ask again before it is answered. */
    @Test
    void allRowsAreReadWhileOthersAreServed() {
        try (JsonRpcClient first = server.connect(); JsonRpcClient second = server.connect()) {
            JsonNode firstId = first.request("transact", Json.of("['db'," + SELECT + "]"));
            JsonNode next = first.request("transact", Json.of("['db'," + SELECT + "]"));
            JsonNode secondId = second.request("transact", Json.of("['db'," + SELECT + "," + SELECT + "]"));
            writeMuch();
            assertWhole(first.reply(firstId).expectResult().get(0).get("rows"));
            assertWhole(first.reply(next).expectResult().get(0).get("rows"));
            JsonNode both = second.reply(secondId).expectResult();
            assertWhole(both.get(0).get("rows"));
            assertWhole(both.get(1).get("rows"));
        }
        assertTrue(server.isAlive(), server::tail);
    }

    /** Clients that ask for everything and do not read are not waited for, and cost no more than their buffers. */
    @Test
    void clientsThatDoNotReadTakeNoMemory() throws IOException {
        List<SocketChannel> silent = new ArrayList<>();
        String request = "{\"id\":1,\"method\":\"transact\",\"params\":[\"db\"," + SELECT.replace('\'', '"') + "]}";
        for (int i = 0; i < 20; i++) {
            silent.add(SocketChannel.open(UnixDomainSocketAddress.of(server.socket())));
            silent.getLast().write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
        }
        writeMuch();
        for (SocketChannel one : silent) {
            one.close();
        }
        assertTrue(server.isAlive(), server::tail);
    }

    /** The client needs as little: the database goes through it to a file, and from there to another server. */
    @Test
    void backupAndRestoreTakeLittleMemory() {
        Path file = directory.resolve("backup.db");
        client("backup " + server.remote() + " > " + file);
        assertEquals("db", Program.of(ServerKind.PEER.tool(), "db-name", file.toString()).output().strip());
        Path empty = DatabaseFile.create(ServerKind.underTest(), directory, "empty", SCHEMA);
        try (ServerProcess other = ServerProcess.plan(ServerKind.underTest(), directory).name("other").database(empty).start()) {
            client("restore " + other.remote() + " < " + file);
            try (JsonRpcClient reader = other.connect()) {
                assertWhole(reader.transact("['db'," + SELECT + "]").get(0).get("rows"));
            }
        }
    }

    /** A transaction for which there is no memory is refused, and nothing else happens. */
    @Test
    void aRestoreThatDoesNotFitIsRefused() {
        Path file = directory.resolve("backup.db");
        client("backup " + server.remote() + " > " + file);
        Program.Outcome outcome = Program.of("sh", "-c", ServerKind.underTest().client() + " restore " + server.remote() + " < " + file).run();
        assertEquals(1, outcome.status(), outcome::toString);
        assertTrue(server.isAlive(), server::tail);
        try (JsonRpcClient client = server.connect()) {
            assertWhole(client.transact("['db'," + SELECT + "]").get(0).get("rows"));
        }
    }

    private void client(String arguments) {
        Program.of("sh", "-c", ServerKind.underTest().client() + " " + arguments).environment("UNDERSTUDY_JVM_OPTIONS", CLIENT_HEAP).output();
    }
}
