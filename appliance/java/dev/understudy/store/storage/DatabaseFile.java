package dev.understudy.store.storage;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.CutTail;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.Fork;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.LogWriter;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RecordIndex;
import dev.understudy.store.record.StoredRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/**
 * A database in a file of the peer's standalone format. Opening never changes the file. Transactions are added in two steps: {@link #append}
 * encodes one, {@link #flush} writes all that were appended, in one write; a batch whose write failed is forgotten by {@link #rewind}. All methods
 * are for the database's writer, except those that say otherwise. The threads that use this must not be interrupted: that closes the file.
 */
public final class DatabaseFile implements AutoCloseable {
    /** Ends the error about a file that ends within its snapshot. */
    public static final String INCOMPLETE_HINT = "; copy the file again or restore a backup; to start with an empty database instead, "
            + "move the file away and create a new one";

    private final OpenFile open;
    private final CutTail cutTail;
    private final boolean endsInSnapshot;
    private final LogWriter log;
    private final AppliedDatabase memory;
    private final FileHealth health;
    private final FileRewriting rewriting;
    private boolean columnDiffs;

    private DatabaseFile(OpenFile open, FileOptions options) {
        this.open = open;
        this.columnDiffs = options.columnDiffs();
        FileReplay replay = open.replay(options);
        this.memory = new AppliedDatabase(replay);
        this.health = new FileHealth(open.name());
        this.cutTail = open.tailOf(replay);
        this.endsInSnapshot = replay.lacksSnapshot() && !cutTail.isDamage();
        LogFile file = new LogFile(open.disk(), open.path(), open.channel(), replay.end(), cutTail);
        this.log = new LogWriter(file, replay.chain(), replay.index(), replay.recordCount());
        this.rewriting = new FileRewriting(open, log, memory, health, replay.baseBytes());
    }

