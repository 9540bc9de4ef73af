package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Provenance;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a forced promotion takes away stays in the archive of the server that had it, followed by its rollback. */
@Tag("long")
@EmbeddedServers
class ForcedPromotionTest {
    @TempDir
    Path directory;

    @Test
    @EmbeddedServers(false)
    void bothArchivesContinueWithoutAGap() throws IOException {
        try (Servers servers = new Servers(Servers.Model.PAIR, directory, Network.NAME, Network.create(directory))) {
            servers.transact(0, Network.addSwitch("red") + Network.comment("shared"));
            servers.idOf(1, "shared");
            servers.server(1).stop();
            Waiting.until("verify misses the partner", () -> servers.control(0, "understudy/verify").contains("s1 was not compared"));
            assertEquals(3, servers.understudy(0, "verify").run().status());
            servers.transact(0, Network.addSwitch("blue") + Network.comment("lost"));
            SortedSet<String> withLost = Network.rows(servers.transact(0, Network.selectAll()));
            String lost = servers.idOf(0, "lost");
            servers.server(0).kill();
            servers.server(1).start();
            assertTrue(servers.control(1, "understudy/log", "--since=1s").contains("is disconnected"));
            Waiting.until("s1 is active", () -> servers.control(1, "understudy/promote", "--force").contains("active in epoch"));
            servers.transact(1, Network.addSwitch("green") + Network.comment("later"));
            Instant afterPromotion = Instant.now();
            servers.server(0).start();

            assertEquals(servers.idOf(1, "later"), servers.idOf(0, "later"));
            assertEquals(List.of("start", "shared", "later"), log(servers, 1));
            assertEquals(List.of("start", "shared", "lost", Provenance.ROLLBACK, "later"), log(servers, 0));
            assertEquals(withLost, restore(servers, lost));
            assertEquals(Network.rows(servers.transact(1, Network.selectAll())), restore(servers, "now"));
            LostWrites.accept(directory);
            servers.awaitOk();
            servers.understudy(1, "switchover").output();
            SortedSet<String> good = Network.rows(servers.transact(0, Network.selectAll()));
            servers.transact(0, Network.addSwitch("mistake"));
            servers.understudy(0, "restore", "--to=" + afterPromotion, "--yes").output();
            assertEquals(good, Network.rows(servers.transact(0, Network.selectAll())));
        }
    }

    @Test
    void aFullCopyIsArchivedWithoutAFurtherWrite() throws IOException {
        try (Servers servers = new Servers(Servers.Model.PAIR, directory, Network.NAME, Network.create(directory))) {
            servers.server(1).stop();
            servers.transact(0, Network.addSwitch("red"));
            Path schema = Files.writeString(directory.resolve("new"), Network.schema(1));
            Program.of(ServerKind.PEER.client(), "convert", servers.remote(0), schema.toString()).output();
            servers.server(1).start();
            Waiting.until("the backup has the copy", () -> servers.control(1, "understudy/verify").endsWith("result: same\n"));
            servers.understudy(1, "restore", "--archive=" + servers.archive(1), "--to=now", "--output=" + directory.resolve("out")).output();
            assertEquals(Network.rows(servers.transact(0, Network.selectAll())), Network.rows(directory.resolve("out")));
        }
    }

    private static List<String> log(Servers servers, int server) {
        return Json.parse(servers.control(server, "understudy/log", "--json")).get("entries").valueStream()
                .map(entry -> entry.path("comment").asText(entry.get("type").asText())).toList();
    }

    private SortedSet<String> restore(Servers servers, String moment) {
        Path file = directory.resolve(moment);
        Timeline.of(servers.archive(0)).restore(new Request(Request.Kind.RESTORE, List.of("--to=" + moment)), file);
        return Network.rows(file);
    }
}
