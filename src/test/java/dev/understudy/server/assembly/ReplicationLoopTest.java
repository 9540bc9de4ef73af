package dev.understudy.server.assembly;

import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that has connected to the clients' socket follows while no client's loop runs. */
class ReplicationLoopTest {
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private long lastRow;

    @Test
    void replicationContinuesWhileTheLoopsOfClientsAreStuck(@TempDir Path directory) throws IOException {
        try (TestServer active = TestServer.start(Files.createDirectory(directory.resolve("a")), 1);
                TestServer backup = TestServer.start(Files.createDirectory(directory.resolve("b")), 1)) {
            active.serve("T", TestServer.SCHEMA);
            backup.serve("T", TestServer.SCHEMA);
            backup.server.setPair("T", new PairSettings(new SourceSettings("unix:" + active.socket(), ConnectionSettings.DEFAULT), true, new TreeSet<>(),
                    FailoverSettings.DEFAULT_POLICY, PairModel.STANDALONE, false));
            replicateWrite(active, backup);
            try {
                stallClients(active);
                stallClients(backup);
                replicateWrite(active, backup);
            } finally {
                resumed.complete(null);
            }
        }
    }

    /** Leaves a batch of the database's writer in the queue of the stuck loop. */
    private void stallClients(TestServer server) {
        try (JsonRpcClient client = server.connect()) {
            client.call("monitor", Json.of("['_Server',1,{'Database':{}}]")).expectResult();
            Executor loop = server.served("_Server").watchers().getFirst().loop();
            CompletableFuture<Void> stuck = new CompletableFuture<>();
            loop.execute(() -> {
                server.served("T").withMoment(_ -> { }, loop);
                stuck.complete(null);
                resumed.join();
            });
            stuck.join();
        }
    }

    /** Repeats the write, because the server drops its own changes while it begins an epoch. */
    private void replicateWrite(TestServer active, TestServer backup) {
        long before = lastRow;
        Waiting.until(TestServer.PATIENCE, () -> {
            ServedDatabase database = active.served("T");
            UuidAtom row = UuidAtom.of(1, ++lastRow);
            database.model().change((_, transaction) -> transaction.insert(database.schema().table("b"), row, new Datum[] {AtomSet.EMPTY}), "");
            HistorySnapshot copy = backup.served("T").awaitMoment(TestServer.PATIENCE.toMillis());
            return copy != null && copy.snapshot().tables().get(database.schema().table("b").index()).rowCount() > before;
        }, active::log);
    }
}
