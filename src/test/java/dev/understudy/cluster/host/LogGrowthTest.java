package dev.understudy.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the log is replaced by a snapshot. */
class LogGrowthTest {
    private final LogGrowth growth = new LogGrowth();

    private void add(long mib, long entries) {
        growth.addBytes(mib << 20);
        for (long i = 0; i < entries; i++) {
            growth.addReplaceableEntry(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"15, 100, 1, false", "17, 100, 1, true", "150, 100, 100, false", "201, 100, 100, true", "2, 16000, 1, true", "2, 16000, 100, false",
        "30, 102400, 100, false", "30, 102401, 100, true", "17, 0, 1, false"})
    void byItsBytesOrByItsEntries(long logMib, long entries, long snapshotMib, boolean isDue) {
        growth.setSnapshotBytes(snapshotMib << 20);
        add(logMib, entries);
        assertEquals(isDue, growth.exceeds(1));
    }

    @ParameterizedTest
    @CsvSource({"1, 15000", "2, 7500", "5, 5000", "100, 5000"})
    void soonerWhenEntriesHaveSeveralTransactions(int transactions, int entries) {
        for (int i = 0; i < entries; i++) {
            growth.addReplaceableEntry(transactions);
        }
        assertFalse(growth.exceeds(1));
        growth.addReplaceableEntry(transactions);
        assertTrue(growth.exceeds(1));
    }

    @ParameterizedTest
    @CsvSource({"127, 100, false", "129, 100, true", "2, 120000, false", "2, 120001, true"})
    void laterWhileAMemberNeedsTheLogButNotNever(long logMib, long entries, boolean isDue) {
        add(logMib, entries);
        assertEquals(isDue, growth.exceeds(ClusterCompaction.NEEDED_FACTOR));
    }

    @ParameterizedTest
    @CsvSource({"17, 100, 4, 10", "1, 15001, 0, 4000"})
    void whatIsBeingReplacedCountsUntilTheSnapshotIsThere(long logMib, long entries, long moreMib, long moreEntries) {
        add(logMib, entries);
        growth.beginReplacing(0);
        assertFalse(growth.exceeds(ClusterCompaction.URGENT_FACTOR));
        add(moreMib, moreEntries);
        assertTrue(growth.exceeds(ClusterCompaction.URGENT_FACTOR));
        growth.endReplacing();
        assertFalse(growth.exceeds(1));
    }

    @Test
    void noSnapshotIsOlderThanTheOneThatAnOperatorAskedFor() {
        growth.beginReplacing(0);
        growth.replaceEarly(1);
        growth.replaceEarly(50);
        growth.endReplacing();
        growth.addReplaceableEntry(1);
        growth.addReplaceableEntry(50);
        add(17, 0);
        assertFalse(growth.exceeds(1));
        add(0, 1);
        assertTrue(growth.exceeds(1));
    }
}
