package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections and commits in a cluster whose syncs are slow or fail. */
@Timeout(180)
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SlowDiskTest {
    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = Cluster.withSickDisks(directory, 3, 1_000);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void reset() {
        cluster.reset();
    }

    /** Runs first, so that no other test has logged a stall. */
    @Test
    @Order(1)
    void theLeadStaysWhenAllDisksAreSlow() {
        int leader = cluster.leader();
        String term = cluster.status(leader).lines().filter(line -> line.startsWith("Term: ")).findFirst().orElseThrow();
        IntStream.range(0, 3).forEach(member -> cluster.disk(member).slow(Duration.ofMillis(3_500)));
        cluster.write(leader, 1, 1);
        cluster.write(leader, 1, 2);
        IntStream.range(0, 3).forEach(member -> cluster.disk(member).heal());
        cluster.server(leader).awaitLog("the disk is stalled");
        assertTrue(cluster.status(leader).contains("\nRole: leader\n" + term + "\n"), () -> cluster.status(leader));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 2_500})
    void aLeaderIsElectedThoughEverySyncOutlastsTheElectionTimer(int syncMs) {
        int leader = cluster.leader();
        int follower = (leader + 1) % 3;
        IntStream.range(0, 3).forEach(member -> cluster.disk(member).slow(Duration.ofMillis(syncMs)));
        try {
            cluster.server(leader).kill();
            Waiting.until(Cluster.LIMIT, () -> {
                cluster.write(follower, 1, 1);
                return true;
            }, () -> cluster.server(follower).tail());
        } finally {
            IntStream.range(0, 3).forEach(member -> cluster.disk(member).heal());
        }
    }

    @Test
    void theOnlyMemberWithTheWholeLogIsElectedByOneWhoseDiskIsSlow() {
        int leader = cluster.leader();
        int slow = (leader + 1) % 3;
        cluster.server(slow).stop();
        cluster.write(leader, 1, 1);
        cluster.server((leader + 2) % 3).kill();
        cluster.server(leader).kill();
        cluster.server(slow).start();
        cluster.disk(slow).slow(Duration.ofMillis(1_500));
        try {
            cluster.server(leader).start();
            cluster.awaitConnected(leader);
            cluster.write(leader, 1, 2);
        } finally {
            cluster.disk(slow).heal();
        }
    }

    @Test
    void anEntryWhoseSyncFailedIsWrittenAgainBeforeItIsConfirmed() {
        int leader = cluster.leader();
        int follower = (leader + 1) % 3;
        cluster.server((leader + 2) % 3).stop();
        cluster.write(follower, 1, 1);
        cluster.disk(follower).failOnce();
        cluster.write(leader, 1, 2);
        assertTrue(cluster.disk(follower).hasFailed());
        assertEquals(List.of(), cluster.disk(follower).syncedWithoutRewrite());
    }
}
