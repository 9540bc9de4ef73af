package dev.understudy.serve.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.timeline.Network;
import dev.understudy.store.record.Sha1;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value that is altered in one server's file, with the checksum of its record put right, is found and named. */
@Tag("long")
@EmbeddedServers
class VerifyTest {
    private static final Pattern RECORD = Pattern.compile("(OVSDB \\w+ \\d+ )(\\w{40})\n(.*\n)");

    @TempDir
    Path directory;

    private Servers start(Servers.Model model) throws IOException {
        Path contents = Network.create(directory);
        Program.of(ServerKind.PEER.tool(), "transact", contents.toString(), Json.of("['Net'," + Network.addSwitch("red") + "]").toString()).output();
        Program.of(ServerKind.OURS.tool(), "compact", contents.toString()).output();
        return new Servers(model, directory, Network.NAME, contents);
    }

    /** In place, and with the same length. */
    static void alter(Path file, String from, String to) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertTrue(text.contains(from), text);
        Files.writeString(file, RECORD.matcher(text.replace(from, to)).replaceAll(record -> Matcher.quoteReplacement(record.group(1)
                + HexFormat.of().formatHex(Sha1.digest().digest(record.group(3).getBytes(StandardCharsets.ISO_8859_1))) + "\n" + record.group(3))),
                StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);
    }

    private static void restartAltered(Servers servers, int number) throws IOException {
        servers.server(number).stop();
        alter(servers.file(number), "\"weight\":0.5", "\"weight\":0.7");
        servers.server(number).start();
    }

    private static String weight(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['Net',{'op':'select','table':'Port','where':[['name','==','red-1']]}]").at("/0/rows/0/weight").asText();
        }
    }

    private static void awaitWeight(ServerProcess server, String expected) {
        Waiting.until(server.remote() + " has the weight " + expected, () -> {
            try {
                return weight(server).equals(expected);
            } catch (UncheckedIOException | AssertionError e) {
                throw new IOException("no answer, as while a server replaces its copy", e);
            }
        });
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private static void assertAnAlteredFileIsFoundAndRewritten(Servers servers) throws IOException {
        servers.transact(0, "{'op':'update','table':'Switch','where':[],'row':{'mtu':1400}}");
        assertHas(servers.understudy(0, "verify").output(), "file has the same contents");
        alter(servers.file(0), "\"weight\":0.5", "\"weight\":0.7");
        alter(servers.file(0), "\"mtu\":1400", "\"mtu\":1500");
        Program.Outcome found = servers.understudy(0, "verify").run();
        assertEquals(4, found.status(), found::toString);
        assertTrue(found.out().matches("(?s).*Port red-1 \\(\\S+\\) column weight, Switch red \\(\\S+\\) column mtu.*"), found::toString);
        assertHas(found.err(), "for advice, run: understudy status");
        servers.awaitStatus(0, "the file differs from the memory in Port red-1");
        servers.control(0, "ovsdb-server/compact");
        servers.awaitOk();
    }

    @Test
    void theFileOfARunningServer() throws IOException {
        try (Servers servers = start(Servers.Model.STANDALONE)) {
            assertAnAlteredFileIsFoundAndRewritten(servers);
        }
    }

    @Test
    void aPairRaisesTheAlarmUnaskedAndLeavesTheChoiceToAPerson() throws IOException {
        try (Servers servers = start(Servers.Model.PAIR)) {
            restartAltered(servers, 1);
            servers.transact(0, Network.addSwitch("blue"));
            servers.awaitStatus(0, "s1 differs in Port red-1");
            servers.awaitStatus(1, "s0 differs in Port red-1");
            assertEquals("0.7", weight(servers.server(1)));
            servers.control(1, "understudy/rejoin", "--replace");
            servers.awaitOk();
            assertHas(servers.control(0, "understudy/verify"), "s1 has the same contents");
            assertEquals("0.5", weight(servers.server(1)));
        }
    }

    @Test
    void aBackupThatAMajorityContradictsIsNotPromoted() throws IOException {
        try (Servers servers = start(Servers.Model.PAIR);
                ServerProcess third = ServerProcess.plan(ServerKind.OURS, directory).name("third")
                        .database(Files.copy(servers.file(0), directory.resolve("third.db")))
                        .options(List.of("--server-name=third", "--sync-from=" + servers.remote(0), "--no-self-repair")).start()) {
            Waiting.until("the third is in sync", () -> Servers.control(third, "understudy/status", "--check").startsWith("ok"));
            third.stop();
            alter(directory.resolve("third.db"), "\"weight\":0.5", "\"weight\":0.7");
            third.start();
            // These comparisons replace two periodic ones. The verdict still needs a third, which only the timer starts.
            Waiting.until("s0 has a majority", () -> servers.control(0, "understudy/verify").contains("s1 has the same contents"));
            Waiting.until("the third finds the row", () -> Servers.control(third, "understudy/verify").contains("differs in Port red-1"));
            Waiting.until(Duration.ofSeconds(90), () -> Servers.control(third, "understudy/status").contains("differ from those of the majority"),
                    () -> Servers.control(third, "understudy/status") + servers.control(0, "understudy/status"));
            assertHas(Servers.control(third, "understudy/promote"), "majority in Port red-1");
            Servers.control(third, "understudy/rejoin", "--replace");
            awaitWeight(third, "0.5");
        }
    }

    @Test
    void aMemberFindsItsAlteredFileAndOneThatAMajorityContradictsTakesAFreshCopy() throws IOException {
        try (Servers servers = start(Servers.Model.CLUSTER)) {
            assertAnAlteredFileIsFoundAndRewritten(servers);
            int wrong = (servers.leader() + 1) % servers.count();
            restartAltered(servers, wrong);
            servers.transact(servers.leader(), Network.addSwitch("blue"));
            // A periodic comparison may come first and start the repair.
            Waiting.until("the member finds the row", () -> servers.control(wrong, "understudy/verify").contains("differs in Port red-1")
                    || servers.server(wrong).logText().contains("differs in Port red-1"));
            servers.awaitStatus(wrong, "has repaired itself");
            servers.awaitOk();
            assertEquals("0.5", weight(servers.server(wrong)));
            servers.transact(wrong, Network.addSwitch("green") + Network.comment("forwarded"));
            for (int server = 0; server < servers.count(); server++) {
                assertHas(servers.control(server, "understudy/show", servers.idOf(server, "forwarded")), "program=java");
                assertHas(servers.control(server, "understudy/verify"), "result: same");
            }
        }
    }

    @Test
    void aRelayThatDiffersFetchesEverythingAgainAndNamesItsClients() throws IOException {
        try (Servers servers = start(Servers.Model.STANDALONE);
                ServerProcess relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay").option("relay:Net:" + servers.remote(0)).start()) {
            Waiting.until("the relay follows", () -> Servers.control(relay, "understudy/verify").endsWith("result: same\n"));
            try (JsonRpcClient client = relay.connect()) {
                client.transact("['Net'," + Network.addSwitch("blue") + Network.comment("relayed") + "]");
            }
            assertHas(servers.control(0, "understudy/show", servers.idOf(0, "relayed")), "addr=127.0.0.1 claimed-user=");
            servers.control(0, "ovsdb-server/compact");
            restartAltered(servers, 0);
            Waiting.until("the relay finds the row", () -> Servers.control(relay, "understudy/verify").contains("Port red-1")
                    || relay.logText().contains("Port red-1"));
            awaitWeight(relay, "0.7");
        }
    }
}
