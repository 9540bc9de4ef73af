package dev.understudy.server.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemoryTrimTest {
    private final List<Runnable> planned = new ArrayList<>();
    private long commits;
    private int collections;
    private final MemoryTrim trim = new MemoryTrim(new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> schedule(Runnable look, long delay, TimeUnit unit) {
            planned.add(look);
            return null;
        }
    }, () -> commits, () -> collections++);

    private void secondPasses(int newCommits) {
        commits += newCommits;
        List<Runnable> due = List.copyOf(planned);
        planned.clear();
        due.forEach(Runnable::run);
    }

    /** A busy member of a cluster compacts several times a minute, and each collection stops it for a time that grows with the database. */
    @Test
    void oneCollectionServesAllCompactionsOfABusyTime() {
        for (int i = 0; i < 4; i++) {
            trim.compacted();
            secondPasses(1);
        }
        assertEquals(0, collections);
        secondPasses(0);
        secondPasses(0);
        assertEquals(1, collections);
    }

    @Test
    void itGivesUpOnAServerThatIsNeverIdleAndTriesAgainAfterTheNextCompaction() {
        trim.compacted();
        while (!planned.isEmpty()) {
            secondPasses(1);
        }
        assertEquals(0, collections);
        trim.compacted();
        secondPasses(0);
        assertEquals(1, collections);
    }
}
