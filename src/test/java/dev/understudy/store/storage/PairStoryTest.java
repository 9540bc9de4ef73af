package dev.understudy.store.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.DatabaseFile.History;
import dev.understudy.support.Seed;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two files whose servers write, follow, compact, restart and take each other's place in any order: what a position stands for is the same in both, at any
 * time.
 */
class PairStoryTest {
    private static final long SEED = Seed.of(PairStoryTest.class);
    private static final int STORIES = 60;
    private static final int STEPS = 80;

    @TempDir
    Path directory;

    @Test
    void aPositionStandsForTheSameInBothFiles() {
        for (int i = 0; i < STORIES; i++) {
            long seed = SEED + i;
            try (Pair pair = new Pair(directory.resolve("a" + i), directory.resolve("b" + i), seed)) {
                for (int step = 0; step < STEPS; step++) {
                    pair.step();
                    pair.check("step " + step + " of " + Seed.replay(PairStoryTest.class, seed));
                }
            }
        }
    }

    private static final class Pair implements AutoCloseable {
        private final SplittableRandom random;
        private final Map<Position, String> contents = new HashMap<>();
        private long seeds;
        private Path activePath;
        private Path backupPath;
        private Stage active;
        private Stage backup;
        private long epoch;

        Pair(Path first, Path second, long seed) {
            random = new SplittableRandom(seed);
            seeds = seed << 20;
            activePath = first;
            backupPath = second;
            Stage.create(first);
            Stage.create(second);
            active = Stage.open(first, seeds++);
            backup = Stage.open(second, seeds++);
            remember();
        }

        private void remember() {
            contents.put(active.file().position(), active.contents());
        }

        void step() {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> write();
                case 3, 4, 5 -> follow();
                case 6, 7 -> apply(backup, between(backup.file().applied().index(), backup.file().position().index()));
                case 8 -> compact(random.nextBoolean() ? active : backup);
                case 9 -> fork();
                case 10 -> restart();
                default -> changeRoles();
            }
        }

        private long between(long from, long to) {
            return from + random.nextLong(to - from + 1);
        }

        private void write() {
            for (int i = random.nextInt(6); i >= 0; i--) {
                active.play(1);
                if (random.nextInt(3) == 0) {
                    active.passingChange();
                }
                remember();
            }
        }

        private void fork() {
            active.file().appendFork(++epoch, "server", "reason", 1);
            active.file().flush();
            remember();
        }

        private void follow() {
            LogView log = active.file().records().view();
            Position from = backup.file().position();
            if (from.index() < log.first().index()) {
                copy();
            } else if (from.index() < log.last().index()) {
                backup.file().appendVerbatim(log.read(from.index(), between(from.index() + 1, log.last().index()), 1 + random.nextInt(20_000)));
                backup.file().flush();
            }
        }

        private void copy() {
            Position at = active.file().position();
            backup.file().beginInstall(active.file().stateAt(at, Predecessor.NONE), at, "", 1).run();
            backup = reopened(backup, backupPath, Long.MAX_VALUE);
        }

        private static void apply(Stage stage, long index) {
            for (LogRecord record : stage.file().records().view().read(stage.file().applied().index(), index, Integer.MAX_VALUE)) {
                stage.file().apply(record);
            }
        }

        private void compact(Stage stage) {
            long released = stage == active ? backup.file().position().index() : backup.file().applied().index();
            long before = stage.file().records().view().first().index();
            stage.file().release(released);
            stage.compact(random.nextBoolean() ? History.KEPT : History.DROPPED);
            assertTrue(stage.file().records().view().first().index() <= Math.max(released, before));
        }

        private Stage reopened(Stage stage, Path path, long index) {
            stage.close();
            return Stage.openUpTo(path, seeds++, index);
        }

        private void restart() {
            if (random.nextBoolean()) {
                active = reopened(active, activePath, between(0, active.file().position().index()));
                apply(active, active.file().position().index());
            } else {
                backup = reopened(backup, backupPath, between(0, backup.file().position().index()));
            }
        }

        /** The backup becomes active; what the other one has beyond it is put aside. */
        private void changeRoles() {
            Position end = backup.file().position();
            LogView log = active.file().records().view();
            if (!log.holds(end)) {
                return;
            }
            if (random.nextBoolean() || active.file().recede(end) == null) {
                Database past = active.file().stateAt(end, Predecessor.NONE);
                active.file().adopt(past, end);
            }
            if (log.last().index() > end.index()) {
                Truncation.Discarded discarded = active.file().beginCut(end, "", 1).run();
                assertEquals(log.last().index() - end.index(), discarded.count());
            }
            apply(backup, end.index());
            Stage former = active;
            active = backup;
            backup = former;
            Path path = activePath;
            activePath = backupPath;
            backupPath = path;
            active = reopened(active, activePath, Long.MAX_VALUE);
            backup = reopened(backup, backupPath, between(0, end.index()));
            fork();
        }

        void check(String replay) {
            assertEquals(contents.get(active.file().position()), active.contents(), replay);
            assertEquals(contents.get(backup.file().applied()), backup.contents(), replay);
            LogView one = active.file().records().view();
            LogView other = backup.file().records().view();
            long from = Math.max(one.first().index(), other.first().index());
            long to = Math.min(one.last().index(), other.last().index());
            if (from <= to) {
                assertEquals(one.at(from), other.at(from), replay);
                List<LogRecord> mine = one.read(from, to, Integer.MAX_VALUE);
                List<LogRecord> theirs = other.read(from, to, Integer.MAX_VALUE);
                assertEquals(to - from, mine.size());
                for (int i = 0; i < mine.size(); i++) {
                    assertEquals(mine.get(i).position(), theirs.get(i).position(), replay);
                    assertArrayEquals(mine.get(i).text(), theirs.get(i).text(), replay);
                }
            }
        }

        @Override
        public void close() {
            active.close();
            backup.close();
        }
    }
}
