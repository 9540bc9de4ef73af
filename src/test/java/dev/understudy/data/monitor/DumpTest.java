package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Condition;
import dev.understudy.data.value.UuidAtom;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The initial contents: what they cost, and how they reach a client. */
class DumpTest {
    private static final int ROWS = 2_000;
    private static final String EVERYTHING = "['P','m',{'T':{'columns':['a','b','s']},'U':{}}]";

    private final TheatreDatabase db = filled(MonitorLimits.DEFAULT);

    private static TheatreDatabase filled(MonitorLimits limits) {
        TheatreDatabase db = new TheatreDatabase(new Random(1), new History(UuidAtom.of(7, 7)), limits);
        db.commit(now -> {
            for (int i = 0; i < ROWS; i++) {
                now.insert("T", i, "a", Integer.toString(i), "b", "'" + "text".repeat(20) + "'", "s", "['set',[1,2,3]]");
            }
            now.insert("U", 1, "x", "'one'");
        });
        return db;
    }

    private static Monitor watch(TheatreDatabase db, String params) {
        Monitor monitor = db.open(MonitorMethod.MONITOR_COND, params);
        monitor.begin(db.moment());
        return monitor;
    }

    private static JsonNode expected(TheatreDatabase db, String params) {
        SharedViewKey key = MonitorParameters.read(MonitorMethod.MONITOR_COND, TheatreDatabase.json(params)).request(TheatreDatabase.SCHEMA).key();
        return new Expectation(key.spec(), key.format()).initial(db.database.snapshot(), List.of(Condition.ALL, Condition.ALL));
    }

    @Test
    void manyPagesMakeOneText() {
        byte[] text = TestSink.textOf(watch(db, EVERYTHING), db.moment());
        assertEquals(expected(db, EVERYTHING), Expectation.parse(text));
    }

    @Test
    void aSecondDumpSharesTheBytesOfTheFirst() {
        TestSink first = new TestSink(watch(db, EVERYTHING), db.moment());
        long encoded = db.monitors.statistics().pagesEncoded();
        TestSink second = new TestSink(watch(db, EVERYTHING), db.moment());
        assertEquals(encoded, db.monitors.statistics().pagesEncoded());
        assertEquals(encoded, db.monitors.statistics().pagesShared());
        assertEquals(first.chunks.size(), second.chunks.size());
        int shared = 0;
        for (int i = 0; i < first.chunks.size(); i++) {
            shared += sameMemory(first.chunks.get(i), second.chunks.get(i)) ? first.chunks.get(i).remaining() : 0;
        }
        assertTrue(shared > first.text.size() - TestSink.PART_BYTES, "each page of the large table is one piece of memory");
    }

    /** As the schemas in _Server do. */
    @Test
    void aFewLongRowsAreEncodedAtOnce() {
        db.commit(now -> now.update("U", 1, "x", "'" + "schema".repeat(5_000) + "'"));
        for (int client = 0; client < 2; client++) {
            Update update = watch(db, "['P','m',{'U':{}}]").dump(db.moment(), UuidAtom.ZERO);
            assertTrue(update.isEncoded());
            assertEquals("schema".repeat(5_000), Expectation.parse(update.pieces().getFirst()).findValue("x").asText());
        }
        assertEquals(1, db.monitors.statistics().pagesShared());
    }

    private static boolean sameMemory(ByteBuffer a, ByteBuffer b) {
        return a.isDirect() && b.isDirect() && MemorySegment.ofBuffer(a).address() == MemorySegment.ofBuffer(b).address();
    }

    @Test
    void onlyPagesThatChangedAreEncodedAgain() {
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        long encoded = db.monitors.statistics().pagesEncoded();
        db.commit(now -> now.update("T", 700, "a", "-1"));
        byte[] text = TestSink.textOf(watch(db, EVERYTHING), db.moment());
        assertEquals(encoded + 1, db.monitors.statistics().pagesEncoded());
        assertEquals(expected(db, EVERYTHING), Expectation.parse(text));
    }

