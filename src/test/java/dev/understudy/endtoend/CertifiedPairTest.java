package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A pair whose servers have certificates of their own, and a hypervisor with one of the same authority. */
@Timeout(240)
@Tag("long")
@EmbeddedServers
class CertifiedPairTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'n':{'type':'integer'}}}}}";

    @TempDir
    Path directory;

    private Certificates certificates;

    private ServerProcess serve(String name, int port, String... options) throws Exception {
        Path own = Files.createDirectory(directory.resolve(name));
        certificates.sign(name);
        return ServerProcess.plan(ServerKind.OURS, own).name(name).database(DatabaseFile.create(ServerKind.OURS, own, "d", Json.of(SCHEMA).toString()))
                .options(certificates.options(name)).option("--server-name=" + name).option("--remote=pssl:" + port + ":127.0.0.1").options(List.of(options))
                .start();
    }

    private static String status(ServerProcess server) {
        return Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "understudy/status").output();
    }

    @Test
    void onlyServersOfThePairBecomeBackupsAndAreFollowed() throws Exception {
        certificates = Certificates.make(directory);
        String names = "--ssl-server-certificates=nb1,nb2,nb3";
        int active = Ports.free();
        int stranger = Ports.free();
        try (ServerProcess nb1 = serve("nb1", active, names);
                ServerProcess hv17 = serve("hv17", stranger, "--sync-from=ssl:127.0.0.1:" + active);
                ServerProcess nb2 = serve("nb2", Ports.free(), names, "--sync-from=ssl:127.0.0.1:" + active);
                ServerProcess nb3 = serve("nb3", Ports.free(), names, "--sync-from=ssl:127.0.0.1:" + stranger)) {
            Waiting.until(LIMIT, () -> status(nb1).contains("1 backup in sync"), () -> status(nb1) + nb1.tail());
            Waiting.until(LIMIT, () -> nb1.logText().contains("refused a server with a certificate for hv17: only a replica may follow"), nb1::tail);
            Waiting.until(LIMIT, () -> nb3.logText().contains("cannot be followed: it has a certificate for hv17, "), nb3::tail);
            try (JsonRpcClient writer = nb1.connect()) {
                assertFalse(writer.transact("['D',{'op':'insert','table':'T','row':{'n':1}}]").get(0).has("error"));
            }
            try (JsonRpcClient reader = nb2.connect()) {
                // The backup learns of the commit in a message that races with the writer's reply.
                Waiting.until(LIMIT, () -> reader.transact("['D',{'op':'select','table':'T','where':[]}]").get(0).get("rows").size() == 1, nb2::tail);
            }
            assertTrue(hv17.isAlive() && !status(nb1).contains("hv17  backup"), () -> status(nb1));
        }
    }
}
