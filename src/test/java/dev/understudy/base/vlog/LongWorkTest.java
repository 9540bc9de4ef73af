package dev.understudy.base.vlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is said of work that takes long. */
class LongWorkTest {
    @Test
    void theRestTakesAsLongAsTheBeginningDid() {
        LongWork.Progress quarter = new LongWork.Progress("reading x", 25, 100, 5_000);
        assertEquals("reading x: 25%, 5% per second, 15 s left", quarter.toString());
        assertEquals("reading x: 0%", new LongWork.Progress("reading x", 0, 100, 5_000).toString());
        assertEquals(100, new LongWork.Progress("longer than expected", 101, 100, 1).percent());
    }

    @Test
    void workIsUnderWayUntilItIsClosed() {
        List<String> begun = new ArrayList<>();
        LongWork.whenBegun(() -> begun.add("begun"));
        try (LongWork work = LongWork.begin("a test", 10)) {
            work.reach(5);
            assertTrue(LongWork.all().stream().anyMatch(progress -> progress.what().equals("a test") && progress.percent() == 50));
        } finally {
            LongWork.whenBegun(() -> { });
        }
        assertTrue(LongWork.all().stream().noneMatch(progress -> progress.what().equals("a test")));
        assertEquals("begun", begun.getFirst());
    }
}
