package dev.understudy.cli.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapKeeperTest {
    private static final long MIB = 1L << 20;

    private final HeapKeeper keeper = new HeapKeeper(20 * MIB, 64 * MIB);

    @Test
    void aSmallHeapIsLeftAlone() {
        for (int look = 0; look < 2 * HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(HeapKeeper.SLACK_BYTES, 0, false));
        }
    }

    @Test
    void theGarbageOfClientsThatCameAfterASmallStartIsCollected() {
        for (int look = 1; look < HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(200 * MIB, 0, false));
        }
        assertTrue(keeper.isDue(200 * MIB, 0, false));
    }

    @Test
    void theGarbageOfTheStartWaitsForAMinuteWithoutCommits() {
        HeapKeeper started = new HeapKeeper(400 * MIB, 500 * MIB);
        for (int look = 0; look < 2 * HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(started.isDue(600 * MIB, 0, true));
        }
        for (int look = 1; look < HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(started.isDue(600 * MIB, 0, false));
        }
        assertTrue(started.isDue(600 * MIB, 0, false));
    }

    @Test
    void theTextsOfAStormAreFreed() {
        assertFalse(keeper.isDue(64 * MIB, HeapKeeper.RELEASED_BYTES - 1, true));
        assertTrue(keeper.isDue(64 * MIB, HeapKeeper.RELEASED_BYTES, true));
    }

    @Test
    void aLargeHeapIsCollectedForAFullCacheOfTextsOnly() {
        keeper.collected(1_200 * MIB, 1_200 * MIB);
        assertFalse(keeper.isDue(1_200 * MIB, HeapKeeper.RELEASED_BYTES, true));
        assertTrue(keeper.isDue(1_200 * MIB, 240 * MIB, true));
    }

    @Test
    void aHeapThatHasGrownPastWhatLivesIsCollected() {
        keeper.collected(200 * MIB, 300 * MIB);
        assertFalse(keeper.isDue(2 * 200 * MIB + HeapKeeper.SLACK_BYTES, 0, true));
        assertTrue(keeper.isDue(2 * 200 * MIB + HeapKeeper.SLACK_BYTES + 1, 0, true));
    }

    @Test
    void aHeapThatDoesNotShrinkIsNotCollectedAgainAndAgain() {
        keeper.collected(10 * MIB, 2_000 * MIB);
        assertFalse(keeper.isDue(2_000 * MIB, 0, true));
    }

    @Test
    void aPeakIsFollowedByAnotherCollectionAndNoMore() {
        keeper.collected(1_000 * MIB, 2_000 * MIB);
        for (int look = 1; look < HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(2_000 * MIB, 0, true));
        }
        assertTrue(keeper.isDue(2_000 * MIB, 0, true));
        keeper.collected(900 * MIB, 1_500 * MIB);
        for (int look = 0; look < 2 * HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(1_500 * MIB, 0, true));
        }
    }
}
