package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Database;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.Fork;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RandomStory;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Files of servers that took each other's place are files like any others to the peer's programs, and what those add is followed by ours. */
@Timeout(120)
class PeerLogTest {
    private static final long SEED = Seed.of(PeerLogTest.class);
    private static final Position AT = new Position(UuidAtom.of(1, 2), 77, UuidAtom.of(3, 4));

    @TempDir
    Path directory;

    private Path created(String name) {
        Path path = directory.resolve(name);
        Stage.create(path);
        return path;
    }

    private static String showLog(String program, Path path, String... options) {
        return Program.of(program, "show-log").with(options).with(path.toString()).output();
    }

    /** Both tools must show a file alike; returns what they show. */
    private static String shownAlike(Path path) {
        String theirs = showLog(ServerKind.PEER.tool(), path);
        assertEquals(theirs, showLog(ServerKind.OURS.tool(), path));
        return theirs;
    }

    /** Lets the peer's server serve a file and add to it, and ours go on from there. */
    private void assertServed(Path path, Database contents) throws Exception {
        PeerToolTest.assertPeerReads(path, contents);
        Position before;
        try (Stage stage = Stage.open(path, SEED)) {
            before = stage.file().position();
        }
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, directory).database(path).start(); JsonRpcClient client = server.connect()) {
            client.transact("['Story',{'op':'insert','table':'Root','row':{'name':'by the peer','number':-5}}]");
            assertFalse(server.logText().contains("|ERR|"), server.logText());
        }
        try (Stage stage = Stage.open(path, SEED + 1)) {
            assertEquals(before.index() + 1, stage.file().position().index());
            assertEquals(before.lineage(), stage.file().position().lineage());
            stage.play(3);
            PeerToolTest.assertPeerReads(path, stage.database());
        }
    }

    @Test
    void aReignIsShownAndPassedOver() throws Exception {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.file().appendFork(1, "north", "", 1_700_000_000_000L);
            stage.play(3);
            stage.file().appendFork(2, "south \"2\"", "promoted by a person\n", 1_700_000_000_000L);
            stage.file().flush();
            String log = shownAlike(path);
            assertTrue(log.contains("record 1: 2023-11-14 22:13:20.000 \"active server: north, epoch 1\"\n"), log);
            assertTrue(log.contains("record 5: 2023-11-14 22:13:20.000 \"active server: south \"2\", epoch 2: promoted by a person"), log);
            stage.compact(DatabaseFile.History.KEPT);
            stage.play(2);
            shownAlike(path);
        }
        try (Stage stage = Stage.open(path, SEED)) {
            PeerToolTest.assertPeerReads(path, stage.database());
            assertEquals(List.of(1L, 2L), stage.file().forks().stream().map(Fork::epoch).toList());
        }
        try (Stage stage = Stage.open(path, SEED)) {
            assertServed(closed(stage, path), stage.database());
        }
    }

    private static Path closed(Stage stage, Path path) {
        stage.close();
        return path;
    }

    @Test
    void aFileThatWasCutAndWhatWasCutOffAreRead() throws Exception {
        Path path = created("db");
        try (Stage stage = Stage.open(path, SEED)) {
            stage.play(10);
            Position end = stage.file().position();
            stage.play(4);
            stage.file().recede(end);
            Path aside = stage.file().beginCut(end, "north does not have them", 1_700_000_000_000L).run().file();
            String log = shownAlike(aside);
            assertTrue(log.startsWith("record 0: \"Story\" schema, version=\"1.2.3\", cksum=\"1 2\"\n"), log);
            assertTrue(log.contains("record 1: 2023-11-14 22:13:20.000 \"4 records discarded from db after " + end.text()
                    + ": north does not have them\"\n"), log);
            assertEquals(6, log.lines().filter(line -> line.startsWith("record ")).count(), log);
            assertTrue(showLog(ServerKind.PEER.tool(), aside, "-mm").contains("Root"));
            stage.file().appendFork(3, "south", "", 1_700_000_000_000L);
            stage.file().flush();
            shownAlike(path);
            assertServed(closed(stage, path), stage.database());
        }
    }

    @Test
    void aCopyThatWasInstalledAndTheFileThatWasReplacedAreRead() throws Exception {
        Path path = created("db");
        Database staged = RandomStory.empty(SEED);
        RandomStory story = new RandomStory(SEED, staged, 20);
        for (int i = 0; i < 40; i++) {
            story.next();
        }
        try (Stage stage = Stage.open(path, SEED + 2)) {
            stage.play(10);
            String before = stage.contents();
            Path kept = stage.file().beginInstall(staged, AT, "copied from north", 1_700_000_000_000L).run();
            assertTrue(shownAlike(path).endsWith("record 1: 2023-11-14 22:13:20.000 \"copied from north\"\n"));
            assertServed(closed(stage, path), staged);
            try (Stage old = Stage.open(kept, SEED + 3)) {
                assertEquals(before, old.contents());
            }
            try (Stage old = Stage.open(kept, SEED + 3)) {
                assertServed(closed(old, kept), old.database());
            }
        }
        assertEquals(0, Program.of(ServerKind.OURS.tool(), "compact", path.toString()).run().status());
        assertEquals(0, Program.of(ServerKind.PEER.tool(), "compact", path.toString()).run().status());
        assertTrue(Files.size(path) > 0);
    }
}
