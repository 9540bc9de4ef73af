package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server whose file lies on a file system of its own that fills up. Needs root, as all of the tests with real parts may. */
@Tag("long")
class FullDiskTest {
    private static final int DISK_BYTES = 2 << 20;
    private static final String TEXT = "x".repeat(20_000);
    private static final int SMALL_ROWS = 500;
    private static final int CLUSTER_DISK_BYTES = 32 << 20;
    private static final int CLUSTER_ROWS = 80;
    private static final String IN_SYNC = "\"in_sync\":true,\"connected\":true,\"streaming\":true";

    @TempDir
    private Path directory;

    private Path disk;
    private final Set<Integer> acknowledged = new TreeSet<>();
    private final Set<Integer> refused = new TreeSet<>();

    @BeforeEach
    void mount() throws IOException {
        disk = Files.createDirectory(directory.resolve("disk"));
        Program.of("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString()).output();
    }

    @AfterEach
    void unmount() {
        Program.of("umount", "-l", disk.toString()).output();
    }

    private boolean insert(JsonRpcClient client, int k, String text, String more) {
        JsonNode answer = client.transact("['T',{'op':'insert','table':'a','row':{'k':" + k + ",'n':'" + text + "'}}" + more + "]");
        JsonNode last = answer.get(answer.size() - 1);
        (last.has("error") ? refused : acknowledged).add(k);
        if (last.has("error")) {
            assertEquals("I/O error", last.get("error").asText());
            assertEquals("No space left on device", last.get("io-error").asText());
            assertTrue(last.get("details").asText().contains("T.db"), last.toString());
            assertTrue(answer.get(0).has("uuid"), answer.toString());
        }
        return !last.has("error");
    }

    private static Set<Integer> keys(JsonNode rows) {
        Set<Integer> keys = new TreeSet<>();
        rows.forEach(row -> keys.add(row.get("k").asInt()));
        return keys;
    }

    private static Set<Integer> select(JsonRpcClient client) {
        return keys(client.transact("['T',{'op':'select','table':'a','where':[],'columns':['k']}]").at("/0/rows"));
    }

    @Test
    void writesAreRefusedUntilThereIsSpaceAndNothingIsLost() throws IOException {
        Path file = DatabaseFile.create(ServerKind.PEER, disk, "T", TestServer.SCHEMA);
        Path ballast = Files.write(disk.resolve("ballast"), new byte[DISK_BYTES / 2]);
        Set<Integer> told = new TreeSet<>();
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).start();
                JsonRpcClient writer = server.connect(); JsonRpcClient watcher = server.connect(); JsonRpcClient crowd = server.connect()) {
            watcher.call("monitor", Json.of("['T','m',{'a':{'columns':['k']}}]")).expectResult();
            int next = 0;
            while (insert(writer, next, TEXT, next % 5 == 0 ? ",{'op':'commit','durable':true}" : "")) {
                next++;
            }
            assertTrue(acknowledged.size() > 10 && acknowledged.size() < 100, acknowledged.toString());
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "understudy/status");
            assertTrue(status.output().matches("(?s)database T: failed,.*No space left on device.*df -h .*"), status::output);
            assertEquals(acknowledged, select(writer));
            // Small ones may still fit where the large one did not; each is answered with what became of it.
            List<JsonNode> ids = new ArrayList<>();
            for (int k = 1000; k < 1000 + SMALL_ROWS; k++) {
                ids.add(crowd.request("transact", Json.of("['T',{'op':'insert','table':'a','row':{'k':" + k + ",'n':'" + "y".repeat(k % 7 * 100) + "'}}]")));
            }
            for (int i = 0; i < SMALL_ROWS; i++) {
                JsonNode answer = crowd.reply(ids.get(i)).expectResult();
                (answer.get(answer.size() - 1).has("error") ? refused : acknowledged).add(1000 + i);
            }
            assertTrue(refused.size() > 10, refused.toString());
            assertEquals(acknowledged, select(writer));
            JsonNode contents = watcher.call("monitor", Json.of("['T','again',{'a':{'columns':['k']}}]")).expectResult();
            assertEquals(acknowledged, keys(Json.NODES.arrayNode().addAll(contents.get("a").findValues("new"))));
            watcher.call("monitor_cancel", Json.of("['again']")).expectResult();
            server.awaitLog("No space left on device");

