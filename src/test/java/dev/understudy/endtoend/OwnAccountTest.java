package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What servers say of themselves when all is not well: the same, and what is so, whoever asks. */
@Tag("long")
class OwnAccountTest {
    @TempDir
    Path directory;

    @Test
    void whoeverIsLeftOfAPairSaysSo() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS, "--http=0");
            Member active = pair.active();
            Member backup = pair.backup();
            awaitHealth(active, "ok");
            awaitHealth(backup, "ok");
            awaitPage(active, "/", ">healthy<");

            backup.stop();
            awaitHealth(active, "degraded");
            awaitPage(active, "/", "0 of 1 backups in sync");
            String page = get(active, "/");
            assertFalse(page.contains(">healthy<"), page);
            assertFalse(page.contains("…"), () -> "the page truncates a finding: " + page);
            awaitPage(active, "/metrics", "\nunderstudy_backups_in_sync{database=\"Ledger\"} 0");
            assertEquals("200 200", status(active, "/health") + " " + status(active, "/readyz"));

            backup.start();
            awaitHealth(active, "ok");
            awaitHealth(backup, "ok");
            active.kill();
            awaitHealth(backup, "degraded");
            awaitStatus(backup, "database Ledger: degraded, .*, since 20.*only it has: understudy promote --force Ledger\n.*");
            awaitPage(backup, "/", "understudy promote --force Ledger");
            pair.takeOver();
            awaitHealth(pair.active(), "degraded");
        }
    }

    @Test
    void aPartnerThatCannotBeFoundIsMissed() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            Member alone = stage.member(Product.OURS, "a");
            alone.start(List.of("--http=0", "--active", "--sync-from=tcp:nowhere.invalid:6641"));
            awaitHealth(alone, "degraded");
            awaitStatus(alone, ".*tcp:nowhere\\.invalid:6641 is not replicating.*");
            awaitPage(alone, "/metrics", "\nunderstudy_backups_in_sync{database=\"Ledger\"} 0");
        }
    }

    @Test
    void aPortForHttpThatSomebodyElseHasIsNamedUntilItIsFree() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            Member server = stage.member(Product.OURS, "a");
            try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                String option = "--http=127.0.0.1:" + taken.getLocalPort();
                server.start(List.of(option));
                Waiting.until(PairStage.LIMIT, () -> findings(server).contains("clients cannot connect to " + option), () -> findings(server));
            }
            Waiting.until(PairStage.LIMIT, () -> !findings(server).contains("clients cannot connect"), () -> findings(server));
        }
    }

    @Test
    void whatKeepsClientsAwayOrWritesFromTheDiskIsNamed() throws IOException {
        Path noKey = Files.writeString(directory.resolve("no.pem"), "no key\n");
        try (PairStage stage = new PairStage(directory); ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Member server = stage.member(Product.OURS, "a");
            String busy = "ptcp:" + taken.getLocalPort() + ":127.0.0.1";
            server.start(List.of("--http=0", "--remote=" + busy, "--remote=pssl:0:127.0.0.1", "--remote=punix:" + directory.resolve("none/sock"),
                    "--private-key=" + noKey, "--certificate=" + noKey, "--ca-cert=" + noKey));
            awaitHealth(server, "degraded");
            Waiting.until(PairStage.LIMIT, () -> findings(server).contains("cannot read"), () -> findings(server));
            assertTrue(findings(server).contains("clients cannot connect to " + busy + ": Address already in use"), () -> findings(server));
            assertTrue(findings(server).contains("none/sock: No such file or directory"), () -> findings(server));

            awaitPage(server, "/metrics", "\nunderstudy_discarded_files{database=\"Ledger\"} 0");
            Files.writeString(server.database().resolveSibling(server.database().getFileName() + ".discarded-1f2e3d4c-1-2-lost.json"), "");
            Waiting.until(PairStage.LIMIT, () -> get(server, "/metrics").contains("\nunderstudy_discarded_files{database=\"Ledger\"} 1"),
                    () -> get(server, "/metrics"));

            assertEquals("status: ok", PairStage.control(server, "ovsdb-server/get-db-storage-status", "Ledger").strip());
            Files.delete(server.database());
            Waiting.until(PairStage.LIMIT, () -> findings(server).contains("was removed or replaced"), () -> findings(server));
            assertTrue(PairStage.control(server, "ovsdb-server/get-db-storage-status", "Ledger").contains("removed"));
            Path socket = directory.resolve("lost.sock");
            PairStage.control(server, "ovsdb-server/add-remote", "punix:" + socket);
            Files.delete(socket);
            Waiting.until(PairStage.LIMIT, () -> findings(server).contains("lost.sock: its socket was removed"), () -> findings(server));
            // What it says to do about it helps.
            PairStage.write(server, 1, 1);
            PairStage.control(server, "ovsdb-server/compact", "Ledger");
            Waiting.until(PairStage.LIMIT, () -> !findings(server).contains("was removed or replaced"), () -> findings(server));
            server.kill();
            server.start(List.of());
            assertEquals(PairStage.numbers(1, 1), PairStage.serials(server));
        }
    }

    @Test
    void aDamagedFileIsNamedUntilSomebodyHasSeenToItAndATornOneIsNot() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            Member server = stage.member(Product.OURS, "a");
            server.start(List.of());
            PairStage.write(server, 1, 3);
            server.stop();
            String whole = Files.readString(server.database());
            Files.writeString(server.database(), whole.substring(0, whole.length() - 5));
            // The file of what was put aside is found by the same look as damage would be.
            Path discarded = Files.createFile(Path.of(server.database() + ".discarded-1f2e3d4c-1-2.json"));
            server.start();
            Waiting.until(PairStage.LIMIT, () -> findings(server).contains(discarded.getFileName().toString()), () -> findings(server));
            assertEquals("ok", database(server).get("health").asText());
            server.stop();

            Files.writeString(server.database(), whole.replace("\"serial\":2", "\"serial\":9"));
            server.start();
            awaitHealth(server, "degraded");
            String remedy = database(server).get("findings").get(0).get("remedy").asText();
            PairStage.control(server, "ovsdb-server/compact", "Ledger");
            Files.delete(Path.of(remedy.substring(remedy.indexOf("; rm ") + "; rm ".length())));
            awaitHealth(server, "ok");
        }
    }

    private static JsonNode database(Member member) {
        return Json.parse(PairStage.control(member, "understudy/status", "--json", "Ledger")).get("databases").get(0);
    }

    private static void awaitHealth(Member member, String health) {
        Waiting.until(PairStage.LIMIT, () -> database(member).get("health").asText().equals(health), () -> "not " + health + ": " + database(member));
    }

    private static void awaitStatus(Member member, String pattern) {
        Waiting.until(PairStage.LIMIT, () -> member.control("understudy/status").matches("(?s)" + pattern),
                () -> PairStage.control(member, "understudy/status"));
    }

    private static void awaitPage(Member member, String path, String text) {
        Waiting.until(PairStage.LIMIT, () -> get(member, path).contains(text), () -> text + " is not in\n" + get(member, path));
    }

    private static String findings(Member member) {
        return String.valueOf(database(member).get("findings"));
    }

    private static int status(Member member, String path) {
        try {
            return connection(member, path).getResponseCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String get(Member member, String path) {
        try (InputStream body = connection(member, path).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpURLConnection connection(Member member, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + HealthTest.port(member) + path).toURL().openConnection();
        connection.setRequestProperty("connection", "close");
        return connection;
    }
}
