package dev.understudy.pair.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many stories, of which none may end badly; and the same seed tells the same story twice. */
class SimulatorTest {
    private static final long STORIES = 1_500;
    private static final long SHORT_RUN_STORIES = 300;
    /** Each takes about ten times as long. */
    private static final long PEERING_STORIES = 250;
    private static final long FIRST_SEED = Seed.of(SimulatorTest.class);

    @Test
    void theFirstStoriesEndWell() {
        play(FIRST_SEED, SHORT_RUN_STORIES);
    }

    @Test
    @Tag("long")
    void theOtherStoriesEndWell() {
        play(FIRST_SEED + SHORT_RUN_STORIES, STORIES - SHORT_RUN_STORIES);
    }

    @Test
    @Tag("long")
    void theStoriesWithRealPeeringEndWell() {
        Simulation.Figures figures = Simulation.play(Wiring.PEERING, FIRST_SEED, PEERING_STORIES);
        assertTrue(figures.acknowledged() > 100 * PEERING_STORIES && figures.promotions() > PEERING_STORIES, () -> "the stories were too quiet: " + figures);
    }

    @Test
    @Tag("long")
    void withoutForceNoWriteIsLostWhateverTheTimeouts() {
        Simulation.Figures figures = Simulation.play(Wiring.UNFORCED, FIRST_SEED, STORIES);
        assertTrue(figures.acknowledged() > 20 * STORIES && figures.promotions() > STORIES, () -> "the stories were too quiet: " + figures);
    }

    private static void play(long firstSeed, long count) {
        Simulation.Figures figures = Simulation.play(Wiring.PROTOCOL, firstSeed, count);
        assertTrue(figures.acknowledged() > 100 * count, () -> "the stories were too quiet: " + figures);
        assertTrue(figures.forwarded() > 5 * count, () -> "too few writes went through backups: " + figures);
        assertTrue(figures.promotions() > count, () -> "the stories were too quiet: " + figures);
    }

    @ParameterizedTest
    @CsvSource({"PROTOCOL, 50", "PEERING, 5"})
    void aSeedAlwaysTellsTheSameStory(Wiring wiring, int seeds) {
        for (long seed = 1; seed <= seeds; seed++) {
            Story one = new Story(wiring, seed, true);
            one.play();
            Story again = new Story(wiring, seed, true);
            again.play();
            assertEquals(one.trace(), again.trace(), "seed " + seed);
        }
    }
}
