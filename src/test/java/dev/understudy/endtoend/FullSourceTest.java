package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relays, a backup and {@code mirror} follow a source whose data nearly reaches their limit, whatever happens to it. */
@Tag("release")
class FullSourceTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String HEAP = "-Xmx64m";
    /** These take 30 of the 31.2 MiB that the heap allows. */
    private static final int ROWS = 14_400;
    private static final int TEXT_CHARS = 1_900;
    private static final String SCHEMA = """
            {"name":"D","version":"1.0.0","tables":{"T":{"isRoot":true,"indexes":[["k"]],"columns":{
             "k":{"type":"integer"},"mark":{"type":"string"},"spare":{"type":"integer"},
             "text":{"type":{"key":"string","min":0,"max":"unlimited"}}}}}}""".replace("\n", "");
    /** Long enough that setting it in all rows is too much for one transaction of a follower. */
    private static final String LONG_MARK = "m".repeat(150);

    @TempDir
    Path directory;

    private final List<ServerProcess> servers = new ArrayList<>();
    private ServerProcess source;
    private Tap tap;

    @BeforeEach
    void startSource() throws IOException {
        Endpoint.Tcp port = new Endpoint.Tcp(Ports.free());
        source = ServerProcess.plan(ServerKind.PEER, directory).name("source").database(writeSource(1, ROWS, "first")).listen(port).start();
        servers.add(source);
        tap = new Tap(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.port()));
    }

    @AfterEach
    void stop() {
        servers.reversed().forEach(ServerProcess::close);
        tap.close();
    }

    /** Rows of one generation are equal but for the mark, and other generations have nothing in common. Open vSwitch hashes a UUID's first digits. */
    private Path writeSource(int generation, int count, String mark) throws IOException {
        String rows = IntStream.range(0, count).mapToObj(k -> "\"%s\":{\"k\":%d,\"mark\":\"%s\",\"text\":%s}".formatted(
                new UUID((long) k << 32, generation), k,
                k == 0 || k == count - 1 ? mark : "", FullHeaps.texts(generation + "-" + k, TEXT_CHARS))).collect(Collectors.joining(","));
        return Files.writeString(directory.resolve("source.db"), DatabaseFile.record(SCHEMA) + DatabaseFile.record("{\"T\":{" + rows + "}}"));
    }

    private void restoreSource(int generation, int count, String mark) throws IOException {
        source.kill();
        writeSource(generation, count, mark);
        source.start();
    }

    private ServerProcess start(ServerProcess.Plan plan) {
        servers.add(plan.jvmOptions(HEAP).start());
        return servers.getLast();
    }

    private ServerProcess relay(String name, String remote) {
        ServerProcess relay = start(ServerProcess.plan(ServerKind.OURS, directory).name(name).option("relay:D:" + remote));
        Servers.control(relay, "ovsdb-server/set-relay-source-probe-interval", "0");
        return relay;
    }

    private ServerProcess.Plan empty(String name) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).database(DatabaseFile.create(ServerKind.PEER, directory, name, SCHEMA));
    }

    /** The mark of the first and the last row, or null if the database is not served. A partial copy fails the test. */
    private static String mark(ServerProcess server) {
        assertTrue(server.isAlive(), server::tail);
        String select = "{'op':'select','table':'T','where':[['k','==',%d]],'columns':['mark']}";
        try (JsonRpcClient client = server.connect()) {
            JsonRpcClient.Reply reply = client.replyUnlessClosed(
                    client.request("transact", Json.of("['D'," + select.formatted(0) + "," + select.formatted(ROWS - 1) + "]")));
            if (reply == null || reply.error() != null) {
                return null;
            }
            assertEquals(reply.result().get(0), reply.result().get(1));
            return reply.result().at("/0/rows/0/mark").asText();
        } catch (UncheckedIOException disconnected) {
            return null;
        }
    }

    private static void await(String mark, ServerProcess... copies) {
        for (ServerProcess copy : copies) {
            Waiting.until(LIMIT, () -> mark.equals(mark(copy)), copy::tail);
        }
    }

    private static void awaitTooLarge(ServerProcess copy) {
        Waiting.until(LIMIT, () -> Servers.control(copy, "understudy/health").contains("they need more than the"), copy::tail);
        Waiting.until(LIMIT, () -> Servers.control(copy, "understudy/status").contains("a larger heap"), copy::tail);
    }

    private void markAll(String mark) {
        try (JsonRpcClient client = source.connect()) {
            client.transact("['D',{'op':'update','table':'T','where':[],'row':{'mark':'" + mark + "'}}]");
        }
    }

    /** The second relay has our server as its source. */
    @Test
    void aChainOfRelays() throws IOException {
        ServerProcess first = relay("first", tap.remote());
        ServerProcess second = relay("second", first.remote());
        await("first", first, second);
        try (JsonRpcClient client = second.connect()) {
            client.call("monitor_cond", Json.of("['D','m',{'T':[{'columns':['mark']}]}]")).expectResult();
            restoreSource(1, ROWS, "similar");
            JsonNode update = client.notification(LIMIT);
            assertEquals(List.of("similar", "similar"), update.findValuesAsText("mark"));
        }

        markAll(LONG_MARK);
        await(LONG_MARK, first, second);

        tap.breakAfter(ROWS * TEXT_CHARS * 3L / 4);
        restoreSource(2, ROWS, "different");
        Waiting.until(LIMIT, () -> tap.breaks() > 0 && mark(first) == null, first::tail);
        await(LONG_MARK, second);
        tap.breakAfter(Long.MAX_VALUE);
        await("different", first, second);

        try (JsonRpcClient client = source.connect()) {
            client.call("set_db_change_aware", Json.of("[true]"));
            client.call("convert", Json.array(Json.text("D"), Json.parse(SCHEMA.replace("spare", "other")))).expectResult();
        }
        markAll("converted");
        await("converted", first, second);
    }

    @Test
    void aRelayThatItsSourceOutgrows() throws IOException {
        ServerProcess relay = relay("relay", source.remote());
        await("first", relay);
        FullHeaps.awaitNearlyFull(relay);
        try (JsonRpcClient client = source.connect()) {
            for (int k = ROWS; k < 2 * ROWS; k += 100) {
                client.transact(IntStream.range(k, k + 100).mapToObj(n -> ",{'op':'insert','table':'T','row':{'k':%d,'text':%s}}"
                        .formatted(n, FullHeaps.texts("more-" + n, TEXT_CHARS))).collect(Collectors.joining("", "['D'", "]")));
            }
            awaitTooLarge(relay);
        }
        restoreSource(1, ROWS, "smaller");
        await("smaller", relay);
    }

    @Test
    void aBackupOfOpenVswitch() throws IOException {
        ServerProcess backup = start(empty("backup").option("--sync-from=" + tap.remote()));
        await("first", backup);
        restoreSource(1, ROWS, "similar");
        await("similar", backup);
        markAll(LONG_MARK);
        await(LONG_MARK, backup);
        restoreSource(2, ROWS, "different");
        await("different", backup);

        restoreSource(3, 2 * ROWS, "too large");
        awaitTooLarge(backup);
        Servers.control(backup, "ovsdb-server/disconnect-active-ovsdb-server");
        await("different", backup);
        backup.kill();
        source.kill();
        backup.start();
        await("different", backup);
    }

    @Test
    void aMirror() {
        ServerProcess target = start(empty("target"));
        Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString(), "mirror", source.remote(), target.remote(), "D")
                .environment("UNDERSTUDY_JVM_OPTIONS", HEAP).input(Path.of("/dev/null")).limit(LIMIT).output();
        assertEquals("first", mark(target));
    }
}
