package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.storage.HistoryFiles;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code MonitorRandomTest} leaves out: a history that is forgotten, as a relay's is when its contents were wrong. */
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
}
