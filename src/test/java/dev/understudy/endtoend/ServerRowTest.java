package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The row of a database in {@code _Server}, with either program. */
@Timeout(120)
@EmbeddedServers
class ServerRowTest {
    private static final String SCHEMA = "{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":{\"T\":{\"columns\":{\"n\":{\"type\":\"integer\"}}}}}";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"OURS,false", "OURS,true", "PEER,false", "PEER,true"})
    void itStaysThroughAConversion(ServerKind kind, boolean isClustered) throws IOException {
        Path schema = Files.writeString(directory.resolve("d.ovsschema"), SCHEMA);
        Path file = directory.resolve("d.db");
        Program.of(ServerKind.PEER.tool(), isClustered ? "create-cluster" : "create", file.toString(), schema.toString())
                .with(isClustered ? List.of("unix:member") : List.of()).output();
        try (ServerProcess server = ServerProcess.plan(kind, directory).database(file).start()) {
            Program.of(ServerKind.PEER.client(), "--timeout=50", "wait", server.remote(), "D", "connected").output();
            Program rows = Program.of(ServerKind.PEER.client(), "dump", server.remote(), "_Server", "Database", "_uuid", "name");
            String before = rows.output();
            Files.writeString(schema, SCHEMA.replace("1.0.0", "2.0.0"));
            Program.of(ServerKind.PEER.client(), "--timeout=50", "convert", server.remote(), schema.toString()).output();
            assertEquals(before, rows.output());
        }
    }
}
