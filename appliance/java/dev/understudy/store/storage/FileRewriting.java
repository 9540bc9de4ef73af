package dev.understudy.store.storage;

import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.LogWriter;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecentRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * What is done to a database file as a whole: a {@link Compaction}, a conversion, a {@link Truncation}, an {@link SnapshotInstallation}; one at a time. Begun
 * by the database's writer, with everything written that was appended.
 */
final class FileRewriting {
    /** How many records a file has that holds a schema and a snapshot. */
    private static final long COMPACT_RECORDS = 2;

    private final OpenFile open;
    private final LogWriter log;
    private final AppliedDatabase memory;
    private final FileHealth health;
    private final AtomicBoolean busy = new AtomicBoolean();
    /** How many records the file had after the last compaction, or is taken to have had. */
    private long baseRecords = COMPACT_RECORDS;
    private long baseBytes;
    /** How long the last snapshot was, or a guess. */
    private long snapshotBytes;

    /** @param baseBytes how long the schema and the first transaction are */
    FileRewriting(OpenFile open, LogWriter log, AppliedDatabase memory, FileHealth health, long baseBytes) {
        this.open = open;
        this.log = log;
        this.memory = memory;
        this.health = health;
        this.baseBytes = baseBytes;
        this.snapshotBytes = baseBytes;
    }

    /** How many records were added since the last compaction. */
    long recordsSinceCompaction() {
        return Math.max(0, log.recordCount() - baseRecords);
    }

    /** How long the file was after the last compaction: its schema and its first transaction. */
    long baseBytes() {
        return baseBytes;
    }

    /**
     * Begins to write the file anew, with a snapshot instead of the records that led to it. Everything appended must have been flushed.
     *
     * @param snapshot the database as it is now
     * @param history whether the recent transactions stay in the file, so that clients may resume after a restart
     * @param differences whether records hold differences of columns, which a snapshot says as all others do
     */
    Compaction compact(DatabaseSnapshot snapshot, DatabaseFile.History history, String comment, long dateMs, boolean differences) throws IOException {
        requireFlushed();
        log.file().saveTail();
        beginRewriting();
        long allowance = history == DatabaseFile.History.KEPT ? Compaction.retainedBytes(log.file().length()) : 0;
        RecentRecords.Tail tail = memory.recent().newest(log.index().view(), allowance);
        return new Compaction(this, snapshot, tail, comment, dateMs, differences, snapshotBytes);
    }

    /** As {@link DatabaseFile#compact(String, long)}. */
    void compact(String comment, long dateMs, boolean differences) {
        try {
            compact(memory.database().snapshot(), DatabaseFile.History.DROPPED, comment, dateMs, differences).runAll();
        } catch (IOException e) {
            throw IoErrors.of(name() + ": compaction failed", e);
        }
    }

    /** As {@link DatabaseFile#beginCut}. */
    Truncation cut(Position end, String reason, long dateMs) {
        requireFlushed();
        LogView view = log.index().view();
        if (!view.holds(end)) {
            throw Truncation.unknown(name(), end, view);
        } else if (memory.applied().index() > end.index()) {
            throw new IllegalStateException(name() + ": cannot truncate: the database is at position " + memory.applied().text() + ", beyond " + end.text());
        }
        beginRewriting();
        return new Truncation(this, memory.database().snapshot(), memory.applied(), end, reason, dateMs);
    }

    /** As {@link DatabaseFile#beginInstall}. */
    SnapshotInstallation install(Database staged, Position position, String comment, long dateMs) {
        requireFlushed();
        beginRewriting();
        return new SnapshotInstallation(this, staged, position, comment, dateMs);
    }

    /** As {@link DatabaseFile#convert}. */
    Position convert(Conversion conversion, String comment, long dateMs, boolean differences) {
        requireFlushed();
        memory.requireApplied(log.position());
        Position position = log.positionAfter(conversion.schema().text());
        RecentRecords.Tail tail = new RecentRecords.Tail(position, log.file().length(), List.of());
        Compaction compaction = null;
        try {
            log.file().saveTail();
            beginRewriting();
            compaction = new Compaction(this, conversion.contents(), tail, comment, dateMs, differences, snapshotBytes);
            compaction.runAll();
        } catch (IOException e) {
            if (compaction == null || !compaction.isSwapped()) {
                throw IoErrors.of(name() + ": conversion failed", e);
            }
        }
        health.written();
        memory.replace(conversion.apply(), position);
        return position;
    }

    /** Sees to it that only one thing at a time is done to the file as a whole. */
    private void beginRewriting() {
        if (!busy.compareAndSet(false, true)) {
            throw new IllegalStateException(name() + ": the file is already being compacted, truncated or replaced");
        }
    }

    void endRewriting() {
        busy.set(false);
    }

    private void requireFlushed() {
        if (log.waitingBytes() > 0) {
            throw new IllegalStateException(name() + ": cannot rewrite the file while records are waiting to be written");
        }
    }

    String name() {
        return open.name();
    }

    Path path() {
        return open.path();
    }

    Disk disk() {
        return open.disk();
    }

    LogFile log() {
        return log.file();
    }

    ReentrantLock syncing() {
        return health.syncing();
    }

    /**
     * Uses another file from now on.
     *
     * @param retained the records of the old file that the new one has too
     * @param retainedAt where in the new file they begin
     */
    void switchTo(LogFile newLog, RecentRecords.Tail retained, long retainedAt) {
        long kept = log.position().index() - retained.start().index();
        if (kept < 0) {
            log.begin(newLog, retained.start(), COMPACT_RECORDS);
        } else {
            memory.recent().forgetUpTo(retained.start().index());
            log.move(newLog, retained.start(), retainedAt, COMPACT_RECORDS + kept);
        }
        baseRecords = log.recordCount();
        baseBytes = newLog.length();
        snapshotBytes = retainedAt;
        health.begin();
    }

    /** Uses another file, with another database, from now on. */
    void switchTo(LogFile newLog, Database other, Position position) throws IOException {
        LogFile old = log.file();
        health.syncing().lock();
        try {
            log.begin(newLog, position, COMPACT_RECORDS);
            memory.replace(other, position);
            baseRecords = COMPACT_RECORDS;
            baseBytes = newLog.length();
            snapshotBytes = newLog.length();
            health.begin();
            health.written();
        } finally {
            health.syncing().unlock();
        }
        old.close();
    }

    /** Removes the records after a position, durably. */
    void cut(Position end) {
        try {
            log.cut(end);
        } catch (IOException e) {
            throw health.writeFailed(e, 0, Long.MAX_VALUE);
        }
        health.sync(log);
    }

    LogView view() {
        return log.index().view();
    }

    /** The position after the last record. */
    Position position() {
        return log.position();
    }

    void failSync(IOException e) {
        health.syncFailed(e);
    }
}
