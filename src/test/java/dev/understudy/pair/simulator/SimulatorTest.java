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

    /** The active server is restored whole, and only a backup that was not in sync knows how far it had come. */
    @Test
    void aBackupThatIsBehindTellsARestoredServerWhatItHeld() {
        assertEquals(0, Simulation.play(13_153, 1).lost());
    }

    /** The active server is restored whole and goes on with a third one; its first backup has restarted, and hears of that. */
    @Test
    void aBackupKeepsWhatARestoredServerHadCommittedWhateverThatSaysLater() {
        assertEquals(0, Simulation.play(77_961, 1).lost());
    }

    /** Its disk was full, and its source compacts just when it asks for the rest. */
    @Test
    void aBackupThatAsksForWhatWasJustCompactedCatchesUp() {
        assertEquals(0, Simulation.play(647_308, 1).lost());
    }

    /** A server that was restored whole hears of its own later epoch, and dies at that moment. */
    @Test
    void aRestoredServerNeverRemembersItsLaterEpochWithoutItsLoss() {
        assertEquals(0, Simulation.play(834_125, 1).lost());
    }

    /** With async, a backup is restored whole, and its last reports arrive after the active server has compacted past them. */
    @Test
    void aRestoredBackupIsNotPromotedOnReportsFromBeforeACompaction() {
        assertEquals(0, Simulation.play(139_581_967, 1).lost());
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
