package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.JsonRpcClient;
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
@Tag("release")
class BusyMachineTest {
    private static final int ENTRIES = 3_000;
    private static final int THREADS_A_PROCESSOR = 2;

    @Test
    void aMemberWithThousandsOfEntriesToApplyServesThem(@TempDir Path directory) throws IOException {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3)) {
            // One after the other, so that each is an entry of its own.
            try (JsonRpcClient client = cluster.server(cluster.leader()).connect()) {
                for (int serial = 0; serial < ENTRIES; serial++) {
                    client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'writer':1,'serial':" + serial + "}}]");
                }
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
