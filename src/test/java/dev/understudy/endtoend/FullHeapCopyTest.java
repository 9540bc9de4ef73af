package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Databases just below the limit at which writes are refused are copied between servers with equal heaps. None of these heaps could hold them twice. */
@Tag("release")
class FullHeapCopyTest {
    private static final String HEAP = "-Xmx64m";
    private static final String SCHEMA = """
            {"name":"db","version":"1.0.0","tables":{"Thing":{"isRoot":true,"columns":{"round":{"type":"integer"},
            "text":{"type":{"key":"string","min":0,"max":"unlimited"}}}}}}
            """;
    /** They take about 58% of the heap after its first 12 MiB. */
    private static final int ROWS = 7_400;
    private static final int ROWS_AT_ONCE = 50;
    private static final int TEXT_CHARS = 4_000;
    private static final String DROPPED = "the old ones do not fit into memory";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    @Test
    void anEmptyBackupTakesACopyAndAnotherBesideIt() throws Exception {
        Path empty = DatabaseFile.create(ServerKind.PEER, directory, "b", SCHEMA);
        try (ServerProcess active = start("a", filled("a", SCHEMA, 1)); ServerProcess backup = start("b", empty, "--sync-from=" + active.remote())) {
            awaitRound(backup, 1);
            FullHeaps.awaitNearlyFull(backup);
            active.awaitLog("b has caught up");
            control(backup, "understudy/rejoin", "--replace");
            Waiting.until(LIMIT, () -> backup.logText().split("replaced the file with a full copy", -1).length > 2, backup::tail);
            awaitRound(backup, 1);
            assertFalse(backup.logText().contains(DROPPED), backup::tail);
        }
    }

    @Test
    void aServerThatHasOverwrittenEverythingAloneRollsBack() throws Exception {
        Path file = filled("a", SCHEMA, 1);
        Path copy = Files.copy(file, directory.resolve("b.db"));
        try (ServerProcess first = start("a", file, "--commit-policy=async"); ServerProcess second = start("b", copy, "--sync-from=" + first.remote())) {
            first.awaitLog("b has caught up");
            second.stop();
            rewrite(first, 2);
            first.stop();
            second.start();
            Waiting.until(LIMIT, () -> control(second, "understudy/promote", "--force").contains("active"), second::tail);
            try (ServerProcess again = start("a", file, "--sync-from=" + second.remote())) {
                awaitRound(again, 1);
                again.awaitLog("they are saved");
            }
        }
    }

    @Test
    void aBackupWithOtherRowsAndAnotherSchemaDropsThemFirst() throws Exception {
        Path other = filled("b", SCHEMA.replace("1.0.0", "0.9.0"), 7);
        try (ServerProcess active = start("a", filled("a", SCHEMA, 1)); ServerProcess backup = start("b", other, "--sync-from=" + active.remote())) {
            awaitRound(backup, 1);
            assertTrue(backup.logText().contains(DROPPED), backup::tail);
        }
    }

    private ServerProcess start(String name, Path file, String... options) {
        return ServerProcess.plan(ServerKind.underTest(), directory).name(name).database(file).option("--server-name=" + name).options(List.of(options))
                .jvmOptions(HEAP).start();
    }

    private static String uuid(int row) {
        return "00000000-0000-4000-8000-%012d".formatted(row);
    }

    private static String values(int row, int round) {
        return "{\"round\":" + round + ",\"text\":" + FullHeaps.texts(round + "-" + row, TEXT_CHARS) + "}";
    }

    /** A file whose rows are all in one record that is not its first, as after {@code ovsdb-client restore} on Open vSwitch. */
    private Path filled(String name, String schema, int round) throws IOException, NoSuchAlgorithmException {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, name, schema);
        append(file, "{\"Thing\":{\"" + uuid(0) + "\":" + values(0, round) + "}}");
        StringJoiner rows = new StringJoiner(",", "{\"Thing\":{", "}}");
        for (int row = 1; row < ROWS; row++) {
            rows.add("\"" + uuid(row) + "\":" + values(row, round));
        }
        append(file, rows.toString());
        return file;
    }

    private static void append(Path file, String record) throws IOException, NoSuchAlgorithmException {
        byte[] text = (record + "\n").getBytes(StandardCharsets.UTF_8);
        String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
        Files.writeString(file, "OVSDB JSON " + text.length + " " + hash + "\n", StandardOpenOption.APPEND);
        Files.write(file, text, StandardOpenOption.APPEND);
    }

    private static void rewrite(ServerProcess server, int round) {
        try (JsonRpcClient client = server.connect()) {
            for (int row = 0; row < ROWS; ) {
                ArrayNode params = Json.array().add("db");
                for (int end = row + ROWS_AT_ONCE; row < end; row++) {
                    params.add(Json.of("{'op':'update','table':'Thing','where':[['_uuid','==',['uuid','" + uuid(row) + "']]],'row':"
                            + values(row, round) + "}"));
                }
                JsonNode results = client.transact(params);
                assertEquals(ROWS_AT_ONCE, results.findValues("count").size(), results::toString);
            }
        }
    }

    private static String control(ServerProcess server, String command, String... arguments) throws IOException {
        ArrayNode params = Json.array();
        List.of(arguments).forEach(params::add);
        try (JsonRpcClient client = JsonRpcClient.connect(server.control())) {
            return String.valueOf(client.call(command, params).result());
        }
    }

    /** Meanwhile the server may refuse or disconnect a client. */
    private static void awaitRound(ServerProcess server, int round) {
        Waiting.until(LIMIT, () -> {
            assertTrue(server.isAlive(), server::tail);
            return rounds(server, "'round'").equals(List.of(round)) && rounds(server, "'round','_uuid'").size() == ROWS;
        }, server::tail);
    }

    /** Of the rows that are distinct in some columns. */
    private static List<Integer> rounds(ServerProcess server, String columns) {
        try (JsonRpcClient client = server.connect()) {
            JsonRpcClient.Reply reply = client.replyUnlessClosed(
                    client.request("transact", Json.of("['db',{'op':'select','table':'Thing','where':[],'columns':[" + columns + "]}]")));
            return reply == null || reply.result() == null ? List.of() : reply.result().findValues("round").stream().map(JsonNode::asInt).toList();
        } catch (UncheckedIOException disconnected) {
            return List.of();
        }
    }
}
