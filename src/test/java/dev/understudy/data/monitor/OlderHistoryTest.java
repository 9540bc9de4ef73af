package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.storage.HistoryFiles;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code MonitorRandomTest} leaves out: a history that is forgotten, as a relay's is when its contents were wrong, and a large transaction. */
class OlderHistoryTest {
    private static final int ENOUGH_FOR_THE_STORE = 1_000;

    @TempDir
    Path directory;

    private final TheatreDatabase db = new TheatreDatabase(new Random(1), new History(UuidAtom.of(77, 1), 2, 1 << 20));
    private int rows;

    private UuidAtom commit(OlderHistory older, int count) {
        for (int i = 0; i < count; i++) {
            db.commit(it -> it.insert("U", ++rows));
            older.write();
        }
        return db.history.head().id();
    }

    @Test
    void nobodyResumesFromAForgottenTransaction() {
        HistoryFiles files = HistoryFiles.temporary(directory, () -> 0);
        OlderHistory older = db.monitors.extendHistory(files);
        UuidAtom early = commit(older, ENOUGH_FOR_THE_STORE);
        UuidAtom last = commit(older, 5);
        assertNotNull(older.find(early, db.moment()));

        db.history.forget();
        assertNull(older.find(early, db.moment()));
        UuidAtom repaired = commit(older, 1);
        assertNull(older.find(last, db.moment()));
        commit(older, 5);
        older.releaseIdle(0);
        older.releaseIdle(Long.MAX_VALUE);
        assertNull(older.find(early, db.moment()));
        assertNull(older.find(last, db.moment()));
        assertNotNull(older.find(repaired, db.moment()));
        files.delete();
    }

    /** The packed rows take half of what the store may encode at once, and their values as objects twice that limit. */
    @Test
    void aDeleteIsLeftOutByItsUnpackedSize() {
        HistoryFiles files = HistoryFiles.temporary(directory, () -> 0);
        OlderHistory older = new Monitors(db.history, MonitorLimits.DEFAULT, new MemoryBudget(4 << 20)).extendHistory(files);
        db.commit(it -> IntStream.range(0, 300).forEach(row -> it.insert("T", row, "m", IntStream.range(0, 15)
                .mapToObj(key -> "['k%03d-%d','v%1$03d-%2$d']".formatted(row, key)).collect(Collectors.joining(",", "['map',[", "]]")))));
        UuidAtom before = commit(older, ENOUGH_FOR_THE_STORE);
        db.commit(it -> IntStream.range(0, 300).forEach(row -> it.delete("T", row)));
        UuidAtom after = commit(older, 1);
        commit(older, 5);
        assertNotNull(older.find(after, db.moment()));
        assertNull(older.find(before, db.moment()));
        files.delete();
    }
}
