package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What load balancers are told of the two servers of a pair. */
@Tag("long")
@EmbeddedServers
class HealthTest {
    private static final Path UNDERSTUDY = Path.of("appliance/bin/understudy").toAbsolutePath();
    private static final Pattern LISTENING = Pattern.compile("http\\|INFO\\|listening on https?://\\S*:(\\d+)");

    @TempDir
    Path directory;

    @Test
    void whoIsActiveIsToldThroughASwitchover() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS, "--http=0");
            assertRoles(pair);
            pair.switchOver();
            pair.awaitReady();
            assertRoles(pair);
            String active = "active=\\S+";
            assertLogged(pair.active(), "role database=Ledger role=active was=\\w+ epoch=2 " + active + " reason=.+");
            assertLogged(pair.backup(), "role database=Ledger role=backup was=active epoch=2 " + active + " reason=.+");
            assertLogged(pair.backup(), "failover database=Ledger epoch=2 " + active + " was=\\S+");
            pair.active().stop();
            Waiting.until(PairStage.LIMIT, () -> status(pair.backup(), "/readyz") == 503, () -> "ready although it follows nobody");
            awaitStatuses("503 503 200", pair.backup(), "/replica", "/sync", "/health");
        }
    }

    @Test
    @EmbeddedServers(false)
    void aServerThatHangsIsNotWellAndOneThatIsDeadIsNotThere() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            Member backup = stage.pair(Product.OURS, "--http=0").backup();
            Waiting.until(PairStage.LIMIT, () -> status(backup, "/livez") == 200, () -> "not alive");
            backup.pause();
            HttpURLConnection probe = connection(backup, "/livez");
            probe.setReadTimeout(1_000);
            assertThrows(SocketTimeoutException.class, probe::getResponseCode);
            backup.resume();
            Waiting.until(PairStage.LIMIT, () -> status(backup, "/livez") == 200, () -> "not alive again");
            int port = port(backup);
            backup.kill();
            Waiting.until(PairStage.LIMIT, () -> isFree(port), () -> "somebody listens for a dead server");
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    @Test
    void theStatusIsThereInJson() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS, "--http=0");
            String status = new String(connection(pair.active(), "/status").getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(status.startsWith("{") && status.contains("\"Ledger\""), status);
        }
    }

    @Test
    void theExitStatusOfTheStatusIsWhatItSays() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS);
            dev.understudy.support.Program status = dev.understudy.support.Program.of(UNDERSTUDY.toString(), "status", "--check", "-t",
                    pair.active().control().toString());
            Waiting.until(PairStage.LIMIT, () -> status.run().status() == 0, () -> status.run().toString());
            assertTrue(status.output().startsWith("database Ledger: ok, "), status::output);
            pair.backup().stop();
            Waiting.until(PairStage.LIMIT, () -> status.run().status() == 3, () -> status.run().toString());
            assertTrue(status.run().out().startsWith("database Ledger: degraded, "), () -> status.run().toString());
        }
    }

    @Test
    void topShowsASecondWhereThereIsNoTerminal() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS);
            String shown = dev.understudy.support.Program.of(UNDERSTUDY.toString(), "top", "-t", pair.active().control().toString()).output();
            assertTrue(shown.matches("(?s)Understudy .*\nDATABASE .*\nLedger +active .*read and write.* in sync +no lag\n\n(TABLE .*)?CONNECTION +CLIENT .*"),
                    shown);
        }
    }

    @Test
    void topDrawsOnATerminalAndLeavesItAsItWas() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS);
            String drawn = dev.understudy.support.Program.of("script", "-qec", UNDERSTUDY + " top -T 2 -t " + pair.active().control(), "/dev/null").output();
            assertTrue(drawn.contains("\033[?1049h") && drawn.contains("Ledger") && drawn.endsWith("\033[?1049l"), drawn);
        }
    }

    private static void assertLogged(Member member, String event) {
        Waiting.until(PairStage.LIMIT, () -> member.logText().lines().anyMatch(line -> line.matches(".*\\|event\\|INFO\\|" + event)), member::logText);
    }

    private static void assertRoles(ManualPair pair) throws IOException {
        awaitStatuses("200 503 503 200", pair.active(), "/primary", "/replica", "/sync", "/readyz");
        awaitStatuses("200 503 200 200 200", pair.backup(), "/sync", "/primary", "/replica", "/replica?lag=0", "/readyz");
    }

    private static void awaitStatuses(String expected, Member member, String... paths) {
        Waiting.until(PairStage.LIMIT, () -> statuses(member, paths).equals(expected),
                () -> List.of(paths) + " return " + statuses(member, paths) + ", not " + expected);
    }

    private static String statuses(Member member, String... paths) {
        return String.join(" ", List.of(paths).stream().map(path -> Integer.toString(status(member, path))).toList());
    }

    private static int status(Member member, String path) {
        try {
            return connection(member, path).getResponseCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpURLConnection connection(Member member, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + port(member) + path).toURL().openConnection();
        connection.setRequestProperty("connection", "close");
        connection.setReadTimeout((int) PairStage.LIMIT.toMillis());
        return connection;
    }

    /** The port of the endpoint, as the log of the last start has it, as soon as it does. */
    static int port(Member member) {
        Waiting.until(PairStage.LIMIT, () -> listening(member).find(), () -> "it does not listen: " + member.logText());
        Matcher listening = listening(member);
        assertTrue(listening.find());
        return Integer.parseInt(listening.group(1));
    }

    private static Matcher listening(Member member) {
        String log = member.logText();
        return LISTENING.matcher(log).region(Math.max(0, log.lastIndexOf("|opened log file")), log.length());
    }
}
