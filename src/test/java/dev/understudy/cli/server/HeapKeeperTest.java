package dev.understudy.cli.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapKeeperTest {
    private static final long MIB = 1L << 20;

    private final HeapKeeper keeper = new HeapKeeper();

    @Test
    void aSmallHeapIsLeftAlone() {
        assertFalse(keeper.isDue(HeapKeeper.SLACK_BYTES, false));
    }

    @Test
    void theFirstCollectionStopsNoWritersForLittleGain() {
        assertTrue(keeper.isDue(HeapKeeper.SLACK_BYTES + 1, false));
        assertFalse(keeper.isDue(HeapKeeper.SLACK_BYTES + HeapKeeper.BUSY_SLACK_BYTES, true));
        assertTrue(keeper.isDue(HeapKeeper.SLACK_BYTES + HeapKeeper.BUSY_SLACK_BYTES + 1, true));
    }

    @Test
    void aHeapThatHasGrownPastWhatLivesIsCollected() {
        keeper.collected(200 * MIB, 300 * MIB);
        assertFalse(keeper.isDue(2 * 200 * MIB + HeapKeeper.SLACK_BYTES, true));
        assertTrue(keeper.isDue(2 * 200 * MIB + HeapKeeper.SLACK_BYTES + 1, true));
    }

    @Test
    void aHeapThatDoesNotShrinkIsNotCollectedAgainAndAgain() {
        keeper.collected(10 * MIB, 2_000 * MIB);
        assertFalse(keeper.isDue(2_000 * MIB, true));
    }

    @Test
    void aPeakIsFollowedByAnotherCollectionAndNoMore() {
        keeper.collected(1_000 * MIB, 2_000 * MIB);
        for (int look = 1; look < HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(2_000 * MIB, true));
        }
        assertTrue(keeper.isDue(2_000 * MIB, true));
        keeper.collected(900 * MIB, 1_500 * MIB);
        for (int look = 0; look < 2 * HeapKeeper.PEAK_LOOKS; look++) {
            assertFalse(keeper.isDue(1_500 * MIB, true));
        }
    }
}
