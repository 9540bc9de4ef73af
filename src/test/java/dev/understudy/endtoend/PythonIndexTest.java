package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code ovs.db.idl} library looks at what a row refers to while it reads an update: that must stand before the row. */
@EmbeddedServers
class PythonIndexTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SCHEMA = """
            {"name":"net","version":"1.0.0","tables":{
             "Bridge":{"isRoot":true,"columns":{"name":{"type":"string"},"port":{"type":{"key":{"type":"uuid","refTable":"Port"}}}}},
             "Port":{"isRoot":true,"columns":{"name":{"type":"string"}}}}}
            """;

    @TempDir
    Path directory;

    @Test
    void anIndexOverAReferenceHolds() throws IOException {
        Path schema = directory.resolve("net.ovsschema");
        Files.writeString(schema, SCHEMA);
        try (ServerProcess server = ServerProcess.plan(ServerKind.underTest(), directory)
                .database(DatabaseFile.create(ServerKind.underTest(), directory, "net", schema)).start();
                JsonRpcClient client = server.connect()) {
            insert(client, 5);
            try (Program.Running reader = ServerKind.python("index.py").with(server.remote(), schema.toString(), "4").in(directory).limit(LIMIT).start()) {
                Waiting.until(LIMIT, () -> reader.outSoFar().startsWith("ready"), () -> reader.outSoFar() + reader.errSoFar());
                for (int number : new int[] {3, 4, 1}) {
                    insert(client, number);
                }
                assertEquals("ready\nb1 b3 b4 b5\n", reader.await(LIMIT).expectSuccess());
            }
        }
    }

    /** The bridge comes first, with a port that is yet to come. */
    private static void insert(JsonRpcClient client, int number) {
        client.transact(("['net',{'op':'insert','table':'Bridge','row':{'name':'b%d','port':['named-uuid','new']}},"
                + "{'op':'insert','table':'Port','row':{'name':'p%d'},'uuid-name':'new'}]").formatted(number, number));
    }
}
