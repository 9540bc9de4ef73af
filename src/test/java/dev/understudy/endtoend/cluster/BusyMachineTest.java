package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member starts while others want all processors. */
@Timeout(300)
@Tag("alone")
class BusyMachineTest {
    private static final int ENTRIES = 3_000;
    private static final int THREADS_A_PROCESSOR = 2;

    @Test
    void aMemberWithThousandsOfEntriesToApplyServesThem(@TempDir Path directory) throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 3)) {
            // One after the other, so that each is an entry of its own.
            for (int serial = 0; serial < ENTRIES; serial++) {
                cluster.write(0, 1, serial);
            }
            cluster.server(2).kill();
            List<Thread> load = Stream.generate(() -> Thread.ofPlatform().daemon().start(BusyMachineTest::spin))
                    .limit((long) THREADS_A_PROCESSOR * Runtime.getRuntime().availableProcessors()).toList();
            try {
                cluster.server(2).start();
                cluster.awaitConnected(2);
                assertEquals(ENTRIES, cluster.entries(2).size());
            } finally {
                load.forEach(Thread::interrupt);
            }
        }
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }
}
