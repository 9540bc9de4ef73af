package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EmbeddedServers
class MirrorCommandTest {
    private static final String SCHEMA = """
            {"name":"list","version":"1.0.0","tables":{"Item":{"isRoot":true,"columns":{"name":{"type":"string"}}}}}
            """;

    @TempDir
    Path directory;

    private ServerProcess serve(String name) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        return ServerProcess.plan(ServerKind.PEER, home).database(DatabaseFile.create(ServerKind.PEER, home, "list", SCHEMA)).start();
    }

    @Test
    void onlyAnEmptyDatabaseTakesTheCopy() throws IOException {
        try (ServerProcess from = serve("from"); ServerProcess to = serve("to")) {
            Program.of("ovsdb-client", "transact", from.remote(), "[\"list\",{\"op\":\"insert\",\"table\":\"Item\",\"row\":{\"name\":\"one\"}}]").output();
            Program mirror = Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString())
                    .with("mirror", from.remote(), to.remote(), "list").input(Path.of("/dev/null"));
            mirror.output();
            assertEquals(Program.of("ovsdb-client", "dump", from.remote()).output(), Program.of("ovsdb-client", "dump", to.remote()).output());

            Program.Outcome again = mirror.run();
            assertEquals(1, again.status());
            assertTrue(again.err().contains("the database has rows that were not expected"), again::toString);
        }
    }

    @Test
    void aConversionOfTheSourceEndsIt() throws Exception {
        try (ServerProcess from = serve("from"); ServerProcess to = serve("to")) {
            Path errors = directory.resolve("errors");
            Process mirror = new ProcessBuilder(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString(), "mirror",
                    from.remote() + "," + from.remote(), to.remote(), "list").redirectError(errors.toFile()).start();
            try {
                assertTrue(mirror.inputReader().readLine().startsWith("copied the database"));
                Path wider = Files.writeString(directory.resolve("wider"), SCHEMA.replace("\"columns\":{", "\"columns\":{\"more\":{\"type\":\"string\"},"));
                Program.of("ovsdb-client", "convert", from.remote(), wider.toString()).output();
                Program.of("ovsdb-client", "transact", from.remote(), "[\"list\",{\"op\":\"insert\",\"table\":\"Item\",\"row\":{\"more\":\"x\"}}]").output();
                mirror.getOutputStream().close();
                assertTrue(mirror.waitFor(90, TimeUnit.SECONDS));
                assertEquals(1, mirror.exitValue());
                assertTrue(Files.readString(errors).contains("the schema of the source has changed"), Files.readString(errors));
            } finally {
                mirror.destroyForcibly();
            }
        }
    }
}
