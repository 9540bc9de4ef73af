package dev.understudy.store.archive;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds to an archive. After an exception it must be closed; another writer then continues from what has reached the files. Used by one thread. */
public final class ArchiveWriter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger("archive");

    private final ArchiveFiles files;
    private final ArchiveLimits limits;
    private final Retention retention;
    private final LongSupplier dateMs;
    private final LongSupplier clockMs;
    private final FileChannel lock;
    /** Turns the clock into the uptime of {@link Segment}. */
    private long uptimeOffsetMs;
    /** Null if the next segment cannot continue what is there. */
    private OpenSegment open;
    /** When the open segment got its first transaction, or was found with one. */
    private long openedMs;
    /** The number of the last segment; 0 if there is none. */
    private long lastNumber;
    /** The last closed segment that can be read, or null. */
    private Segment lastClosed;

    /** A snapshot that any thread may write while transactions are added. */
    public interface PendingSnapshot {
        void write(Pace pace) throws IOException;
    }

    /**
     * @param directory must exist
     * @param clockMs never jumps
     */
    public ArchiveWriter(Path directory, ArchiveLimits limits, LongSupplier dateMs, LongSupplier clockMs) throws IOException {
        this.files = new ArchiveFiles(directory);
        this.limits = limits;
        this.retention = new Retention(files, limits);
        this.dateMs = dateMs;
        this.clockMs = clockMs;
        this.uptimeOffsetMs = -clockMs.getAsLong();
        this.lock = files.lock();
        try {
            ClosedSegment.loadCodec();
            recover();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void recover() throws IOException {
        files.deleteUnfinished();
        Map<ArchiveFiles.Kind, NavigableSet<Long>> numbers = files.list();
        NavigableSet<Long> closed = numbers.get(ArchiveFiles.Kind.CLOSED);
        NavigableSet<Long> opened = numbers.get(ArchiveFiles.Kind.OPEN);
        lastNumber = Math.max(closed.isEmpty() ? 0 : closed.last(), opened.isEmpty() ? 0 : opened.last());
        for (long number : closed) {
            recoverClosed(number);
        }
        for (long number : numbers.get(ArchiveFiles.Kind.SNAPSHOT)) {
            if (number > lastNumber) {
                // Its segment was never created, and the one that gets the number may start elsewhere.
                Files.delete(files.path(number, ArchiveFiles.Kind.SNAPSHOT));
            } else {
                retention.addSnapshot(number);
            }
        }
        if (opened.contains(lastNumber) && !closed.contains(lastNumber)) {
            recoverOpen();
        } else if (lastClosed != null && lastClosed.number() == lastNumber) {
            continueClosed();
        }
        for (long number : opened.stream().filter(closed::contains).toList()) {
            Files.deleteIfExists(files.path(number, ArchiveFiles.Kind.OPEN));
        }
    }

    /** Readers report a damaged segment. It must not keep new transactions out of the archive. */
    private void recoverClosed(long number) throws IOException {
        Path file = files.path(number, ArchiveFiles.Kind.CLOSED);
        long textBytes = 0;
        try {
            lastClosed = ClosedSegment.summary(file);
            textBytes = lastClosed.textBytes();
            note(lastClosed);
        } catch (IOException e) {
            LOG.warn("archive segment {} cannot be used: {}; archiving continues, but the transactions in it cannot be listed or undone"
                    + "; check the archive with: understudy verify", file, IoErrors.reason(e));
        }
        retention.addSegment(number, textBytes);
    }

    private void recoverOpen() throws IOException {
        Path file = files.path(lastNumber, ArchiveFiles.Kind.OPEN);
        try {
            OpenSegment.Stored stored = OpenSegment.read(file);
            if (stored.isDamaged()) {
                // The checksum keeps the copy of an earlier damage, and lets a retry replace its own.
                String name = "%s.%08x.damaged".formatted(file.getFileName(), SummaryLine.crc(stored.file(), 0, stored.file().length));
                Path copy = Files.copy(file, file.resolveSibling(name), StandardCopyOption.REPLACE_EXISTING);
                LOG.warn("{} is damaged after byte {}; archiving continues, but the transactions after that byte may be missing from the archive"
                        + "; the damaged file is saved as {}; check the archive with: understudy verify", file, stored.lengthBytes(), copy);
            }
            use(OpenSegment.resume(files, stored));
        } catch (DamagedFileException | ArchiveException | OvsdbException e) {
            LOG.warn("{}; archiving continues, but the transactions in this file may be missing from the archive"
                    + "; check the archive with: understudy verify", e instanceof OvsdbException ? file + ": " + e.getMessage() : e.getMessage());
        }
    }

    private void continueClosed() throws IOException {
        Path file = files.path(lastNumber, ArchiveFiles.Kind.CLOSED);
        DatabaseSchema schema;
        try {
            schema = SegmentText.schema(file, Archive.read(file, () -> ClosedSegment.check(file, lastClosed)));
        } catch (ArchiveException e) {
            LOG.warn("archive segment {}; archiving continues; check the archive with: understudy verify", e.getMessage());
            return;
        }
        next(Segment.Start.CONTINUES, lastClosed.after(), lastClosed.endMs(), schema);
    }

    private void use(OpenSegment next) {
        open = next;
        openedMs = clockMs.getAsLong();
        lastNumber = next.segment().number();
        note(next.segment());
    }

    private void note(Segment segment) {
        uptimeOffsetMs += Math.max(0, segment.uptimeMs() - uptimeMs());
        retention.note(segment);
    }

    private long uptimeMs() {
        return clockMs.getAsLong() + uptimeOffsetMs;
    }

    public boolean isEmpty() {
        return lastNumber == 0;
    }

    /** The id of the position that the next transaction must follow; null if {@link #begin} is needed. */
    public UuidAtom end() {
        return open == null ? null : open.segment().after();
    }

    /** Whether its files are still where they were. */
    public boolean isInPlace() {
        return open == null || open.isInPlace();
    }

    /** Null while nothing can be restored. */
    public Window window() {
        return open == null ? null : retention.window(open.lastDateMs(), dateMs.getAsLong(), uptimeMs());
    }

    /** Continues from contents that do not follow from the last transaction. Takes a time that grows with them. */
    public void begin(Segment.Start start, UuidAtom id, long startMs, DatabaseSchema schema, PastRows rows, Pace pace) throws IOException {
        snapshot(lastNumber + 1, id, rows).write(pace);
        next(start, id, startMs, schema);
    }

    /**
     * Adds the transaction that follows {@link #end}.
     *
     * @param after the id of the position after it
     * @param id as in {@link TransactionId}
     * @param rows table by table
     */
    public void append(UuidAtom after, String id, Provenance provenance, List<RowDelta> rows) throws IOException {
        if (open.segment().count() == 0) {
            openedMs = clockMs.getAsLong();
        }
        open.add(after, id, provenance, rows);
        if (limits.isFull(open.segment(), 0, openedMs, openedMs)) {
            roll();
        }
    }

    /** Writes what has been added, and removes what is old. */
    public void flush() throws IOException {
        if (open != null) {
            open.flush(uptimeMs());
            retention.note(open.segment());
            if (limits.isFull(open.segment(), open.sizeBytes(), openedMs, clockMs.getAsLong())) {
                roll();
            }
        }
        retention.removeOld(dateMs.getAsLong(), uptimeMs());
    }

    /** The archive with all that has been added. */
    public Archive read(Reservation memory) throws IOException {
        flush();
        return Archive.open(files.directory(), memory);
    }

    /** @param damagedNumber that of the last damaged file, or 0 */
    public boolean needsSnapshot(long damagedNumber) {
        return open != null && retention.needsSnapshot(uptimeMs(), damagedNumber);
    }

    /** Starts a segment that gets a snapshot. The rows must be those at {@link #end}. */
    public PendingSnapshot beginSnapshot(PastRows rows) throws IOException {
        roll();
        return snapshot(lastNumber, end(), rows);
    }

    private PendingSnapshot snapshot(long number, UuidAtom id, PastRows rows) {
        return pace -> {
            SnapshotFile.write(files, number, id, rows, pace);
            retention.addSnapshot(number);
        };
    }

    private void roll() throws IOException {
        next(Segment.Start.CONTINUES, end(), open.lastDateMs(), open.schema());
    }

    /** There is an open file at all times, so readers can tell when the last segments are missing. */
    private void next(Segment.Start start, UuidAtom id, long startMs, DatabaseSchema schema) throws IOException {
        OpenSegment last = open;
        if (last != null) {
            lastClosed = last.seal();
            retention.note(lastClosed);
            retention.addSegment(lastNumber, lastClosed.textBytes());
        }
        String previousHash = lastClosed != null && lastClosed.number() == lastNumber ? lastClosed.hash() : "";
        use(OpenSegment.create(files, Segment.empty(lastNumber + 1, start, id, startMs, previousHash).stamped(uptimeMs(), ""), schema, last));
        if (last != null) {
            last.close();
            Files.deleteIfExists(files.path(lastClosed.number(), ArchiveFiles.Kind.OPEN));
        }
    }

    @Override
    public void close() throws IOException {
        try (lock; OpenSegment _ = open) {
            open = null;
        }
    }
}
