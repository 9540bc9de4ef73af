package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client puts a command, a log line and a terminal escape into the name in its hello, and into a row that the server reports on. */
class ClientTextTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'remote':{'type':'string'}}}}}";
    private static final String LINE = "2020-01-01T00:00:00.000Z|00001|forged|INFO|forged";
    private static final String TEXT = "x: echo forged #'\n" + LINE + "\n\033[7m\u009b";
    private static final Pattern CODE = Pattern.compile("<code>(.*?)</code>", Pattern.DOTALL);

    @TempDir
    Path directory;

    private final int port = Ports.free();

    private static JsonNode hello() {
        return Json.of("[{'protocol':3,'server':'NAME','instance':'i','databases':{'D':{'position':['%s',5,'%s'],'schema':'0','role':'replica'}}}]"
                .formatted(UUID.randomUUID(), UUID.randomUUID()));
    }

    private static JsonNode withText(JsonNode json) {
        return Json.parse(json.toString().replace("\"NAME\"", Json.text(TEXT).toString()));
    }

    private String status() {
        String understudy = Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString();
        return Program.of(understudy, "status", "-t", directory.resolve("ctl").toString()).output();
    }

    private String page() throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + port + "/").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void itReachesTheLogTheTerminalAndThePageOnlyAsText() throws IOException {
        Path file = DatabaseFile.create(ServerKind.OURS, directory, "a", Json.of(SCHEMA).toString());
        Path socket = directory.resolve("sock");
        try (Program.Running server = Program.of(ServerKind.OURS.server(), file.toString(), "--remote=punix:" + socket, "--remote=db:D,T,remote",
                "--unixctl=" + directory.resolve("ctl"), "--http=127.0.0.1:" + port).environment("OVS_RUNDIR", directory.toString()).start()) {
            Waiting.until(LIMIT, () -> Files.exists(directory.resolve("ctl")) && server.errSoFar().contains("listening on http"), server::errSoFar);
            try (JsonRpcClient stranger = JsonRpcClient.connect(socket); JsonRpcClient writer = JsonRpcClient.connect(socket)) {
                stranger.replyUnlessClosed(stranger.request("understudy.hello", withText(hello())));
                writer.transact(withText(Json.of("['D',{'op':'insert','table':'T','row':{'remote':'NAME'}}]")));
                Waiting.until(LIMIT, () -> status().contains("REMOTE_UNAVAILABLE") && server.errSoFar().contains(LINE), this::status);
                for (String shown : List.of(server.errSoFar(), status())) {
                    assertTrue(shown.contains(LINE + "\\n\\u001b[7m"), shown);
                    assertFalse(shown.contains("\n" + LINE) || shown.contains("\033"), shown);
                }
                String json = Program.of(ServerKind.OURS.appctl(), "-t", directory.resolve("ctl").toString(), "--format=json", "understudy/status").output();
                assertTrue(json.contains("\\u009b") && !json.contains("\u009b"), json);
                String page = page();
                assertTrue(page.contains("\\u001b[7m") && !page.contains("\033"), page);
                List<String> commands = CODE.matcher(page).results().map(code -> code.group(1).replace("&#39;", "'")).toList();
                assertEquals(1, commands.size(), page);
                assertTrue(status().contains(": " + commands.getFirst() + "\n"), this::status);
                assertEquals("[appctl][-t][INSTANCE][ovsdb-server/remove-remote][" + TEXT + "]",
                        Program.of("bash", "-c", "understudy() { printf '[%s]' \"$@\"; }; " + commands.getFirst()).output());
            }
        }
    }

    @Test
    void aServerCannotBeGivenANameThatOthersRefuse() {
        Program.Outcome outcome = Program.of(ServerKind.OURS.server(), "--server-name=a=\033").environment("OVS_RUNDIR", directory.toString()).run();
        assertEquals("ovsdb-server: --server-name=a=\\u001b: use at most 64 letters, digits, dots, hyphens and underscores\n", outcome.err());
    }
}
