package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Certificates;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Debian's HAProxy with the documented configuration, in front of a pair that changes roles: writers always reach the active server. */
@EmbeddedServers
class HaproxyTest {
    private static final Path DOCUMENTED = Path.of("docs/monitoring/haproxy.cfg").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofSeconds(5);

    @TempDir
    Path directory;

    @Test
    void writersReachTheActiveServerThroughASwitchover() throws IOException {
        Certificates certificates = Certificates.make(directory);
        List<String> options = new ArrayList<>(certificates.options("server"));
        options.add("--http=0.0.0.0:0");
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS, options.toArray(String[]::new));
            InetSocketAddress writers = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
            Path configuration = Files.writeString(directory.resolve("haproxy.cfg"), configuration(pair, certificates, writers.getPort()));
            try (var proxy = dev.understudy.support.Program.of("haproxy", "-db", "-f", configuration.toString()).start()) {
                for (int turn = 1; turn <= 3; turn++) {
                    for (int i = turn * 10 - 9; i <= turn * 10; i++) {
                        int serial = i;
                        Waiting.until(PairStage.LIMIT, () -> isWritten(writers, serial), () -> "no writer gets through: " + proxy.errSoFar());
                    }
                    assertEquals(PairStage.numbers(1, turn * 10), PairStage.serials(pair.active()));
                    // Until then the proxy may send a client to the backup, and close it later.
                    String backup = "Server writers/" + (pair.activeNumber() == 0 ? "b" : "a");
                    Waiting.until(PairStage.LIMIT, () -> isDown(proxy.errSoFar(), backup), () -> "the proxy still uses the backup: " + proxy.errSoFar());
                    try (Client staying = Client.open(writers, PairStage.LIMIT)) {
                        staying.call("list_dbs", "[]", PairStage.LIMIT);
                        pair.switchOver();
                        pair.awaitReady();
                        Waiting.until(PairStage.LIMIT, () -> isClosed(staying), () -> "a client stays at a server that is not active any more");
                    }
                }
            }
        }
    }

    /** Whether a new client that writes is served; a server that is not active any more refuses it until the proxy has noticed. */
    private static boolean isWritten(InetSocketAddress at, int serial) {
        try (Client client = Client.open(at, LIMIT)) {
            // The proxy may close the connection after the commit. The delete makes it safe to repeat the write.
            client.send("transact", "['Ledger',{'op':'delete','table':'Entry','where':[['serial','==',%d]]},".formatted(serial)
                    + "{'op':'insert','table':'Entry','row':{'serial':%d}}]".formatted(serial));
            return client.reply(LIMIT).committed();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isDown(String log, String server) {
        return log.lastIndexOf(server + " is DOWN") > log.lastIndexOf(server + " is UP");
    }

    private static boolean isClosed(Client client) {
        try {
            client.call("list_dbs", "[]", LIMIT);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static String configuration(ManualPair pair, Certificates certificates, int writers) throws IOException {
        String text = Files.readString(DOCUMENTED).replace("/etc/haproxy/ca.pem", certificates.authority().toString())
                .replace("bind :6641", "bind 127.0.0.1:" + writers).replace("bind :16641", "bind 127.0.0.1:" + Ports.free());
        for (int i = 0; i < 2; i++) {
            Member member = pair.members().get(i);
            text = text.replace("192.0.2." + (i + 1) + ":6641 check port 9641",
                    "127.0.0.1:" + member.address().getPort() + " check port " + HealthTest.port(member));
        }
        return text;
    }
}
