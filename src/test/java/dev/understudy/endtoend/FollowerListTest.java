package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.write;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a group, status lists every administrator that follows. */
@Tag("long")
@EmbeddedServers
class FollowerListTest {
    @Test
    void aReplicaAndABackupOfOpenVswitchAreListed(@TempDir Path directory) {
        try (PairStage stage = new PairStage(directory)) {
            Member active = stage.member(Product.OURS, "a");
            active.start(List.of());
            write(active, 1, 3);
            stage.member(Product.OURS, "r").start(List.of("--server-name=r", "--replica", "--sync-from=" + active.remote()));
            stage.member(Product.PEER, "c").start(List.of("--sync-from=" + active.remote()));
            Waiting.until(PairStage.LIMIT, () -> Stream.of("\"role\":\"replica\"", "\"role\":\"plain\"").allMatch(
                    control(active, "understudy/status", "--json")::contains) && control(active, "understudy/status").contains("row by row"),
                    () -> control(active, "understudy/status", "--json"));
        }
    }
}
