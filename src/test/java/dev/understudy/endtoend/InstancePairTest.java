package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pair as docs/install.md sets it up, started as its systemd unit does: whatever is restarted, nobody takes a role that nobody gave. */
@Tag("long")
class InstancePairTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private Instance a;
    private Instance b;

    @BeforeEach
    void setUp() throws IOException {
        a = new Instance(directory, "a");
        b = new Instance(directory, "b");
        a.configure("--server-name=a", "--sync-from=" + b.remote(), "--active");
        b.configure("--server-name=b", "--sync-from=" + a.remote());
        a.launch();
        b.launch();
        a.write(1, 10);
        b.awaitSerials(numbers(1, 10));
        awaitInSync(a);
        // The backup knows that a moment later, without which it may not be promoted when the other is gone.
        Waiting.until(LIMIT, () -> b.tell("understudy/status", "--json").contains("\"in_sync\":[\"a\",\"b\"]"), b::toString);
    }

    private static void awaitInSync(Instance active) {
        Waiting.until(LIMIT, () -> active.status().contains("1 backup in sync"), active::toString);
    }

    @AfterEach
    void end() {
        a.stop();
        b.stop();
    }

    private void assertActive(Instance active, Instance backup, int last) throws IOException {
        active.write(last + 1, last + 10);
        backup.awaitSerials(numbers(1, last + 10));
        assertEquals(numbers(1, last + 10), active.serials());
        assertTrue(backup.transact("{'op':'insert','table':'T','row':{}}").has("error"), () -> "both take writes: " + backup);
        assertEquals(List.of(), a.putAside());
        assertEquals(List.of(), b.putAside());
    }

    @Test
    void aBackupThatIsRestartedStaysOne() throws IOException {
        b.stop();
        a.write(11, 30);
        b.launch();
        b.awaitSerials(numbers(1, 30));
        assertActive(a, b, 30);
    }

    /** Neither file says so: one was written before the switchover, and the other has no --active. */
    @Test
    void whoWasActiveIsActiveAgain() throws IOException {
        a.tell("understudy/switchover", "D");
        b.write(11, 20);
        awaitInSync(b);
        b.stop();
        b.launch();
        assertActive(b, a, 20);
        awaitInSync(b);
        a.stop();
        b.stop();
        a.launch();
        b.launch();
        assertActive(b, a, 30);
        a.stop();
        b.stop();
        b.launch();
        a.launch();
        assertActive(b, a, 40);
    }

    @Test
    void aDemotionIsRemembered() throws IOException {
        a.tell("understudy/demote", "D");
        a.stop();
        b.tell("understudy/promote", "--force", "D");
        b.write(11, 30);
        b.stop();
        a.launch();
        Waiting.until(LIMIT, a::isUp, a::toString);
        assertFalse(a.transact("{'op':'insert','table':'T','row':{'serial':99}}").has("uuid"), () -> "takes writes: " + a);
        b.launch();
        assertActive(b, a, 30);
    }
}