            Files.delete(ballast);
            Waiting.until(TestServer.PATIENCE, () -> status.output().startsWith("database T: ok,"), status::output);
            for (int k : List.copyOf(refused)) {
                if (k < 1000) {
                    assertTrue(insert(writer, k, TEXT, ""), "no space after space was freed");
                    refused.remove(k);
                }
            }
            assertTrue(insert(writer, 5000, "z", ",{'op':'commit','durable':true}"));
            assertEquals(acknowledged, select(crowd));
            watcher.call("echo", Json.of("[]")).expectResult();
            while (!told.contains(5000)) {
                JsonNode update = watcher.notification(TestServer.PATIENCE);
                told.addAll(keys(Json.NODES.arrayNode().addAll(update.at("/params/1/a").findValues("new"))));
            }
            assertEquals(acknowledged, told, "what the monitor was told");
            server.kill();
        }
        JsonNode read = Json.parse(Program.of(ServerKind.PEER.tool(), "query", file.toString(),
                "[\"T\",{\"op\":\"select\",\"table\":\"a\",\"where\":[],\"columns\":[\"k\"]}]").output());
        assertEquals(acknowledged, keys(read.at("/0/rows")), "what the peer's tool reads");
        try (ServerProcess again = ServerProcess.plan(ServerKind.OURS, directory).database(file).start(); JsonRpcClient client = again.connect()) {
            assertEquals(acknowledged, select(client));
            assertTrue(insert(client, 6000, "after", ""));
        }
    }

    @Test
    void aBackupCatchesUpWithoutARestartOnceThereIsSpace() throws IOException {
        Path ballast = Files.write(disk.resolve("ballast"), new byte[DISK_BYTES - 5 * TEXT.length()]);
        try (ServerProcess active = ServerProcess.plan(ServerKind.OURS, directory).name("a").options(List.of("--server-name=a"))
                        .database(DatabaseFile.create(ServerKind.OURS, directory, "T", TestServer.SCHEMA)).start();
                ServerProcess backup = ServerProcess.plan(ServerKind.OURS, directory).name("b")
                        .options(List.of("--server-name=b", "--sync-from=" + active.remote()))
                        .database(DatabaseFile.create(ServerKind.OURS, disk, "T", TestServer.SCHEMA)).start();
                JsonRpcClient writer = active.connect()) {
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", active.control().toString(), "understudy/status", "--json");
            Waiting.until(TestServer.PATIENCE, () -> status.output().contains(IN_SYNC), status::output);
            for (int k = 0; k < 10; k++) {
                assertTrue(insert(writer, k, TEXT, ""));
            }
            Waiting.until(TestServer.PATIENCE, () -> backup.logText().contains("No space left on device"), backup::tail);
            Files.delete(ballast);
            try (JsonRpcClient reader = backup.connect()) {
                Waiting.until(TestServer.PATIENCE, () -> select(reader).equals(acknowledged), backup::tail);
            }
            Waiting.until(TestServer.PATIENCE, () -> status.output().contains(IN_SYNC), status::output);
        }
    }

    @Test
    void aBackupTakesTheCopyThatDidNotFitOnceThereIsSpace() throws IOException {
        Path source = DatabaseFile.create(ServerKind.PEER, directory, "T", TestServer.SCHEMA);
        try (ServerProcess earlier = ServerProcess.plan(ServerKind.PEER, directory).database(source).start(); JsonRpcClient writer = earlier.connect()) {
            for (int k = 0; k < 10; k++) {
                assertTrue(insert(writer, k, TEXT, ""));
            }
        }
        // Without the records, only a full copy can bring the rows.
        Program.of(ServerKind.PEER.tool(), "compact", source.toString()).output();
        Path ballast = Files.write(disk.resolve("ballast"), new byte[DISK_BYTES - 5 * TEXT.length()]);
        try (ServerProcess active = ServerProcess.plan(ServerKind.OURS, directory).name("a").options(List.of("--server-name=a")).database(source).start();
                ServerProcess backup = ServerProcess.plan(ServerKind.OURS, directory).name("b")
                        .options(List.of("--server-name=b", "--sync-from=" + active.remote()))
                        .database(DatabaseFile.create(ServerKind.OURS, disk, "T", TestServer.SCHEMA)).start()) {
            Program own = Program.of(ServerKind.PEER.appctl(), "-t", backup.control().toString(), "understudy/status");
            Waiting.until(TestServer.PATIENCE, () -> own.output().matches("(?s).*cannot write the snapshot .No space left on device.*df -h .*"), own::output);
            Files.delete(ballast);
            try (JsonRpcClient reader = backup.connect()) {
                Waiting.until(TestServer.PATIENCE, () -> select(reader).equals(acknowledged), backup::tail);
            }
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", active.control().toString(), "understudy/status", "--json");
            Waiting.until(TestServer.PATIENCE, () -> status.output().contains(IN_SYNC), status::output);
        }
    }

    @Test
    void aMemberOfAClusterGoesOnOnceThereIsSpaceAndDecidesEachTransactionOnce() throws IOException {
        Program.of("mount", "-o", "remount,size=" + CLUSTER_DISK_BYTES, disk.toString()).output();
        Path contents = DatabaseFile.create(ServerKind.PEER, directory, "T", TestServer.SCHEMA);
        Path file = disk.resolve("member.db");
        Program.of(ServerKind.OURS.tool(), "create-cluster", file.toString(), contents.toString(), "unix:" + directory.resolve("member.raft")).output();
        Path ballast = Files.write(disk.resolve("ballast"), new byte[CLUSTER_DISK_BYTES - (5 << 20)]);
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).start(); JsonRpcClient writer = server.connect()) {
            List<JsonNode> ids = new ArrayList<>();
            for (int k = 0; k < CLUSTER_ROWS; k++) {
                ids.add(writer.request("transact", Json.of("['T',{'op':'insert','table':'a','row':{'k':" + k + ",'n':'" + TEXT.repeat(5) + "'}}]")));
            }
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "cluster/status", "T");
            Waiting.until(TestServer.PATIENCE, () -> status.output().contains("\nStatus: failed\n"), server::tail);
            Files.delete(ballast);
            for (JsonNode id : ids) {
                assertTrue(writer.reply(id).expectResult().get(0).has("uuid"));
            }
            assertEquals(CLUSTER_ROWS, select(writer).size());
        }
    }

    /** A server of a pair whose roles somebody else gives; a file that both share is the register. */
    private ServerProcess member(String name, Path file, Map<String, Integer> groupPorts, Path register) throws IOException {
        Path place = Files.createDirectories(directory.resolve(name));
        Path secret = Files.writeString(place.resolve("secret"), "0123456789abcdef0123456789abcdef");
        String group = groupPorts.entrySet().stream().map(member -> member.getKey() + "=127.0.0.1:" + member.getValue()).collect(Collectors.joining(","));
        return ServerProcess.plan(ServerKind.OURS, place).database(file).listen(new Endpoint.Tcp(Ports.free())).options(List.of("--failover=external",
                "--server-name=" + name, "--group=" + group, "--group-secret=" + secret, "--register-program=" + register, "--sync-from=group")).start();
    }

    private static Program.Outcome control(ServerProcess server, String command) {
        return Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), command).run();
    }

    private static void promote(ServerProcess server) {
        Waiting.until(TestServer.PATIENCE, () -> control(server, "ovsdb-server/disconnect-active-ovsdb-server").status() == 0, server::tail);
    }

    @Test
    void aBackupWithSpaceComesBeforeAnActiveServerWithout() throws IOException {
        Path register = Files.writeString(directory.resolve("register"), """
                #!/bin/sh
                exec 9>> "$0.lock"
                flock 9
                while read -r what database value; do
                    present=0
                    [ ! -e "$0.value" ] || read -r present < "$0.value"
                    if [ "$what" = propose ] && [ "${value%% *}" = $((${present%% *} + 1)) ]; then
                        echo "$value" > "$0.value"
                        present=$value
                    fi
                    echo "$database $present"
                done
                """);
        Files.setPosixFilePermissions(register, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<String, Integer> ports = new TreeMap<>(Map.of("a", Ports.free(), "b", Ports.free()));
        try (ServerProcess a = member("a", DatabaseFile.create(ServerKind.OURS, disk, "T", TestServer.SCHEMA), ports, register);
                ServerProcess b = member("b", DatabaseFile.create(ServerKind.OURS, directory, "T", TestServer.SCHEMA), ports, register)) {
            promote(a);
            Waiting.until(TestServer.PATIENCE, () -> control(a, "understudy/ranking").out().equals("active a a b\n"), a::tail);
            try (JsonRpcClient writer = a.connect()) {
                for (int next = 0; insert(writer, next, TEXT, ""); next++) {
                    assertTrue(next < DISK_BYTES / TEXT.length(), "the disk is never full");
                }
            }
            // On a busy machine the backup may have fallen out of sync meanwhile.
            Waiting.until(TestServer.PATIENCE, () -> control(a, "understudy/ranking").out().equals("active a b a\n"), a::tail);
            a.kill();
            promote(b);
            try (JsonRpcClient client = b.connect()) {
                assertEquals(acknowledged, select(client));
                assertTrue(insert(client, 5000, TEXT, ""));
            }
        }
    }
}