    /**
     * Opens a file and reads it.
     *
     * @throws OvsdbException with the peer's text when it is locked, missing, unreadable, not a standalone database, or its first record is damaged;
     *     and when it {@linkplain #isIncomplete ends within its snapshot}
     */
    public static DatabaseFile open(Path given, FileOptions options) {
        DatabaseFile file = new DatabaseFile(OpenFile.open(given, options), options);
        if (file.endsInSnapshot) {
            file.close();
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, given + ": the file is incomplete: it ends within its first data record, which holds the whole "
                    + "database after a compaction (" + file.cutTail.reason().getMessage() + ")" + INCOMPLETE_HINT);
        }
        file.open.report(file.cutTail);
        return file;
    }

    /** Whether {@link #open} failed because the file ends within its snapshot. */
    public static boolean isIncomplete(OvsdbException failure) {
        return failure.details().endsWith(INCOMPLETE_HINT);
    }

    /**
     * Opens a file and reads it all.
     *
     * @throws OvsdbException as {@link #open}, and also when there is an end that does not count
     */
    public static DatabaseFile openWhole(Path given, FileOptions options) {
        DatabaseFile file = new DatabaseFile(OpenFile.open(given, options), options);
        if (file.cutTail != null) {
            file.close();
            throw file.cutTail.reason();
        }
        return file;
    }

    /** The database, as the records of the file made it, up to {@link #applied}. */
    public Database database() {
        return memory.database();
    }

    /** The end of the file that did not count when it was opened, or null. */
    public CutTail cutTail() {
        return cutTail;
    }

    /** That end if it was damaged, until somebody has removed the copy of it; else null. Any thread that may wait for the disk. */
    public CutTail damage() {
        return cutTail != null && cutTail.isDamage() && (log.file().hasTail() || Files.exists(cutTail.copyOf(open.path()))) ? cutTail : null;
    }

    /** The position after the last record, written or appended. */
    public Position position() {
        return log.position();
    }

    /** The position up to which records are applied to the database. */
    public Position applied() {
        return memory.applied();
    }

    /** Where the records lie that are written. Any thread may have it. */
    public RecordIndex records() {
        return log.index();
    }

    /** The beginnings of epochs among the records that are applied and that the file had when it was opened or has got since; oldest first. */
    public List<Fork> forks() {
        return memory.forks();
    }

    /** The recent transactions, oldest first; each led from the position of the one before it, the first from {@link #historyStart}. */
    public List<HistoryEntry> history() {
        return memory.recent().history();
    }

    /** The position before the first transaction of {@link #history}. */
    public Position historyStart() {
        return memory.recent().start();
    }

    /** What is wrong with the file now: why it cannot be written or relied on; null when all is well. Any thread. */
    public OvsdbException failure() {
        return health.failure();
    }

    /** Whether {@link #failure} lasts until a compaction has written the file anew. Any thread. */
    public boolean needsRewriting() {
        return health.needsRewriting();
    }

    /**
     * Finds out what became of the file on its disk without being told. Any thread that may wait for the disk.
     *
     * @return whether its name still leads to it: otherwise what is written outlives neither this process nor a power failure
     */
    public boolean look() {
        if (health.failure() != null) {
            health.look(open.room());
        }
        return !log.file().isGone();
    }

    /** How many bytes its disk can take. Any thread that may wait for the disk. */
    public long roomBytes() {
        return open.room();
    }

    /** As {@link KeptFiles#discarded(Path)}. Any thread that may wait for the disk. */
    public List<Path> discarded() {
        return KeptFiles.discarded(open.path().toAbsolutePath());
    }

    /** How many records the file has, the schema's included. */
    public long recordCount() {
        return log.recordCount();
    }

    /** How many records were added since the last compaction. */
    public long recordsSinceCompaction() {
        return rewriting.recordsSinceCompaction();
    }

    /** How long the file is. Any thread. */
    public long sizeBytes() {
        return log.file().length();
    }

    /** How long the file was after the last compaction: its schema and its first transaction. */
    public long baseBytes() {
        return rewriting.baseBytes();
    }

    /**
     * Encodes a transaction, to be written by {@link #flush}. One that changed nothing that outlives the server makes no record and leaves
     * the position as it is.
     *
     * @return the position after it
     */
    public Position append(Changes changes, Provenance provenance) {
        if (!changes.isPersistent()) {
            return log.position();
        }
        memory.requireApplied(log.position());
        int start = log.waitingBytes();
        Position position = log.append(changes, provenance, columnDiffs);
        memory.executed(position, changes, provenance, log.waitingBytes() - start);
        return position;
    }

    /**
     * Encodes the record that says that an epoch begins, to be written by {@link #flush}. It changes nothing in the database; if that has come as far
     * as the log, it is taken to be applied.
     *
     * @return the position after it
     */
    public Position appendFork(long epoch, String active, String reason, long dateMs) {
        Position parent = log.position();
        Fork fork = new Fork(parent, epoch, active, reason, dateMs);
        int start = log.waitingBytes();
        Position position = log.append(fork);
        if (memory.applied().equals(parent)) {
            memory.executed(position, fork, log.waitingBytes() - start);
        }
        return position;
    }

    /**
     * Adds records as they stand in another file, to be written by {@link #flush}; all or none. The database stays as it is until {@link #apply}.
     *
     * @throws OvsdbException when one does not lead from the position before it to the one that it states
     */
    public void appendVerbatim(List<LogRecord> records) {
        Position before = log.position();
        int start = log.waitingBytes();
        try {
            records.forEach(log::append);
        } catch (RuntimeException | Error e) {
            log.rewind(before, start);
            throw e;
        }
    }

    /**
     * Applies the record after {@link #applied} to the database.
     *
     * @return what it changed, which may be nothing
     * @throws OvsdbException when it does not fit the database; nothing is changed then
     */
    public HistoryEntry apply(LogRecord record) {
        return memory.apply(record);
    }

    /** Uses another object that holds the same database from now on. */
    public void adopt(Database same) {
        adopt(same, memory.applied());
    }

    /** Uses another object, which holds the database as it was at a position up to {@link #applied}, from now on. */
    public void adopt(Database past, Position position) {
        memory.use(past, position);
    }

    /** Frees the rows and the recent transactions. Until another database is adopted or installed, nothing may be applied, appended or compacted. */
    public void unload(Database empty) {
        memory.recent().reset(memory.applied());
        adopt(empty);
    }

    /**
     * Brings the database back to where it was at an earlier position, if what came after is at hand. The log stays as it is.
     *
     * @return what that changed, as one transaction; null, and nothing happened, when only {@link #stateAt} helps
     */
    public Changes recede(Position position) {
        return memory.recede(position);
    }

    /**
     * Reads the database as it was at an earlier position. Takes a time that grows with the file; any thread, while the file is neither cut nor written anew.
     *
     * @return it, of the same {@link DatabaseSchema} object, for {@link #adopt(Database, Position)}
     * @throws OvsdbException when the file does not have that position or cannot be read
     */
    public Database stateAt(Position position, Predecessor predecessor) {
        LogView view = log.index().view();
        if (!view.holds(position)) {
            throw Truncation.unknown(name(), position, view);
        }
        return open.stateAt(position, view.end(position.index()), log.file().channel(), memory.database().schema(), predecessor);
    }

    /** The records up to an index, which must be written. */
    public StoredRecords stored(long index) {
        LogFile written = log.file();
        long end = log.index().view().end(index);
        return (visitor, afterRecord) -> {
            try (RecordFile records = RecordFile.openChecked(open.path(), EnumSet.of(FileKind.STANDALONE))) {
                if (log.file() != written || !written.isInPlace() || !records.next()) {
                    return false;
                }
                records.verify();
                while (records.end() < end && records.next()) {
                    records.visit(visitor);
                    afterRecord.run();
                }
                return true;
            }
        };
    }

    /** Transactions up to an index are not taken back any more; at first, none are ever. Compactions keep the records of the others. */
    public void release(long index) {
        memory.recent().release(index);
    }

    /** Lets records hold differences of columns from now on. */
    public void enableColumnDiffs() {
        columnDiffs = true;
    }

    /** Forgets the transactions that were appended and not written. */
    public void rewind() {
        log.rewind(log.written(), 0);
        memory.rewind(log.written());
    }

    /**
     * Writes what was appended. After that it outlives this process, and after the next {@link #sync} a power failure.
     *
     * @throws OvsdbException when it failed, with nothing of it in the file; what was appended stays so until {@link #rewind}
     */
    public void flush() {
        if (log.waitingBytes() == 0) {
            return;
        }
        try {
            log.flush();
        } catch (IOException e) {
            throw health.writeFailed(e, log.waitingBytes(), open.room());
        }
        health.written();
        log.trim(memory.recent().start());
    }

    /**
     * Returns when all that was flushed before the call outlives a power failure. Any thread but the writer, whom a compaction may be waiting for.
     *
     * @throws OvsdbException when that cannot be promised. From then on nothing can, since the system may have dropped what it
     *     could not write, until a compaction has written the file anew
     */
    public void sync() {
        health.sync(log);
    }

    /** What becomes of the recent transactions when a file is compacted. */
    public enum History {
        /** They stay in the file behind a snapshot of the past, as many as take a small part of it. */
        KEPT,
        /** They go: the file then is as small as can be, as after the peer's compaction. */
        DROPPED
    }

    /**
     * Begins to write the file anew, with a snapshot instead of the records that led to it. Everything appended must have been flushed.
     *
     * @param snapshot the database as it is now
     * @param history whether the recent transactions stay in the file, so that clients may resume after a restart
     */
    Compaction compact(DatabaseSnapshot snapshot, History history, String comment, long dateMs) throws IOException {
        return rewriting.compact(snapshot, history, comment, dateMs, columnDiffs);
    }

    /**
     * Writes the file anew, with a snapshot instead of all records that led to it, and returns when that is durable. For when nobody else uses
     * the file; everything appended must have been flushed.
     *
     * @throws OvsdbException when it failed; the file then is as it was, or is the new one and may not outlive a power failure
     */
    public void compact(String comment, long dateMs) {
        rewriting.compact(comment, dateMs, columnDiffs);
    }

    /**
     * Begins to put the records after a position aside and to remove them. On the writer; everything appended must have been flushed, and the database
     * must not have come beyond that position.
     *
     * @param reason for people; may be empty
     * @throws OvsdbException when the file does not have that position
     * @throws IllegalStateException while the file is compacted, cut or replaced
     */
    public Truncation beginCut(Position end, String reason, long dateMs) {
        return rewriting.cut(end, reason, dateMs);
    }

    /**
     * Begins to replace the file by one that holds another database, whatever its schema. On the writer; everything appended must have been flushed.
     *
     * @param staged the other database; nobody else may use it before the end
     * @param position where it is
     * @throws IllegalStateException while the file is compacted, cut or replaced
     */
    public SnapshotInstallation beginInstall(Database staged, Position position, String comment, long dateMs) {
        return rewriting.install(staged, position, comment, dateMs);
    }

    /**
     * Replaces the file by one with another schema and the same database converted to it. Takes a time that grows with the database; the
     * writer must not change the database meanwhile.
     *
     * @param conversion of {@link #database}; it is applied once the new file is in place
     * @return the position after the conversion, which clients of the old schema do not know. The new file may not last if {@link #failure} says so
     * @throws OvsdbException when it failed; the file is then as it was
     */
    public Position convert(Conversion conversion, String comment, long dateMs) {
        return rewriting.convert(conversion, comment, dateMs, columnDiffs);
    }

    /** The position that {@link #convert} to a schema would lead to now. */
    public Position positionAfterConversion(DatabaseSchema schema) {
        return log.positionAfter(schema.text());
    }

    /**
     * Removes the oldest of the files that keep what was put aside or replaced here ({@link KeptFiles}). Any thread.
     *
     * @param dateMs the present time, in ms since 1970
     */
    public void tidyKept(long dateMs) {
        KeptFiles.tidy(open.path(), open.disk(), dateMs);
    }

    /**
     * Keeps a copy of the file as it is now, since something else is to take the place of what it holds. Takes a time that grows with the file; any thread.
     *
     * @param dateMs the present time, in ms since 1970
     * @return the copy
     * @throws OvsdbException "I/O error" when there is none
     */
    public Path keep(long dateMs) {
        try {
            return KeptFiles.copy(log.file(), open.disk(), dateMs);
        } catch (IOException e) {
            throw IoErrors.of(open.name() + ": cannot save a copy of the file before replacing its contents", e);
        }
    }

    String name() {
        return open.name();
    }

    /**
     * Closes the file, without writing what is not flushed, and releases its lock. A {@link Compactor} and a {@link Syncer} of the file must have been
     * closed before, in this order.
     */
    @Override
    public void close() {
        open.close(log.file().channel());
    }
}
