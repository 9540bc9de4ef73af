package dev.understudy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the log is replaced by a snapshot. */
class ClusterCompactionTest {
    @ParameterizedTest
    @CsvSource({"15, 100, 1, false", "17, 100, 1, true", "150, 100, 100, false", "201, 100, 100, true", "2, 16000, 1, true", "2, 16000, 100, false",
        "9, 30000, 100, true", "17, 0, 1, false"})
    void byItsBytesOrByItsEntries(long logMib, long entries, long snapshotMib, boolean isDue) {
        assertEquals(isDue, ClusterCompaction.isDue(logMib << 20, entries, snapshotMib << 20, 1));
    }

    @ParameterizedTest
    @CsvSource({"127, 100, false", "129, 100, true", "2, 120000, false", "2, 120001, true"})
    void laterWhileAMemberNeedsTheLogButNotNever(long logMib, long entries, boolean isDue) {
        assertEquals(isDue, ClusterCompaction.isDue(logMib << 20, entries, 1 << 20, ClusterCompaction.NEEDED_FACTOR));
    }
}
