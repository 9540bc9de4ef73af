package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Product;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds out who causes the load, and a client that does not read holds up nobody. */
@Tag("long")
class ClientLoadTest {
    private static final String SCHEMA = "{'name':'L','tables':{'T':{'columns':{'n':{'type':'integer'},'text':{'type':'string'}}}}}".replace('\'', '"');
    private static final int ROWS = 20_000;

    @TempDir
    Path directory;

    private ServerProcess.Plan plan() {
        return ServerProcess.plan(ServerKind.OURS, directory).database(DatabaseFile.create(ServerKind.OURS, directory, "l", SCHEMA));
    }

    private static Program understudy(ServerProcess server, String... arguments) {
        return Program.of(Product.OURS.server().resolveSibling("understudy").toString(), "-t", server.control().toString()).with(arguments);
    }

    private static void fill(JsonRpcClient client) {
        client.transact("['L'" + (",{'op':'insert','table':'T','row':{'text':'" + "x".repeat(200) + "'}}").repeat(ROWS) + "]");
    }

    @Test
    void clientsAreListedByCertificateOrProgram() throws IOException {
        Endpoint.Tls tls = new Endpoint.Tls(Ports.free(), Certificates.make(directory));
        try (ServerProcess server = plan().listen(tls).start(); JsonRpcClient local = server.connect(); JsonRpcClient remote = JsonRpcClient.connect(tls)) {
            fill(local);
            local.transact("['L']");
            remote.call("monitor_cond", Json.of("['L','m',{'T':[{'where':[false]}]}]")).expectResult();
            remote.call("monitor_cond_change", Json.of("['m','m',{'T':[{'where':[['n','==',1]]}]}]")).expectResult();
            remote.keepAlive();

            String program = "java[" + ProcessHandle.current().pid() + "]";
            JsonNode writer = Json.parse(understudy(server, "clients", "--json", "--sort=transactions").output()).at("/clients/0");
            assertEquals(program + " 2", writer.get("client").asText() + " " + writer.get("transactions"));
            assertTrue(writer.get("cpu_us").asLong() > 0 && writer.get("received_bytes").asLong() > ROWS, writer::toString);
            String table = understudy(server, "clients", "--sort=conditions", "--limit=1").output();
            assertTrue(table.matches("CONNECTION .*\nssl:127.0.0.1:\\d+ +client .* 0 +1 +0 B +[0-9.]+ KiB\nand 1 more\n"), table);
            assertTrue(understudy(server, "top").output().contains(program));
            Program.Outcome refused = understudy(server, "clients", "--sort=mood").run();
            assertTrue(refused.status() == 2 && refused.err().contains("--sort=cpu|"), refused::toString);
        }
    }

    @Test
    void aSlowTransactionIsLoggedWithItsClientAndTables() {
        try (ServerProcess server = plan().start(); JsonRpcClient client = server.connect()) {
            fill(client);
            // Each operation scans the table. The transaction grows until it is slow on this machine.
            for (int scans = 500;  !server.logText().contains("{T=" + scans / 2 + "}"); scans *= 2) {
                assertTrue(scans < 1_000_000, server::tail);
                client.transact("['L'" + ",{'op':'delete','table':'T','where':[['n','==',1]]}".repeat(scans) + "]");
            }
            assertTrue(server.logText().matches("(?s).*L: slow transaction from unix#\\d+ \\(java\\[\\d+]\\): \\d+ ms.*"), server::tail);
        }
    }

    @Test
    void clientsThatStopReadingTheirDownloadsDoNotKeepOthersFromTheirs() throws IOException {
        String monitor = "['L','m',{'T':[{'columns':['text']}]}]";
        List<SocketChannel> stalled = new ArrayList<>();
        try (ServerProcess server = plan().start(); JsonRpcClient client = server.connect()) {
            fill(client);
            for (int i = 0; i < 100; i++) {
                stalled.add(SocketChannel.open(UnixDomainSocketAddress.of(server.socket())));
                stalled.getLast().write(StandardCharsets.UTF_8.encode(("{'id':0,'method':'monitor_cond','params':" + monitor + "}").replace('\'', '"')));
                if (i % 3 == 0) {
                    stalled.getLast().close();
                }
            }
            assertEquals(ROWS, client.call("monitor_cond", Json.of(monitor)).expectResult().get("T").size());
        } finally {
            for (SocketChannel channel : stalled) {
                channel.close();
            }
        }
    }
}
