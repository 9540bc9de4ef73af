package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that read an archive or undo its transactions, without a real server. */
@Timeout(120)
class TimelineCommandsTest {
    @TempDir
    Path directory;

    private Program.Outcome run(String words) {
        return Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString()).with(words.split(" ", -1)).in(directory).run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "verify", "restore --to=now --output=out.db"})
    void aTargetBesideAnArchiveOnlyAddsAWarning(String command) {
        Program.Outcome plain = run(command + " --archive=.");
        Program.Outcome targeted = run(command + " --archive=. -t " + directory.resolve("nb.ctl"));
        assertEquals("understudy: warning: -t has no effect with --archive, which reads the archive without contacting a server\n" + plain.err(),
                targeted.err());
        assertEquals(plain.out(), targeted.out());
        assertEquals(plain.status(), targeted.status());
    }

    @Test
    void aPlanWithoutAFingerprintIsNotOfferedForConfirmation() throws Exception {
        Path control = directory.resolve("nb.ctl");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(control))) {
            CompletableFuture<Program.Outcome> undo = CompletableFuture.supplyAsync(() -> run("undo 12345678 -t " + control));
            try (SocketChannel client = server.accept()) {
                JsonNode request = new ObjectMapper().disable(JsonParser.Feature.AUTO_CLOSE_SOURCE).readTree(Channels.newInputStream(client));
                client.write(StandardCharsets.UTF_8.encode("{\"id\":" + request.get("id") + ",\"result\":\"-- would change 1 row\\n\",\"error\":null}"));
                Program.Outcome outcome = undo.get();
                assertTrue(outcome.status() != 0 && outcome.err().contains("the plan has no fingerprint"), outcome::toString);
            }
        }
    }
}
