package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.Epoch;
import dev.understudy.store.record.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The copy of a database for another server: its progress, and the memory that it takes on its way. */
class OutgoingSnapshotTest {
    private static final String SENDING = "sending D to b";
    /** All lie in one page. */
    private static final int ROWS = 200;
    private static final int ROW_BYTES = 2 * MessageLimits.COPY_WINDOW_PARTS * MessageLimits.COPY_PART_BYTES / ROWS;
    private static final Position AT = new Position(UuidAtom.ZERO, 1, UuidAtom.ZERO);

    private final Database database = database();
    private final MemoryCopy origin = new MemoryCopy(AT, database, Runnable::run);
    private final List<byte[]> sent = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @Test
    void itsProgressIsToldUntilItIsDone() {
        OutgoingSnapshot copy = start(Long.MAX_VALUE);
        long percent = percent();
        assertTrue(percent > 0 && percent < 100, percent + "%");
        finish(copy);
        assertEquals(-1, percent());
        assertFalse(origin.isHeld);
    }

    @Test
    void oneThatIsGivenUpIsNotToldAnyMore() {
        start(Long.MAX_VALUE).cancel();
        work();
        assertEquals(-1, percent());
        assertFalse(origin.isHeld);
    }

    @Test
    void whatIsUnderWayFitsTheWindow() {
        int windowBytes = 1 << 20;
        OutgoingSnapshot copy = start(windowBytes);
        assertTrue(sent.stream().mapToInt(text -> text.length).sum() < 2 * windowBytes);
        copy.cancel();
    }

    @Test
    void aHurriedCopyReleasesItsSnapshotAndSendsTheSameText() {
        finish(start(Long.MAX_VALUE));
        Object[] expected = sent.toArray();
        sent.clear();

        OutgoingSnapshot copy = start(Long.MAX_VALUE);
        int underWay = sent.size();
        assertTrue(origin.isHeld);
        origin.hurry.run();
        work();
        assertFalse(origin.isHeld);
        assertEquals(underWay, sent.size());
        finish(copy);
        assertArrayEquals(expected, sent.toArray());
    }

    private static long percent() {
        return LongWork.all().stream().filter(work -> work.what().equals(SENDING)).mapToLong(LongWork.Progress::percent).findFirst().orElse(-1);
    }

    private OutgoingSnapshot start(long windowBytes) {
        OutgoingSnapshot copy = new OutgoingSnapshot("D", 1, sent::add, () -> windowBytes, tasks::add);
        copy.start("b", Epoch.NONE, AT, database.snapshot(), origin);
        work();
        return copy;
    }

    private void finish(OutgoingSnapshot copy) {
        for (int parts = 1; parts < sent.size(); parts++) {
            copy.taken(parts);
            work();
        }
    }

    private void work() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Of twice as many parts as may be under way. */
    private static Database database() {
        DatabaseSchema schema = SchemaReader.read(("{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":"
                + "{\"T\":{\"isRoot\":true,\"columns\":{\"s\":{\"type\":\"string\"}}}}}")
                .getBytes(StandardCharsets.UTF_8));
        Database database = new Database(schema, new Random(1)::nextLong);
        BulkLoad load = new BulkLoad(database);
        StringAtom text = StringAtom.of("x".repeat(ROW_BYTES));
        for (int i = 0; i < ROWS; i++) {
            load.add(schema.table("T"), UuidAtom.of(1, i), new Datum[] {text});
        }
        load.finish();
        return database;
    }
}
