package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a switchover, the active server still has its partner as its source. If that can only be followed row by row, an operator must ask for it. */
@Tag("long")
@EmbeddedServers
class ForeignSourceTest {
    @TempDir
    Path directory;

    private PairStage stage;
    /** Is stopped, and lacks the last ten writes. */
    private Member former;
    private Member active;

    @BeforeEach
    void switchOver() throws IOException {
        stage = new PairStage(directory);
        ManualPair pair = stage.pair(Product.OURS);
        former = pair.active();
        active = pair.backup();
        write(former, 1, 10);
        Waiting.until("the standby remembers its source", () -> Files.readString(Path.of(active.database() + ".understudy")).contains(former.remote()));
        pair.awaitReady();
        pair.switchOver();
        pair.awaitWritable();
        former.stop();
        write(active, 11, 20);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private void awaitLogAfter(Runnable cause, String text) {
        int logged = active.logText().length();
        cause.run();
        Waiting.until(PairStage.LIMIT, () -> active.logText().substring(logged).contains(text), active::toString);
    }

    private void restart() {
        active.stop();
        active.start();
    }

    private ServerProcess openVswitchInItsPlace() {
        return ServerProcess.plan(ServerKind.PEER, directory).database(former.database())
                .option("--remote=ptcp:" + former.address().getPort() + ":127.0.0.1").start();
    }

    /** A standby whose file was rewritten can look the same while it starts. */
    @Test
    void aStandbyThatCopiesRowsIsNotFollowed() throws IOException {
        String connected = former.remote() + ": connected to server";
        Files.delete(Path.of(former.database() + ".understudy"));
        awaitLogAfter(() -> former.start(List.of("--sync-from=" + active.remote(), "--sync-exclude-tables=Ledger:Mark")), connected);
        awaitSerials(former, numbers(1, 20));
        awaitLogAfter(this::restart, connected);
        active.control("understudy/promote", "--force");
        write(active, 21, 30);
        awaitSerials(former, numbers(1, 30));
    }

    @Test
    void openVswitchIsFollowedOnlyOnCommand() throws IOException {
        String refusal = "and this server has been in a pair";
        try (ServerProcess _ = openVswitchInItsPlace()) {
            Waiting.until(PairStage.LIMIT, () -> active.logText().contains(refusal), active::toString);
            write(active, 21, 30);
            awaitLogAfter(this::restart, refusal);
            assertEquals(numbers(1, 30), serials(active));
            active.control("understudy/demote");
            awaitLogAfter(this::restart, refusal);
            assertEquals(numbers(1, 30), serials(active));
            active.control("ovsdb-server/connect-active-ovsdb-server");
            awaitSerials(active, numbers(1, 10));
        }
    }

    @Test
    void theCommandDoesNotApplyToAServerThatAppearsLater() throws IOException, InterruptedException {
        active.control("ovsdb-server/connect-active-ovsdb-server");
        Thread.sleep(Duration.ofSeconds(6));
        try (ServerProcess _ = openVswitchInItsPlace()) {
            Waiting.until(PairStage.LIMIT, () -> active.logText().contains("and this server has been in a pair"), active::toString);
            assertEquals(numbers(1, 20), serials(active));
        }
    }

    @Test
    void aServerThatIsConfiguredAsActiveFollowsItOnCommand() throws IOException {
        try (ServerProcess _ = openVswitchInItsPlace()) {
            active.stop();
            awaitLogAfter(() -> active.start(List.of("--sync-from=" + former.remote(), "--active")), "and not retrying");
            active.control("ovsdb-server/connect-active-ovsdb-server");
            awaitSerials(active, numbers(1, 10));
        }
    }

    @Test
    void aRestartWithANewSourceIsNoCommand() throws IOException {
        try (ServerProcess _ = openVswitchInItsPlace()) {
            Member copy = stage.member(Product.OURS, "c");
            copy.start(List.of("--sync-from=" + former.remote()));
            awaitSerials(copy, numbers(1, 10));
            active.stop();
            awaitLogAfter(() -> active.start(List.of("--sync-from=" + copy.remote())), "and this server has been in a pair");
            assertEquals(numbers(1, 20), serials(active));
            active.control("ovsdb-server/connect-active-ovsdb-server");
            awaitSerials(active, numbers(1, 10));
        }
    }
}
