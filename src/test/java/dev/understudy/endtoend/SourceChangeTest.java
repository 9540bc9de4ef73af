package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that is told to follow a server of another kind than before, by a command, or by its options if it was in no pair. */
@Tag("long")
@EmbeddedServers
class SourceChangeTest {
    @TempDir
    Path directory;

    private PairStage stage;

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private static void follow(Member backup, Member source) throws IOException {
        backup.control("ovsdb-server/set-active-ovsdb-server", source.remote());
        backup.control("ovsdb-server/connect-active-ovsdb-server");
    }

    private static void awaitReplicating(Member backup, Member source) throws IOException {
        String wanted = "state: backup\nreplicating: " + source.remote();
        Waiting.until(PairStage.LIMIT, () -> control(backup, "ovsdb-server/sync-status").startsWith(wanted), backup::toString);
        assertFalse(Contents.LEDGER.isWritable(backup), "it takes writes");
    }

    @Test
    void aBackupOfOursFollowsAServerOfThePeerAndReturns() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member peer = stage.member(Product.PEER, "c");
        peer.start(List.of());
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
        write(peer, 101, 110);

        follow(pair.backup(), peer);
        awaitSerials(pair.backup(), numbers(101, 110));
        awaitReplicating(pair.backup(), peer);
        write(peer, 111, 120);
        awaitSerials(pair.backup(), numbers(101, 120));
        write(pair.active(), 11, 20);

        follow(pair.backup(), pair.active());
        awaitSerials(pair.backup(), numbers(1, 20));
        pair.awaitReady();
        pair.switchOver();
        pair.awaitWritable();
        assertEquals(numbers(1, 20), serials(pair.active()));
    }

    /** What it has is a copy, so a copy of something else may take its place, also after a restart; the file that was there is kept. */
    @Test
    void aBackupOfThePeersServerFollowsOneOfOursWhateverThatHas() throws IOException {
        Member peer = stage.member(Product.PEER, "c");
        Member ours = stage.member(Product.OURS, "a");
        Member backup = stage.member(Product.OURS, "b");
        peer.start(List.of());
        ours.start(List.of());
        write(peer, 101, 110);
        write(ours, 1, 10);
        backup.start(List.of("--sync-from=" + peer.remote()));
        awaitSerials(backup, numbers(101, 110));
        awaitReplicating(backup, peer);

        backup.stop();
        backup.start(List.of("--sync-from=" + ours.remote()));
        awaitSerials(backup, numbers(1, 10));
        awaitReplicating(backup, ours);
        assertEquals(1, files(backup, ".replaced-").size(), backup::toString);
        write(ours, 11, 20);
        awaitSerials(backup, numbers(1, 20));

        follow(backup, peer);
        awaitSerials(backup, numbers(101, 110));
        backup.control("ovsdb-server/disconnect-active-ovsdb-server");
        write(backup, 111, 112);
        follow(backup, ours);
        Waiting.until(PairStage.LIMIT, () -> control(backup, "ovsdb-server/sync-status").contains("replicating: "), backup::toString);
        awaitSerials(backup, numbers(1, 20));
        assertFalse(files(backup, ".discarded-").isEmpty(), "what was written here is gone: " + backup);
    }

    /** The peer's server has no part in it, so this one sees to it that nothing is thrown away. */
    @Test
    void whatWasWrittenHereIsKeptWhenAServerOfThePeerTakesOver() throws IOException {
        Member peer = stage.member(Product.PEER, "c");
        Member ours = stage.member(Product.OURS, "a");
        peer.start(List.of());
        ours.start(List.of());
        write(peer, 101, 110);
        write(ours, 1, 10);
        follow(ours, peer);
        awaitSerials(ours, numbers(101, 110));
        List<Path> kept = files(ours, ".replaced-");
        assertEquals(1, kept.size(), ours::toString);
        String log = dev.understudy.support.Program.of(ServerKind.PEER.tool(), "-mm", "show-log", kept.getFirst().toString()).output();
        assertTrue(log.contains("serial=7"), log);
        ours.stop();
        ours.start();
        write(peer, 111, 120);
        follow(ours, peer);
        awaitSerials(ours, numbers(101, 120));
        assertEquals(kept, files(ours, ".replaced-"), "a copy of a copy was kept");
    }

    /** Whoever follows such a backup cannot share its records, and follows it by its monitors. */
    @Test
    void aReplicaOfABackupOfThePeersServer() throws IOException {
        Member peer = stage.member(Product.PEER, "c");
        Member backup = stage.member(Product.OURS, "b");
        Member replica = stage.member(Product.OURS, "r");
        peer.start(List.of());
        write(peer, 1, 10);
        backup.start(List.of("--sync-from=" + peer.remote()));
        awaitSerials(backup, numbers(1, 10));
        replica.start(List.of("--replica", "--sync-from=" + backup.remote()));
        awaitSerials(replica, numbers(1, 10));
        write(peer, 11, 20);
        awaitSerials(replica, numbers(1, 20));
        peer.stop();
        backup.control("ovsdb-server/disconnect-active-ovsdb-server");
        write(backup, 21, 30);
        awaitSerials(replica, numbers(1, 30));
        Waiting.until(PairStage.LIMIT, () -> control(backup, "understudy/status").contains("  replica  "), replica::toString);
        write(backup, 31, 40);
        awaitSerials(replica, numbers(1, 40));
    }
}
