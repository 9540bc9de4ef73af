package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** How far the copy of a database for another server is can be seen while it is on its way. */
class OutgoingSnapshotTest {
    private static final String SENDING = "sending D to b";
    private static final int ROWS = 20_000;

    private final List<byte[]> sent = new ArrayList<>();

    @Test
    void itsProgressIsToldUntilItIsDone() {
        OutgoingSnapshot copy = copy();
        copy.start("b");
        long percent = percent();
        assertTrue(percent > 0 && percent < 100, percent + "%");
        for (int parts = 1; parts < sent.size(); parts++) {
            copy.taken(parts);
        }
        assertEquals(-1, percent());
    }

    @Test
    void oneThatIsGivenUpIsNotToldAnyMore() {
        OutgoingSnapshot copy = copy();
        copy.start("b");
        copy.cancel();
        assertEquals(-1, percent());
    }

    private static long percent() {
        return LongWork.all().stream().filter(work -> work.what().equals(SENDING)).mapToLong(LongWork.Progress::percent).findFirst().orElse(-1);
    }

    /** Of a database of twice as many parts as may be under way. */
    private OutgoingSnapshot copy() {
        DatabaseSchema schema = SchemaReader.read(("{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":"
                + "{\"T\":{\"isRoot\":true,\"columns\":{\"s\":{\"type\":\"string\"}}}}}")
                .getBytes(StandardCharsets.UTF_8));
        Database database = new Database(schema, new Random(1)::nextLong);
        BulkLoad load = new BulkLoad(database);
        String text = "x".repeat(2 * MessageLimits.COPY_WINDOW_PARTS * MessageLimits.COPY_PART_BYTES / ROWS);
        for (int i = 0; i < ROWS; i++) {
            load.add(schema.table("T"), UuidAtom.of(1, i), new Datum[] {StringAtom.of(text)});
        }
        load.finish();
        return new OutgoingSnapshot("D", 1, Epoch.NONE, new Position(UuidAtom.ZERO, 1, UuidAtom.ZERO), database.snapshot(), sent::add, Runnable::run);
    }
}
