package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No JVM takes machine code from an ahead-of-time cache, which a CPU with more instructions may have trained. */
class PortableCacheTest {
    @TempDir
    Path directory;

    /** Asks the JVM, so that it also fails for a kind of cached code that a later Java adds. */
    @Test
    void theJvmCachesNoKindOfCode() {
        List<String> flags = Program.of(ServerKind.OURS.appctl(), "--version")
                .environment("UNDERSTUDY_JVM_OPTIONS", "-XX:+UnlockDiagnosticVMOptions -XX:+PrintFlagsFinal").output().lines()
                .filter(line -> line.matches(" *bool AOT\\w+Caching .*")).toList();
        assertFalse(flags.isEmpty());
        assertTrue(flags.stream().allMatch(flag -> flag.matches(".*= false .*command line.*")), flags::toString);
    }

    @Test
    void norDoesTheHttpProcess() throws IOException {
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory)
                .database(DatabaseFile.create(ServerKind.PEER, directory, "switch", DatabaseFile.SWITCH)).option("--http=0").start()) {
            server.awaitLog("listening on http");
            List<ProcessHandle> children = ProcessHandle.of(server.pid()).orElseThrow().children().toList();
            assertEquals(1, children.size());
            String command = Files.readString(Path.of("/proc/" + children.getFirst().pid() + "/cmdline"));
            assertTrue(command.contains("-XX:-AOTAdapterCaching") && command.contains("-XX:-AOTStubCaching"), command);
        }
    }
}
