package dev.understudy.pair.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Thousands of stories, of which none may end badly; and the same seed tells the same story twice. */
class SimulatorTest {
    private static final long STORIES = 10_000;
    private static final long SHORT_RUN_STORIES = 300;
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

    private static void play(long firstSeed, long count) {
        Simulation.Figures figures = Simulation.play(firstSeed, count);
        assertTrue(figures.acknowledged() > 100 * count, () -> "the stories were too quiet: " + figures);
        assertTrue(figures.forwarded() > 5 * count, () -> "too few writes went through backups: " + figures);
        assertTrue(figures.promotions() > count, () -> "the stories were too quiet: " + figures);
    }

    @Test
    void aSeedAlwaysTellsTheSameStory() {
        for (long seed = 1; seed <= 50; seed++) {
            Story one = new Story(seed, true);
            one.play();
            Story again = new Story(seed, true);
            again.play();
            assertEquals(one.trace(), again.trace(), "seed " + seed);
        }
    }
}
