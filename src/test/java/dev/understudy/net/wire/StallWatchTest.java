package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StallWatchTest {
    private final StallWatch watch = new StallWatch(100);

    @Test
    void whoeverReadsNothingOfWhatWaitsIsFound() {
        assertFalse(watch.isStalled(1_000, 5, true));
        assertFalse(watch.isStalled(1_099, 5, true));
        assertTrue(watch.isStalled(1_100, 5, true));
    }

    @Test
    void oneByteIsEnough() {
        for (int i = 0; i < 10; i++) {
            assertFalse(watch.isStalled(1_000 + 99L * i, i, true));
        }
    }

    @Test
    void nobodyIsBlamedWhenNothingWaits() {
        assertFalse(watch.isStalled(1_000, 5, true));
        assertFalse(watch.isStalled(2_000, 5, false));
        assertFalse(watch.isStalled(2_099, 5, true));
        assertTrue(watch.isStalled(2_100, 5, true));
    }
}
