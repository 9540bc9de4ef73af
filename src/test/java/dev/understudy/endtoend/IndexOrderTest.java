package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client learns a server's index no later than the data that it covers, and so never accepts a server that lacks that data. */
@Tag("long")
class IndexOrderTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SCHEMA = "{\"name\":\"D\",\"tables\":{\"T\":{\"columns\":{\"n\":{\"type\":\"integer\"}}}}}";
    private static final String INSERT = "['D',{'op':'insert','table':'T','row':{}}]";
    private static final int WRITES = 20;

    @TempDir
    Path directory;

    private Servers start(Servers.Model model) throws IOException {
        return new Servers(model, directory, "D", DatabaseFile.create(ServerKind.PEER, directory, "first", SCHEMA));
    }

    @Test
    void inAPair() throws IOException {
        try (Servers pair = start(Servers.Model.PAIR)) {
            Waiting.until("the backup has an index", () -> index(pair.server(1)) > 0);
            checkOrder(pair.server(0), pair.server(1));
        }
    }

    @Test
    void inAClusterAndItsRelay() throws IOException {
        try (Servers cluster = start(Servers.Model.CLUSTER)) {
            int leader = cluster.leader();
            ServerProcess follower = cluster.server((leader + 1) % cluster.count());
            checkOrder(cluster.server(leader), follower);
            checkRelay(cluster.server(leader), follower);
        }
    }

    private static long index(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['_Server',{'op':'select','table':'Database','where':[['name','==','D']]}]").at("/0/rows/0/index").asLong();
        }
    }

    private static void checkOrder(ServerProcess leader, ServerProcess follower) {
        try (JsonRpcClient writer = leader.connect(); JsonRpcClient watcher = follower.connect()) {
            long written = watchIndex(writer);
            long watched = watchIndex(watcher);
            watcher.call("monitor_cond", Json.of("['D','data',{'T':[{}]}]")).expectResult();
            for (int i = 0; i < WRITES; i++) {
                writer.transact(INSERT);
                long atReply = writer.takeNotifications().stream().mapToLong(IndexOrderTest::indexIn).max().orElse(written);
                assertTrue(atReply > written, "the reply came before its index");
                written = atReply;

                long before = watched;
                for (JsonNode next = watcher.notification(LIMIT); !next.at("/params/0").asText().equals("data"); next = watcher.notification(LIMIT)) {
                    watched = indexIn(next);
                }
                assertTrue(watched > before, "the update came before its index");
            }
            assertTrue(index(leader) >= written);
        }
    }

    private static long watchIndex(JsonRpcClient client) {
        return indexIn(client.call("monitor_cond", Json.of("['_Server','index',{'Database':[{'columns':['index'],'where':[['name','==','D']]}]}]"))
                .expectResult());
    }

    private static long indexIn(JsonNode message) {
        return message.findValue("index").asLong();
    }

    /** The relay's source dies right after a write, and its other source lacks that write. */
    private void checkRelay(ServerProcess source, ServerProcess lagging) throws IOException {
        Path link = directory.resolve("other.sock");
        try (ServerProcess relay = ServerProcess.plan(ServerKind.OURS, directory).name("relay").option("relay:D:" + source.remote() + ",unix:" + link)
                .start()) {
            Waiting.until(LIMIT, () -> relay.serves("D"), relay::tail);
            try (JsonRpcClient client = relay.connect()) {
                Servers.control(lagging, "cluster/failure-test", "stop-raft-rpc");
                Files.createSymbolicLink(link, lagging.socket());
                client.transact(INSERT);
                source.kill();
                Waiting.until(LIMIT, () -> relay.logText().contains(link + ": clustered database server"), relay::tail);
                assertEquals(WRITES + 1, client.transact("['D',{'op':'select','table':'T','where':[]}]").at("/0/rows").size());
            }
        }
    }
}
