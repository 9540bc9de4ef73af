package dev.understudy.store.storage;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RecordWriter;
import dev.understudy.store.record.RowVisitor;
import dev.understudy.store.record.SnapshotWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the last records of a file aside and then removes them. Two steps: {@link #save}, which may be long, on any thread; {@link #finish}, short, on the
 * writer. Nothing is removed before it is durable elsewhere; when anything fails, or the power goes, there is one copy or two. Must be closed.
 */
public final class Truncation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("storage");
    /** How many digits of a lineage are enough for a name. */
    private static final int LINEAGE_DIGITS = 8;
    /** How many names for the records put aside are tried. */
    private static final int NAMES_LIMIT = 1000;
    private static final int READ_BYTES = 256 << 10;
    /** The size of the filter that finds the touched rows. Another row that shares a bit is saved too, which does no harm. */
    private static final int FILTER_INDEX_BITS = 23;
    /** Stands between the number of records and the name of the database's file. */
    static final String DISCARDED = " records discarded from ";

    private final FileRewriting file;
    private final LogView log;
    /** The database as it was at a position up to the cut. */
    private final DatabaseSnapshot memory;
    private final Position applied;
    private final Position end;
    private final String reason;
    private final long dateMs;
    private boolean saved;

    /**
     * Records that were put aside, in a file of their own: a schema, a remark with the position before them and the rows that they
     * touch, and the records as they were. {@link DiscardedFile} reads it.
     *
     * @param count how many they are
     */
    public record Discarded(Path file, long count) {}

    Truncation(FileRewriting file, DatabaseSnapshot memory, Position applied, Position end, String reason, long dateMs) {
        this.file = file;
        this.log = file.view();
        this.memory = memory;
        this.applied = applied;
        this.end = end;
        this.reason = reason;
        this.dateMs = dateMs;
    }

    /**
     * Makes a durable copy of the records that are to be removed.
     *
     * @param losesWrites whether they may include acknowledged writes; see {@link KeptFiles}
     * @throws OvsdbException "I/O error" when it cannot be made
     */
    public Discarded save(boolean losesWrites) {
        Path directory = FilePaths.directory(file.path());
        try {
            Path temporary = Path.of(name(1, false) + ".tmp");
            file.disk().delete(temporary);
            write(temporary);
            Path target = take(temporary, losesWrites);
            file.disk().syncDirectory(directory);
            saved = true;
            LOG.info("{}: discarding {} records that the active server lacks (after position {}); they are saved, and to review them, run: "
                    + "understudy replay {}", file.name(), count(), end.text(), FilePaths.shellWord(target));
            return new Discarded(target, count());
        } catch (IOException e) {
            throw IoErrors.of(file.name() + ": cannot save the discarded records to a file", e);
        }
    }

    private long count() {
        return log.last().index() - end.index();
    }

    /** Returns its length. */
    private long writeHead(FileChannel out) throws IOException {
        SnapshotWriter.Rows before = rowsBefore();
        String comment = count() + DISCARDED + file.path().getFileName() + " after " + end.text() + (reason.isEmpty() ? "" : ": " + reason);
        return new SnapshotWriter(out).write(memory.schema(), before == null ? (text, afterRow) -> { } : before, before == null ? null : end, comment, dateMs,
                bytes());
    }

    /**
     * The rows that the records touch, as they were before: without them, a record that holds differences means nothing. Null when the records do not fit the
     * database: then they are kept for people, and not to be repeated.
     */
    private SnapshotWriter.Rows rowsBefore() {
        try {
            return followToEnd();
        } catch (OvsdbException | JsonException e) {
            LOG.warn("{}: cannot decode the discarded records after {}: {}; saving them, but they cannot be replayed"
                    + "; repeat those changes by hand if you need them", file.name(), end.text(), e.getMessage());
            return null;
        }
    }

    /** The rows come straight from the snapshot, except for those that records between it and the cut have changed. */
    private SnapshotWriter.Rows followToEnd() {
        BitSet touched = new BitSet();
        forEachName(end.index(), log.last().index(), (table, uuid) -> touched.set(bit(uuid)));
        Map<TableSchema, Set<UuidAtom>> outdated = new HashMap<>();
        forEachName(applied.index(), end.index(), (table, uuid) -> {
            if (touched.get(bit(uuid))) {
                outdated.computeIfAbsent(table, key -> new HashSet<>()).add(uuid);
            }
        });
        FollowedRows followed = FollowedRows.of(memory, outdated);
        forEachRecord(applied.index(), end.index(), record -> followed.follow(record.reader(), outdated, _ -> { }));
        return (text, afterRow) -> memory.tables().forEach(table -> {
            Set<UuidAtom> skipped = outdated.getOrDefault(table.schema(), Set.of());
            boolean[] isOpen = new boolean[1];
            Consumer<Row> writer = row -> {
                if (!isOpen[0]) {
                    text.name(table.schema().encodedName()).beginObject();
                    isOpen[0] = true;
                }
                RecordWriter.writeRow(text, table.schema(), row);
                afterRow.run();
            };
            table.forEach(row -> {
                if (touched.get(bit(row.uuid())) && !skipped.contains(row.uuid())) {
                    writer.accept(row);
                }
            });
            followed.ofTable(table.schema()).values().forEach(writer);
            if (isOpen[0]) {
                text.endObject();
            }
        });
    }

    private static int bit(UuidAtom row) {
        return (int) ((row.high() * 31 + row.low()) * 0x9E3779B97F4A7C15L >>> Long.SIZE - FILTER_INDEX_BITS);
    }

    private void forEachName(long after, long upTo, BiConsumer<TableSchema, UuidAtom> consumer) {
        forEachRecord(after, upTo, record -> RecordFile.visit(record.reader(), new RowVisitor(memory.schema()) {
            @Override
            protected void row(TableSchema table, UuidAtom uuid, JsonReader value) {
                consumer.accept(table, uuid);
                value.skipValue();
            }
        }));
    }

    private void forEachRecord(long after, long upTo, Consumer<LogRecord> consumer) {
        for (long at = after; at < upTo; ) {
            List<LogRecord> records = log.read(at, upTo, READ_BYTES);
            if (records.isEmpty()) {
                throw new IllegalStateException(file.name() + ": discarded records disappeared before they could be saved");
            }
            records.forEach(consumer);
            at += records.size();
        }
    }

    private Path name(int attempt, boolean isLost) {
        String records = log.last().lineage().toString().substring(0, LINEAGE_DIGITS) + "-" + (end.index() + 1) + "-" + log.last().index();
        return KeptFiles.discarded(file.path(), records, attempt, isLost);
    }

    private void write(Path temporary) throws IOException {
        try (FileChannel out = file.disk().open(temporary, EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
            LogFile.transfer(file.log().channel(), start(), bytes(), out, writeHead(out));
            out.force(true);
        } catch (IOException e) {
            file.disk().delete(temporary);
            throw e;
        }
    }

    private long start() {
        return log.end(end.index());
    }

    private long bytes() {
        return log.end(log.last().index()) - start();
    }

    /** Gives what was written a name; if an earlier attempt got as far as this and no further, that of the same records. They are lost if either says so. */
    private Path take(Path temporary, boolean losesWrites) throws IOException {
        for (int attempt = 1; attempt <= NAMES_LIMIT; attempt++) {
            boolean wasLost = Files.exists(name(attempt, true));
            Path earlier = name(attempt, wasLost);
            if (!Files.exists(earlier)) {
                Path target = name(attempt, losesWrites);
                file.disk().rename(temporary, target);
                return target;
            } else if (endsAlike(temporary, earlier)) {
                Path target = name(attempt, losesWrites || wasLost);
                file.disk().delete(temporary);
                if (!target.equals(earlier)) {
                    file.disk().rename(earlier, target);
                }
                return target;
            }
        }
        throw new IOException("no unused file name is left; move older files named like " + name(1, false).getFileName() + " to another directory");
    }

    private boolean endsAlike(Path one, Path other) throws IOException {
        try (FileChannel first = FileChannel.open(one); FileChannel second = FileChannel.open(other)) {
            boolean isAlike = second.size() >= bytes();
            for (long left = bytes(); isAlike && left > 0; left -= READ_BYTES) {
                int count = (int) Math.min(READ_BYTES, left);
                isAlike = Arrays.equals(LogFile.read(first, first.size() - left, count), LogFile.read(second, second.size() - left, count));
            }
            return isAlike;
        }
    }

    /**
     * Removes the records, durably. On the writer; the records must still be the last ones.
     *
     * @throws OvsdbException "I/O error" when they could not be removed, or when that may not outlive a power failure, as {@link DatabaseFile#failure} then
     *     says
     */
    public void finish() {
        if (!saved || !file.position().equals(log.last())) {
            throw new IllegalStateException(file.name() + ": cannot truncate: the records after " + end.text() + " have not been saved");
        }
        file.cut(end);
    }

    /** Lets the file be cut or written anew by others. */
    @Override
    public void close() {
        file.endRewriting();
    }

    /** All steps at once, for when the writer has nothing else to do and no acknowledged write is lost. */
    public Discarded run() {
        try (this) {
            Discarded discarded = save(false);
            finish();
            return discarded;
        }
    }

    static OvsdbException unknown(String name, Position end, LogView log) {
        return new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": cannot roll back to position " + end.text() + ", which is not among the file's records ("
                + log.first().text() + " to " + log.last().text() + "); to copy the active server's database and discard all writes that it lacks, "
                + "even acknowledged ones, run: understudy rejoin --replace");
    }
}
