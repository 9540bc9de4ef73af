package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.FatalException;
import dev.understudy.net.client.Dialer;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.FileOptions;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a server had to discard is done again on a server of either kind. */
@Timeout(120)
class ReplayCommandTest {
    private static final String SCHEMA = """
            {"name":"list","version":"1.0.0","tables":{"Item":{"isRoot":true,"columns":{"name":{"type":"string"},
             "words":{"type":{"key":"string","min":0,"max":"unlimited"}}}}}}
            """;

    @TempDir
    Path directory;

    private static String run(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            ReplayCommand command = new ReplayCommand(server -> Dialer.connect(Path.of(server)), out);
            assertEquals(0, command.command().action().run(List.of(arguments)));
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private void transact(Path file, String operations) {
        Program.of("ovsdb-tool", "transact", file.toString(), "[\"list\"," + operations.replace('\'', '"') + "]").output();
    }

    /** Adds two transactions to a file and discards them. */
    private Path discarded(Path file) {
        transact(file, "{'op':'insert','table':'Item','row':{'name':'kept','words':['set',['a','b']]}}");
        Position end;
        try (var kept = dev.understudy.store.storage.DatabaseFile.open(file, options())) {
            end = kept.position();
        }
        transact(file, "{'op':'insert','table':'Item','row':{'name':'lost'}},{'op':'comment','comment':'a new one\\u009b'}");
        transact(file, "{'op':'mutate','table':'Item','where':[['name','==','kept']],'mutations':[['words','insert','c'],['words','delete','a']]}");
        try (var cut = dev.understudy.store.storage.DatabaseFile.open(file, options().upTo(end.index()))) {
            return cut.beginCut(end, "", 1).run().file();
        }
    }

    private static FileOptions options() {
        return FileOptions.readWrite(new FileLocks(), HistoryLimits.NONE, () -> 1);
    }

    private static String items(ServerProcess server) throws Exception {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['list',{'op':'select','table':'Item','where':[],'columns':['name','words']}]").toString();
        }
    }

    @Test
    void aServerOfEitherKindGetsBackWhatWasLost() throws Exception {
        for (ServerKind kind : ServerKind.values()) {
            Path home = Files.createDirectory(directory.resolve(kind.name()));
            Path file = DatabaseFile.create(ServerKind.PEER, home, "list", SCHEMA);
            Path aside = discarded(file);
            try (ServerProcess server = ServerProcess.plan(kind, home).database(file).start()) {
                assertEquals("2 transactions replayed\n", run(aside.toString(), server.socket().toString()));
                String items = items(server);
                assertTrue(items.contains("lost") && items.contains("[\"b\",\"c\"]"), items);
                FatalException twice = assertThrows(FatalException.class, () -> run(aside.toString(), server.socket().toString()));
                assertTrue(twice.getMessage().contains("duplicate uuid") && twice.getMessage().endsWith("(after 0 transactions)"), twice.getMessage());
            }
        }
    }

    @Test
    void withoutAServerTheTransactionsArePrintedForAnyClient() throws Exception {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "list", SCHEMA);
        List<String> lines = run(discarded(file).toString()).lines().toList();
        assertTrue(lines.getFirst().contains("a new one\\u009b"), "a control character is escaped: " + lines);
        assertEquals(2, lines.size());
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, directory).database(file).start()) {
            try (JsonRpcClient client = server.connect()) {
                client.transact("['list',{'op':'delete','table':'Item','where':[]}]");
            }
            for (String line : lines) {
                Program.of("ovsdb-client", "transact", server.remote(), line).output();
            }
            assertTrue(items(server).contains("lost"));
        }
    }

    @Test
    void aRowThatIsGoneIsTold() throws Exception {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "list", SCHEMA);
        Path aside = discarded(file);
        transact(file, "{'op':'delete','table':'Item','where':[]}");
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, directory).database(file).start()) {
            assertEquals("2 transactions replayed; 1 operations had no effect because their rows no longer exist\n",
                    run(aside.toString(), server.socket().toString()));
        }
    }

    @Test
    void aDamagedFileReportsHowManyTransactionsWereCommitted() throws Exception {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "list", SCHEMA);
        Path aside = discarded(file);
        String text = Files.readString(aside);
        Files.writeString(aside, text.substring(0, text.lastIndexOf("words")));
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, directory).database(file).start()) {
            FatalException damaged = assertThrows(FatalException.class, () -> run(aside.toString(), server.socket().toString()));
            assertTrue(damaged.getMessage().endsWith("(after 1 transactions)"), damaged.getMessage());
        }
    }

    @Test
    void anyOtherFileIsRefusedByName() throws Exception {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "list", SCHEMA);
        FatalException refused = assertThrows(FatalException.class, () -> run(file.toString()));
        assertTrue(refused.getMessage().contains(file + ": holds no discarded records that can be replayed"), refused.getMessage());
    }
}