    @Test
    void anOldMomentIsStillToldAsItWas() {
        JsonNode before = expected(db, EVERYTHING);
        Monitor monitor = watch(db, EVERYTHING);
        HistorySnapshot moment = db.moment();
        db.commit(now -> {
            now.delete("T", 3);
            now.update("T", 4, "b", "'new'");
        });
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        assertEquals(before, Expectation.parse(TestSink.textOf(monitor, moment)));
        assertEquals(expected(db, EVERYTHING), Expectation.parse(TestSink.textOf(watch(db, EVERYTHING), db.moment())));
    }

    @Test
    void aConditionChangeIsSentInPartsThatClientsShare() {
        for (int client = 0; client < 2; client++) {
            Monitor monitor = watch(db, "['P','m',{'T':{'columns':['b'],'where':[false]}}]");
            ConditionSwitch change = monitor.prepare(ConditionChange.read(TheatreDatabase.json("['m','m',{'T':[{'where':[true]}]}]")));
            assertNull(change.catchUp(db.moment()));
            assertEquals(ROWS, change.run());
            TestSink sink = new TestSink(change.finish());
            assertEquals(ROWS, Expectation.parse(sink.text.toByteArray()).get("T").size());
            assertTrue(sink.chunks.stream().allMatch(chunk -> chunk.remaining() <= 2 * TestSink.PART_BYTES));
        }
        assertEquals(db.monitors.statistics().pagesEncoded(), db.monitors.statistics().pagesShared());
    }

    @Test
    void rowsThatOnlyDownloadsStillNeedAreChargedOnce() {
        Account first = db.budget.open();
        Account second = db.budget.open();
        Runnable firstSent = watch(db, EVERYTHING).dump(db.moment(), UuidAtom.ZERO).hold(db.monitors, first);
        watch(db, EVERYTHING).dump(db.moment(), UuidAtom.ZERO).hold(db.monitors, second);
        db.monitors.snapshots().measure(db.database.snapshot());
        assertEquals(0, db.budget.bytes(Use.SNAPSHOTS));
        db.commit(now -> IntStream.range(0, ROWS).forEach(i -> now.delete("T", i)));
        db.monitors.snapshots().measure(db.database.snapshot());
        long pinnedBytes = db.budget.bytes(Use.SNAPSHOTS);
        assertTrue(pinnedBytes > ROWS * 100);
        second.close();
        db.monitors.snapshots().measure(db.database.snapshot());
        assertEquals(pinnedBytes, first.bytes());
        firstSent.run();
        assertEquals(0, db.budget.bytes(Use.SNAPSHOTS));
    }

    @Test
    void withoutSpareMemoryRowsAreScannedAndNothingIsKept() {
        db.budget.open().add(Use.REQUESTS, db.budget.spareBytes() - 10_000);
        Monitor monitor = watch(db, "['P','m',{'T':{'columns':['a'],'where':[['a','==',7]]}}]");
        assertEquals(1, Expectation.parse(TestSink.textOf(monitor, db.moment())).get("T").size());
        assertEquals(expected(db, EVERYTHING), Expectation.parse(TestSink.textOf(watch(db, EVERYTHING), db.moment())));
        assertTrue(db.budget.spareBytes() >= 0);
    }

    @Test
    void pagesAreReleasedWhenNobodyUsedThemForATime() {
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        long held = db.monitors.dumpCacheBytes();
        assertTrue(held > 100_000);
        db.monitors.releaseIdle(50_000);
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        db.monitors.releaseIdle(50_000 + Monitors.DUMP_CACHE_IDLE_MS);
        assertEquals(held, db.monitors.dumpCacheBytes(), "used again meanwhile");
        db.monitors.releaseIdle(50_000 + 2 * Monitors.DUMP_CACHE_IDLE_MS);
        assertEquals(0, db.monitors.dumpCacheBytes());
        assertEquals(expected(db, EVERYTHING), Expectation.parse(TestSink.textOf(watch(db, EVERYTHING), db.moment())));
    }

