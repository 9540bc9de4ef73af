package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The current libovsdb in leader-only mode, as ovn-kubernetes, kube-ovn and Incus use it. */
@Tag("release")
class LibovsdbTest {
    private static final Path CLIENT = Path.of("target/libovsdb/leader").toAbsolutePath();
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);
    private static final String MODEL = "--pair-model=clustered";

    @TempDir
    Path directory;

    private PairStage stage;
    private Member a;
    private Member b;

    @BeforeAll
    static void build() {
        Program.of(Path.of("src/test/bin/build-libovsdb-client").toAbsolutePath().toString(), CLIENT.getParent().toString()).limit(BUILD_LIMIT).output();
    }

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
        a = stage.member(Product.OURS, "a");
        b = stage.member(Product.OURS, "b");
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private Program.Running client() {
        return Program.of(CLIENT.toString(), b.remote(), a.remote()).in(directory).start();
    }

    private static void awaitReplica(Program.Running client, int last, Member server) {
        String line = "has " + numbers(1, last).toString().replace(",", "") + " from " + server.remote() + "\n";
        Waiting.until(PairStage.LIMIT, () -> client.outSoFar().endsWith(line), () -> line + "is missing: " + client.outSoFar() + client.errSoFar() + server);
    }

    private void write(Program.Running client, int serial, Member server) throws IOException {
        awaitReplica(client, serial - 1, server);
        Files.createFile(directory.resolve("write-" + serial));
        awaitReplica(client, serial, server);
    }

    private static void awaitInSync(Member active) {
        Waiting.until(PairStage.LIMIT, () -> control(active, "understudy/status").contains("1 backup in sync"), active::toString);
    }

    @Test
    void itFollowsTheActiveServerThroughSwitchoversAndAKill() throws IOException {
        a.start(List.of(MODEL, "--server-name=a", "--sync-from=" + b.remote(), "--active"));
        // The client connects before the servers have met.
        try (Program.Running client = client()) {
            write(client, 1, a);
            b.start(List.of(MODEL, "--server-name=b", "--sync-from=" + a.remote()));
            awaitInSync(a);
            a.control("understudy/switchover");
            write(client, 2, b);
            awaitInSync(b);
            b.kill();
            a.control("understudy/promote", "--force");
            write(client, 3, a);
            b.start();
            awaitInSync(a);
            a.control("understudy/switchover");
            write(client, 4, b);
        }
        awaitSerials(a, numbers(1, 4));
    }

    /** The client gets everything from a server that does not know its id, and then returns to one that does. */
    @Test
    void itDoesNotResumeFromAnIdThatAServerHasRejected() throws IOException {
        a.start(List.of());
        Files.copy(a.database(), b.database(), StandardCopyOption.REPLACE_EXISTING);
        try (Program.Running client = client()) {
            write(client, 1, a);
            b.start(List.of());
            a.stop();
            awaitReplica(client, 0, b);
            a.start();
            b.stop();
            awaitReplica(client, 1, a);
        }
        assertEquals(numbers(1, 1), PairStage.serials(a));
    }
}
