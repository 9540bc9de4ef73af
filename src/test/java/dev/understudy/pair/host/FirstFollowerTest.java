package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that stood alone, when the first other one wants to follow it. */
class FirstFollowerTest {
    @TempDir
    Path directory;

    @Test
    void writersGoOnAsSoonAsTheServerCanRememberThatItHasFollowers() throws IOException {
        TestServer server = TestServer.start(directory, 1);
        Path file = server.serve("T", TestServer.SCHEMA);
        // What is in the way of the file with the facts, as a full disk would be.
        Path obstacle = Files.createDirectories(directory.resolve(file.getFileName() + ".understudy.tmp").resolve("obstacle"));
        server.takePart("T");
        try (CopyOnStage stage = new CopyOnStage(server, file, false)) {
            JsonNode request = stage.insert(1);
            Waiting.until(TestServer.PATIENCE, () -> server.log().contains(".understudy: write failed"), server::log);
            Files.delete(obstacle);
            assertTrue(stage.client.reply(request).expectResult().get(0).has("uuid"));
        }
    }
}
