package dev.understudy.endtoend.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Written-down conversations, held with both servers: the corners that random stories reach seldom or never. The first
 * line of a conversation is the schema of its database {@code db}; each other line is a session number, a method and
 * its parameters, with {@code '} for {@code "}. {@code send} before the method does not wait for the reply and
 * {@code reply} does so later; {@code reconnect} ends the session.
 */
@EmbeddedServers
class ConversationTest {
    private static final int SESSIONS = 3;

    @TempDir
    static Path directory;

    /** The server under test, which gets a new database for each conversation. */
    private static ServerProcess other;

    @BeforeAll
    static void start() {
        other = ServerProcess.plan(ServerKind.underTest(), directory).name("second").option("--no-dbs").start();
    }

    @AfterEach
    void removeDatabase() {
        assertEquals("", Servers.control(other, "ovsdb-server/remove-db", "db"));
    }

    @AfterAll
    static void stop() {
        other.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"values", "conditions", "mutations", "operations", "references", "indexes", "waits",
        "monitors", "locks", "protocol", "conversion"})
    void bothAnswerAlike(String name) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/conversations", name + ".txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        String schema = Json.of(lines.getFirst()).toString();
        Path peerFile = DatabaseFile.create(ServerKind.PEER, directory, name + "-first", schema);
        Path otherFile = DatabaseFile.create(ServerKind.underTest(), directory, name + "-second", schema);
        assertEquals("", Servers.control(other, "ovsdb-server/add-db", otherFile.toString()));
        try (ServerProcess peer = ServerProcess.plan(ServerKind.PEER, directory).name(name).database(peerFile).start();
                Twins twins = new Twins(peer, other, "db", SESSIONS, new Renaming())) {
            List<String> wrong = new ArrayList<>();
            for (String line : lines.subList(1, lines.size())) {
                try {
                    say(twins, line);
                } catch (Disagreement e) {
                    wrong.add(line + "\n" + e.getMessage());
                } catch (AssertionError | UncheckedIOException e) {
                    throw new AssertionError(line + "\n" + wrong + peer.tail() + other.tail(), e);
                }
            }
            if (!wrong.isEmpty()) {
                throw new Disagreement(wrong.size() + " disagreements\n" + String.join("\n\n", wrong));
            }
        }
    }

    private static void say(Twins twins, String line) {
        String[] words = line.split(" ", 3);
        int session = Integer.parseInt(words[0]);
        String method = words[1];
        JsonNode params = words.length < 3 || method.equals("send") ? null : Json.of(words[2]);
        switch (method) {
            case "reply" -> twins.lateReply(session);
            case "reconnect" -> twins.reconnect(session);
            case "send" -> {
                String[] request = words[2].split(" ", 2);
                twins.send(session, request[0], Json.of(request[1]));
            }
            case "transact" -> twins.transact(session, params);
            case "monitor", "monitor_cond", "monitor_cond_since", "monitor_cond_change" ->
                    twins.monitor(session, method, params);
            default -> twins.plain(session, method, params);
        }
    }
}
