package dev.understudy.store.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import org.junit.jupiter.api.Test;

/** An index remembers so many records and not more, but whatever is needed. */
class RecordIndexTest {
    private static final int BATCH = 100_000;
    private static final UuidAtom LINEAGE = UuidAtom.of(7, 7);

    private static Position position(long index) {
        return new Position(LINEAGE, index, UuidAtom.of(index, -index));
    }

    private static RecordIndex filled(long from, long to, long neededAfter) {
        RecordIndex index = new RecordIndex(position(from), 10 * from);
        for (long i = from + 1; i <= to; i++) {
            index.add(position(i), 10 * i);
            if (i % BATCH == 0 || i == to) {
                index.publish(position(i), null);
                index.trim(i, neededAfter);
            }
        }
        index.publish(position(to), null);
        return index;
    }

    private static void check(LogView log, long last) {
        assertEquals(position(last), log.last());
        for (long i = log.first().index(); i <= last; i++) {
            assertEquals(10 * i, log.end(i));
            assertEquals(position(i), log.at(i));
        }
        assertTrue(log.holds(position(last)));
        assertFalse(log.holds(position(last + 1)));
        assertFalse(log.holds(position(log.first().index() - 1)));
    }

    @Test
    void theOldestAreForgotten() {
        long last = 500 + RecordIndex.RECORDS_LIMIT + 5L * BATCH;
        LogView log = filled(500, last, last).view();
        long count = last - log.first().index();
        assertTrue(count >= RecordIndex.RECORDS_LIMIT && count < RecordIndex.RECORDS_LIMIT + 2L * BATCH, "records " + count);
        check(log, last);
    }

    @Test
    void whatIsNeededIsRemembered() {
        long last = RecordIndex.RECORDS_LIMIT + 5L * BATCH;
        LogView log = filled(0, last, 5000).view();
        assertTrue(log.first().index() <= 5000 && log.first().index() > 5000 - 2 * RecordIndex.CHUNK_RECORDS, "first " + log.first());
        check(log, last);
    }

    @Test
    void aViewStaysAsItWas() {
        RecordIndex index = filled(3, 5000, 0);
        LogView before = index.view();
        index.cut(position(2500));
        index.publish(position(2500), null);
        for (long i = 2501; i <= 6000; i++) {
            index.add(new Position(LINEAGE, i, UuidAtom.of(1, i)), 20 * i);
        }
        index.publish(new Position(LINEAGE, 6000, UuidAtom.of(1, 6000)), null);
        check(before, 5000);
        check(filled(3, 2500, 0).view(), 2500);
        assertEquals(UuidAtom.of(1, 2501), index.view().at(2501).id());
        assertEquals(position(2500), index.view().at(2500));
        index.move(position(2000), 77);
        index.publish(new Position(LINEAGE, 6000, UuidAtom.of(1, 6000)), null);
        assertEquals(77, index.view().end(2000));
        assertEquals(77 + 10 * 500, index.view().end(2500));
        check(before, 5000);
    }
}
