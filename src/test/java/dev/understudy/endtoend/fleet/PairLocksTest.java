package dev.understudy.endtoend.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.LockClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a pair with --forward-writes, a lock is a barrier in every database. */
@Timeout(180)
@EmbeddedServers
class PairLocksTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int ROUNDS = 20;

    private static ServerProcess active;
    private static ServerProcess backup;

    @BeforeAll
    static void start(@TempDir Path directory) {
        int activePort = Ports.free();
        int backupPort = Ports.free();
        active = plan(directory, "a", activePort, backupPort).option("--active").start();
        backup = plan(directory, "b", backupPort, activePort).start();
        for (ServerProcess server : List.of(active, backup)) {
            Waiting.until(LIMIT, () -> Servers.control(server, "understudy/status", "--check").startsWith("ok\n"), server::tail);
        }
    }

    private static ServerProcess.Plan plan(Path directory, String name, int port, int partnerPort) {
        Path[] files = Stream.of("x", "y").map(database -> DatabaseFile.create(ServerKind.PEER, directory, name + database,
                Json.of("{'name':'" + database + "','version':'1.0.0','tables':{'t':{'columns':{'k':{'type':'string'}}}}}").toString())).toArray(Path[]::new);
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).database(files).listen(new Endpoint.Tcp(port))
                .options(List.of("--server-name=" + name, "--sync-from=tcp:127.0.0.1:" + partnerPort, "--pair-model=clustered", "--forward-writes"));
    }

    @AfterAll
    static void stop() {
        Stream.of(backup, active).filter(Objects::nonNull).forEach(ServerProcess::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "y"})
    void aStealEndsTheTurnOfTheHolderOnTheOtherServer(String database) {
        for (int round = 0; round < ROUNDS; round++) {
            String lock = "stolen_" + database + round;
            boolean isOnBackup = round % 2 == 0;
            try (LockClient holder = new LockClient((isOnBackup ? backup : active).connect(), lock);
                    LockClient thief = new LockClient((isOnBackup ? active : backup).connect(), lock)) {
                holder.acquire("lock");
                holder.write(database, lock);
                thief.takeOver(holder, database);
            }
        }
    }

    /** The holder does not wait for its last replies, so the backup is behind when the lock is released. */
    @ParameterizedTest
    @ValueSource(strings = {"x", "y"})
    void aNewHolderOnTheBackupSeesTheLastWrite(String database) {
        for (int round = 0; round < ROUNDS; round++) {
            String lock = "passed_" + database + round;
            try (LockClient holder = new LockClient(active.connect(), lock); LockClient next = new LockClient(backup.connect(), lock)) {
                holder.acquire("lock");
                assertFalse(next.request("lock"));
                holder.send(database, "long".repeat(50_000));
                JsonNode last = holder.send(database, lock);
                holder.unlock();
                next.await("locked");
                assertEquals(next.sees(database, lock), holder.hasSucceeded(last));
            }
        }
    }
}
