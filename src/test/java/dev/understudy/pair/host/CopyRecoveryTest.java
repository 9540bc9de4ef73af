package dev.understudy.pair.host;

import static dev.understudy.pair.host.CopyRecovery.FIRST_RETRY_MS;
import static dev.understudy.pair.host.CopyRecovery.RETRY_LIMIT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.host.CopyRecovery.FileState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyRecoveryTest {
    private final CopyRecovery recovery = new CopyRecovery();

    /** Fails once, and returns how long the copy then waits. */
    private long delayMs(FileState file) {
        recovery.failed(file, 0);
        long nowMs = 0;
        while (nowMs <= RETRY_LIMIT_MS && !recovery.isDue(file, nowMs)) {
            nowMs += FIRST_RETRY_MS;
        }
        return nowMs;
    }

    @Test
    void retriesBackOffUntilRecordsAreWritten() {
        assertEquals(List.of(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, 60_000L, 60_000L),
                Stream.generate(() -> delayMs(FileState.SOUND)).limit(8).toList());
        recovery.succeeded();
        assertEquals(FIRST_RETRY_MS, delayMs(FileState.SOUND));
    }

    @Test
    void aWriteThatFailedOnADiskWithFreeSpaceIsRetried() {
        assertEquals(FIRST_RETRY_MS, delayMs(FileState.DOUBTFUL));
    }

    @Test
    void anUnwritableFileIsLeftAloneUntilItIsSound() {
        recovery.failed(FileState.UNWRITABLE, 0);
        assertFalse(recovery.isDue(FileState.UNWRITABLE, RETRY_LIMIT_MS));
        assertTrue(recovery.isDue(FileState.SOUND, 1));
        assertFalse(recovery.isDue(FileState.SOUND, RETRY_LIMIT_MS));
    }
}
