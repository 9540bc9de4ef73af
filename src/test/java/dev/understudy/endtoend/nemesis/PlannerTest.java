package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nemesis draws no start order that would split a manual pair. Needs root. */
class PlannerTest {
    private static final int DRAWS = 200;

    @TempDir
    Path directory;

    private Set<Action> drawnAfter(String steps) throws IOException {
        Options options = Options.parse("--steps=" + steps);
        Random seeds = new Random(Seed.of(PlannerTest.class));
        Set<Action> drawn = EnumSet.noneOf(Action.class);
        try (Deployment pair = new PairDeployment(new Deployment.Setup(directory, options, new History(), _ -> { }))) {
            for (int i = 0; i < DRAWS; i++) {
                Planner planner = new Planner(options, pair, seeds);
                options.steps().forEach(_ -> planner.next());
                drawn.add(planner.next().action());
            }
        }
        return drawn;
    }

    @Test
    void aServerThatDoesNotKnowItWasReplacedIsNotStartedFirst() throws IOException {
        assertEquals(Set.of(Action.START_AGAIN, Action.STOP_LAST), drawnAfter("stop-active,promote"));
        assertEquals(Set.of(Action.START_FIRST), drawnAfter("stop-active,promote,stop-last"));
    }

    @Test
    void aServerThatKnowsItIsTheBackupMayBeStartedFirst() throws IOException {
        assertEquals(Set.of(Action.START_AGAIN, Action.STOP_LAST, Action.FORCE), drawnAfter("stop-backup"));
        assertEquals(Set.of(Action.START_BOTH, Action.START_FIRST, Action.START_SECOND), drawnAfter("stop-active,promote,start-again,stop-backup,stop-last"));
    }
}
