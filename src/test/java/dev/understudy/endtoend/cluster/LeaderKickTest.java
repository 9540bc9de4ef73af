package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster removes its leader again and again. Each case first adds the members that it lacks. */
@Timeout(180)
@Tag("long")
class LeaderKickTest {
    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = Cluster.withSickDisks(directory, 1, 1_000);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** The members that still run, with the leader first, because writers start at the first server. */
    private static List<Integer> running() {
        return IntStream.concat(IntStream.of(cluster.leader()), IntStream.range(0, cluster.size())).distinct()
                .filter(member -> cluster.server(member).isAlive()).boxed().toList();
    }

    /** With a slow leader and writers that arrive steadily, the leader most often has something to propose just as its own removal commits. */
    @ParameterizedTest
    @CsvSource({"2, 20, 20, 8, 4, 0", "2, 0, 700, 8, 4, 0", "2, 0, 900, 8, 4, 0", "3, 20, 20, 8, 4, 0", "3, 150, 20, 32, 1, 50",
        "3, 200, 20, 32, 1, 50", "3, 250, 20, 32, 1, 50"})
    void theLeaderIsKickedThroughAFollowerUnderWrites(int members, int leaderSyncMs, int followerSyncMs, int writerCount, int inFlight, int restMs) {
        while (running().size() < members) {
            cluster.join();
        }
        List<Integer> running = running();
        assertEquals(members, running.size());
        // Each case adds a member, so its writers get numbers of their own.
        int firstWriter = 100 * cluster.size();
        try (Writers writers = new Writers(running.stream().map(cluster.forClients()::get).toList(), writerCount, firstWriter, inFlight, Cluster.LIMIT,
                restMs)) {
            int kicked = running.getFirst();
            running.forEach(member -> cluster.disk(member).slow(Duration.ofMillis(member == kicked ? leaderSyncMs : followerSyncMs)));
            writers.start();
            Cluster.awaitWrites(writers);
            int follower = running.get(1);
            cluster.control(follower, "cluster/kick", "Ledger", cluster.member(kicked).address());
            cluster.server(kicked).awaitLog("removing database Ledger because storage disconnected permanently");
            // By then the others must not need it any more.
            cluster.control(kicked, "exit");
            Waiting.until(Cluster.LIMIT, () -> !cluster.server(kicked).isAlive(), () -> cluster.server(kicked).tail());
            Cluster.awaitWrites(writers);
            writers.stop();
            cluster.server(follower).stop();
            cluster.server(follower).start();
            cluster.awaitOk(follower);
            assertFalse(cluster.status(follower).contains(cluster.member(kicked).address()), () -> cluster.status(follower));
            assertEquals(List.of(), writers.missing(cluster.entries(follower)));
        } finally {
            running.forEach(member -> cluster.disk(member).heal());
        }
    }
}