    @Test
    void releasedPagesCountTowardsACollection() {
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        long held = db.monitors.dumpCacheBytes();
        long before = Monitors.droppedDirectBytes();
        db.monitors.releaseIdle(0);
        db.monitors.releaseIdle(Monitors.DUMP_CACHE_IDLE_MS);
        assertTrue(Monitors.droppedDirectBytes() - before > held / 2, "all but the short ones lie outside the heap");
    }

    @Test
    void pagesOutliveTheMonitorThatAskedFirst() {
        Monitor monitor = watch(db, EVERYTHING);
        TestSink.textOf(monitor, db.moment());
        monitor.close();
        assertNotEquals(0, db.monitors.dumpCacheBytes());
        long encoded = db.monitors.statistics().pagesEncoded();
        TestSink.textOf(watch(db, EVERYTHING), db.moment());
        assertEquals(encoded, db.monitors.statistics().pagesEncoded());
    }

    @Test
    void aLargeDatabaseIsKeptWholeOnlyWhenASecondClientAsks() {
        String text = "'" + "x".repeat((int) (DumpCache.ALONE_LIMIT_BYTES / ROWS / 30)) + "'";
        db.commit(now -> IntStream.range(ROWS, 30 * ROWS).forEach(i -> now.insert("T", i, "b", text)));
        byte[] first = TestSink.textOf(watch(db, EVERYTHING), db.moment());
        assertTrue(db.monitors.dumpCacheBytes() <= DumpCache.ALONE_LIMIT_BYTES);
        assertArrayEquals(first, TestSink.textOf(watch(db, EVERYTHING), db.moment()));
        assertTrue(db.monitors.dumpCacheBytes() > DumpCache.ALONE_LIMIT_BYTES);
    }

    @Test
    void whatDoesNotFitTheBudgetIsMadeAndNotKept() {
        TheatreDatabase poor = filled(new MonitorLimits(10, 1 << 20, 50_000));
        for (int i = 0; i < 2; i++) {
            assertEquals(expected(poor, EVERYTHING), Expectation.parse(TestSink.textOf(watch(poor, EVERYTHING), poor.moment())));
            assertTrue(poor.monitors.dumpCacheBytes() > 0 && poor.monitors.dumpCacheBytes() <= 50_000);
        }
    }

    @Test
    void whatOneClientAloneSeesIsNotKept() {
        String some = "['P','m',{'T':{'columns':['a','b','s'],'where':[['a','<',1000]]}}]";
        byte[] first = TestSink.textOf(watch(db, some), db.moment());
        assertEquals(0, db.monitors.dumpCacheBytes());
        byte[] second = TestSink.textOf(watch(db, some), db.moment());
        assertEquals(Expectation.parse(first), Expectation.parse(second));
        assertTrue(db.monitors.dumpCacheBytes() > 0, "a second one wants the same");
    }

    @Test
    void dumpsAtOnceEncodeEachPageOnce() throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            Monitors monitors = db.monitors;
            HistorySnapshot moment = db.moment();
            List<TestSink> sinks = new ArrayList<>();
            Monitor monitor = watch(db, EVERYTHING);
            for (Future<TestSink> sink : threads.<TestSink>invokeAll(Collections.nCopies(20, () -> new TestSink(monitor, moment)))) {
                sinks.add(sink.get());
            }
            int pages = moment.snapshot().tables().stream().mapToInt(table -> table.pageCount()).sum();
            assertEquals(pages, monitors.statistics().pagesEncoded());
            assertEquals(19L * pages, monitors.statistics().pagesShared());
            JsonNode expected = expected(db, EVERYTHING);
            for (TestSink sink : sinks) {
                assertEquals(expected, Expectation.parse(sink.text.toByteArray()));
            }
            assertTrue(sameMemory(sinks.get(0).chunks.get(2), sinks.get(19).chunks.get(2)));
        }
    }
}
