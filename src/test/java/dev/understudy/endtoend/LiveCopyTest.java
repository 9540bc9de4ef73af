package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A plain copy of a running server's file is a backup (docs/operate.md). The test reads the file as cp(1) does, but pauses so that writes and a compaction
 * fall between its reads.
 */
@Tag("long")
@EmbeddedServers
class LiveCopyTest {
    private static final int WRITES_PER_STEP = 20;
    private static final String SCHEMA = """
            {"name":"ledger","version":"1.0.0","tables":{"Entry":{"columns":{"serial":{"type":"integer"}}}}}
            """;
    private static final String SELECT = "['ledger',{'op':'select','table':'Entry','where':[]}]";

    /** Opens the copies, one at a time. */
    private static ServerProcess restorer;

    @TempDir
    Path directory;

    private int acknowledged;

    @BeforeAll
    static void start(@TempDir Path home) {
        restorer = ServerProcess.plan(ServerKind.OURS, home).option("--no-dbs").start();
    }

    @AfterAll
    static void stop() {
        restorer.close();
    }

    @Test
    void standaloneServer() throws IOException {
        Path file = create("a");
        try (ServerProcess server = plan("a", file).start()) {
            checkCopies(server, server, file, false);
        }
    }

    @Test
    void bothServersOfAPair() throws IOException {
        Path activeFile = create("a");
        Path backupFile = create("b");
        try (ServerProcess active = plan("a", activeFile).option("--server-name=a").start();
                ServerProcess backup = plan("b", backupFile).option("--server-name=b").option("--sync-from=" + active.remote()).start()) {
            checkCopies(active, backup, backupFile, false);
            checkCopies(active, active, activeFile, false);
        }
    }

    @Test
    void clusterMember() throws IOException {
        Path file = directory.resolve("a.db");
        tool("create-cluster", file.toString(), schema(), "unix:" + directory.resolve("raft"));
        try (ServerProcess server = plan("a", file).start()) {
            Program.of(ServerKind.PEER.client(), "wait", server.remote(), "ledger", "connected").output();
            checkCopies(server, server, file, true);
        }
    }

    private void checkCopies(ServerProcess writer, ServerProcess owner, Path file, boolean isClustered) throws IOException {
        write(writer, owner);
        byte[] before = Files.readAllBytes(file);
        Object inode = Files.getAttribute(file, "unix:ino");
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (InputStream reader = Files.newInputStream(file); JsonRpcClient control = JsonRpcClient.connect(owner.control())) {
            copy.write(reader.readNBytes(1));
            write(writer, owner);
            control.call("ovsdb-server/compact", Json.array()).expectResult();
            assertNotEquals(inode, Files.getAttribute(file, "unix:ino"), "the compaction must replace the file");
            write(writer, owner);
            reader.transferTo(copy);
        }
        byte[] replaced = copy.toByteArray();
        int beforeCompaction = acknowledged - WRITES_PER_STEP;
        assertArrayEquals(before, Arrays.copyOf(replaced, before.length), "written bytes must not change");
        assertEquals('\n', replaced[replaced.length - 1], "reserved space must not be part of the file");
        assertRestores(beforeCompaction, replaced, isClustered);

        byte[] compacted = Files.readAllBytes(file);
        assertRestores(acknowledged, compacted, isClustered);
        // A reader that overtakes a write ends in the body of a record, or in its header.
        String text = new String(compacted, StandardCharsets.ISO_8859_1);
        int inBody = text.lastIndexOf("serial");
        int inHeader = text.lastIndexOf("OVSDB ", inBody) + "OVSDB ".length();
        assertRestores(acknowledged - 1, Arrays.copyOf(compacted, inBody), isClustered);
        Path backup = assertRestores(acknowledged - 1, Arrays.copyOf(compacted, inHeader), isClustered);

        Program.of(ServerKind.OURS.client(), "restore", writer.remote()).input(backup).output();
        acknowledged--;
        try (JsonRpcClient client = writer.connect()) {
            assertRows(acknowledged, client.transact(SELECT));
        }
    }

    /** Returns when the owner of the file shows the new rows. */
    private void write(ServerProcess writer, ServerProcess owner) {
        try (JsonRpcClient client = writer.connect()) {
            for (int i = 0; i < WRITES_PER_STEP; i++) {
                JsonNode results = client.transact("['ledger',{'op':'insert','table':'Entry','row':{'serial':%d}}]".formatted(acknowledged + 1));
                assertTrue(results.size() == 1 && results.get(0).has("uuid"), results::toString);
                acknowledged++;
            }
        }
        Program query = Program.of(ServerKind.PEER.client(), "query", owner.remote(), Json.of(SELECT).toString());
        Waiting.until("the server shows all rows", () -> query.run().out().matches("(?s).*\"serial\":" + acknowledged + "\\b.*"));
    }

    /** Our server and Open vSwitch's find exactly the first transactions in the copy. Returns a backup taken from ours. */
    private Path assertRestores(int transactions, byte[] contents, boolean isClustered) throws IOException {
        Path elsewhere = Files.createTempDirectory(directory, "");
        Path copy = Files.write(elsewhere.resolve("copy.db"), contents);
        Path standalone = isClustered ? elsewhere.resolve("standalone.db") : copy;
        if (isClustered) {
            tool("cluster-to-standalone", standalone.toString(), copy.toString());
        }
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, elsewhere).name("peer").database(standalone).start();
                JsonRpcClient client = server.connect()) {
            assertRows(transactions, client.transact(SELECT));
        }
        assertEquals("", Servers.control(restorer, "ovsdb-server/add-db", standalone.toString()));
        try (JsonRpcClient client = restorer.connect()) {
            assertRows(transactions, client.transact(SELECT));
            return Files.writeString(elsewhere.resolve("backup.db"), Program.of(ServerKind.PEER.client(), "backup", restorer.remote()).output());
        } finally {
            Servers.control(restorer, "ovsdb-server/remove-db", "ledger");
        }
    }

    private static void assertRows(int transactions, JsonNode results) {
        assertEquals(IntStream.rangeClosed(1, transactions).boxed().toList(), results.findValues("serial").stream().map(JsonNode::asInt).sorted().toList());
    }

    private ServerProcess.Plan plan(String name, Path file) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).database(file);
    }

    private Path create(String name) {
        return DatabaseFile.create(ServerKind.OURS, directory, name, SCHEMA);
    }

    private String schema() throws IOException {
        return Files.writeString(directory.resolve("ledger.ovsschema"), SCHEMA).toString();
    }

    private static void tool(String... arguments) {
        Program.of(ServerKind.OURS.tool()).with(arguments).output();
    }
}
