package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Detached;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code ovsdb-client --detach} of both kinds leaves to a script: the next command at once, and the output of this one when it is there. */
@Timeout(120)
class DetachedClientTest {
    private static final String SCHEMA = Json.of("{'name':'D','version':'1.0.0','tables':{'T':{'columns':{'n':{'type':'integer'}}}}}").toString();

    @TempDir
    private Path directory;

    private ServerProcess server;

    @BeforeEach
    void start() throws IOException {
        server = ServerProcess.plan(ServerKind.PEER, directory).database(DatabaseFile.create(ServerKind.PEER, directory, "D", SCHEMA)).start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** Runs a command of a client that stays, with the pidfile {@code pid}, and its output in {@code out} and {@code err}. */
    private Detached detach(ServerKind kind, String command, String argument) {
        Program.of("sh", "-c", "exec \"$@\" > out 2> err", "sh", kind.client(), "--detach", "--pidfile=" + directory.resolve("pid"), command,
                server.remote(), argument).environment("OVS_RUNDIR", directory.toString()).in(directory).output();
        return Detached.of(directory.resolve("pid"));
    }

    private String read(String file) {
        try {
            return Files.readString(directory.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionWaitsInTheBackground(ServerKind kind) {
        try (JsonRpcClient other = server.connect()) {
            Detached client = detach(kind, "transact",
                    Json.of("['D',{'op':'wait','table':'T','where':[],'columns':['n'],'until':'==','rows':[{'n':5}]}]").toString());
            assertEquals("", read("out"));
            other.transact("['D',{'op':'insert','table':'T','row':{'n':5}}]");
            client.awaitEnd();
            assertEquals("[{}]\n", read("out"));
            assertEquals("", read("err"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLockEndsWithTheServerInSilence(ServerKind kind) {
        Detached client = detach(kind, "lock", "L");
        server.stop();
        client.awaitEnd();
        assertEquals("{\"locked\":true}\n", read("out"));
        assertEquals("", read("err"));
    }
}
