package dev.understudy.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.cli.TextFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromotionScoresTest {
    @TempDir
    Path directory;

    private String forced = "";

    /** The scores that node n2 sets for a ranking. */
    private String publish(String ranking, boolean isAsync) {
        List<String> scores = new ArrayList<>();
        Pacemaker pacemaker = new Pacemaker(new Parameters(Map.of("OCF_RESKEY_members", "n1=a n2=b n3=c")), "nb", command -> {
            if (command.getFirst().equals("crm_attribute")) {
                scores.add(command.get(3).replace("--node=", "") + command.get(4).replace("--update", "").replace("--delete", "=none"));
            } else if (command.contains("--delete")) {
                forced = "";
            }
            return List.of(forced);
        });
        new PromotionScores(pacemaker, "n2", directory, isAsync).publish(ranking);
        return String.join(" ", scores);
    }

    private List<String> settled() {
        return TextFiles.read(directory.resolve("settled"));
    }

    @Test
    void backupsThatChangePlacesMatterOnlyWithAsync() {
        assertEquals("n2=1000 n1=100 n3=99", publish("active n2 n2 n1 n3", false));
        assertEquals("", publish("active n2 n2 n3 n1", false));
        assertEquals(List.of("active n2 n2 n1 n3", "active n2 n2 n3 n1"), settled());
        assertEquals("n2=1000 n3=100 n1=99", publish("active n2 n2 n3 n1", true));
    }

    @Test
    void aRankingThatReturnsIsPublishedAgain() {
        publish("active n2 n2 n1", false);
        assertEquals("n2=1000 n3=100 n1=none", publish("active n2 n2 n3", false));
        assertEquals(List.of("active n2 n2 n3"), settled());
        assertEquals("n2=1000 n1=100 n3=none", publish("active n2 n2 n1", false));
    }

    @Test
    void withoutAnActiveServerEachSetsItsOwnScore() {
        assertEquals("n2=99", publish("backup - n1 n2", false));
        assertEquals("n2=none", publish("backup - n1", false));
    }

    @Test
    void aForcedPromotionCountsUntilAServerIsActive() {
        assertEquals("n2=none", publish("backup -", false));
        assertEquals(List.of(), settled());
        forced = "name=\"understudy-force-nb\" host=\"n2\" value=\"True\"";
        assertEquals("n2=1", publish("backup -", false));
        publish("active n2 n2", false);
        assertEquals("n2=none", publish("backup -", false));
    }
}
