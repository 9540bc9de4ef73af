package dev.understudy.store.storage;

import dev.understudy.base.memory.KeptBuffers;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.HistoryStore;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.UndoRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The older history of a database, in two files that are written in turn. They are a cache, and may be deleted at any time. An entry is found by the id of its
 * transaction, which stands for the contents, so entries of another database or of a lost branch are never used. No failure here reaches a client: it downloads
 * everything instead.
 */
public final class HistoryFiles implements HistoryStore {
    /** The current file becomes the old one at this age or size. */
    static final long ROTATION_MS = 20 * 60_000;
    private static final long ROTATION_BYTES = 256L << 20;
    /** The files are deleted when their location has less room than this. */
    private static final long ROOM_MIN_BYTES = 256L << 20;
    private static final long IMPORT_LIMIT_BYTES = 2 * ROTATION_BYTES;
    private static final int BLOCK_BYTES = 256 << 10;
    /** What a rebuilt commit, and each row change in it, takes in memory beside the values. */
    private static final int REBUILT_ROW_BYTES = 160;
    private static final int INTERNED_VALUES = 1 << 14;

    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");
    private static final RateLimit FAILURES = new RateLimit(1, 2);

    private final HistoryLocation location;
    private final LongSupplier dateMs;
    /** Where the next block goes in the current file; -1 until that has been read. */
    private long end = -1;
    private long rotationMs;
    /** Kept from one write for the next, unless it has grown large; or null. */
    private HistoryBlocks spare;

    /** Calls {@link #exportPart} on another server. */
    public interface Source {
        byte[] part(long age, long offset) throws IOException;
    }

    /** @param dateMs the time, in ms since 1970 */
    private HistoryFiles(HistoryLocation location, LongSupplier dateMs) {
        this.location = location;
        this.dateMs = dateMs;
        this.rotationMs = dateMs.getAsLong() + ROTATION_MS;
    }

    /** Hidden files beside a database's own. */
    public static HistoryFiles beside(Path database, LongSupplier dateMs) {
        return new HistoryFiles(new HistoryBesideDatabase(database), dateMs);
    }

    /** Files in a directory that end with this process. */
    public static HistoryFiles temporary(Path directory, LongSupplier dateMs) {
        return new HistoryFiles(new TemporaryHistory(directory), dateMs);
    }

    @Override
    public boolean isInUse() {
        return location.exists();
    }

    @Override
    public void append(List<Step> steps) {
        try {
            if (location.roomBytes() < ROOM_MIN_BYTES) {
                delete();
                return;
            } else if (dateMs.getAsLong() >= rotationMs || end >= ROTATION_BYTES) {
                rotate();
            }
            if (!steps.isEmpty()) {
                location.write(file -> write(file, steps));
            }
        } catch (IOException e) {
            report(e);
            delete();
        }
    }

    private void rotate() throws IOException {
        rotationMs = dateMs.getAsLong() + ROTATION_MS;
        end = -1;
        location.rotate();
    }

    private void write(FileChannel file, List<Step> steps) throws IOException {
        if (end != file.size()) {
            List<HistoryBlocks.Extent> extents = HistoryBlocks.extents(file);
            end = extents.isEmpty() ? 0 : extents.getLast().offset() + extents.getLast().length();
            file.truncate(end);
        }
        HistoryBlocks blocks = spare == null ? new HistoryBlocks() : spare;
        spare = null;
        for (Iterator<Step> all = steps.iterator(); all.hasNext(); ) {
            if (blocks.add(all.next()) >= BLOCK_BYTES || !all.hasNext()) {
                for (ByteBuffer block = blocks.take(); block.hasRemaining(); ) {
                    end += file.write(block, end);
                }
            }
        }
        spare = blocks.capacityBytes() <= KeptBuffers.limitBytes(2 * BLOCK_BYTES) ? blocks : null;
    }

    /**
     * Reads a part of a file for another server; nothing at the end, or if there is no such file.
     *
     * @param age 0 for the newest file
     */
    public byte[] exportPart(long age, long offset) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(BLOCK_BYTES);
        AtomicLong ages = new AtomicLong();
        location.read(file -> {
            if (ages.getAndIncrement() == age) {
                file.read(part, offset);
            }
            return true;
        });
        return Arrays.copyOf(part.array(), part.position());
    }

    /** Adds the files of another server, as the newest ones. Not while {@link #append} runs. */
    public void importFiles(Source source) throws IOException {
        for (int age : List.of(1, 0)) {
            byte[] first = source.part(age, 0);
            if (first.length > 0) {
                rotate();
                location.write(file -> {
                    for (byte[] part = first; part.length > 0; part = source.part(age, file.position())) {
                        if (location.roomBytes() < ROOM_MIN_BYTES || file.position() > IMPORT_LIMIT_BYTES) {
                            throw new IOException("no room for the history in " + location);
                        }
                        file.write(ByteBuffer.wrap(part));
                    }
                });
            }
        }
    }

    @Override
    public void delete() {
        try {
            location.delete();
        } catch (IOException e) {
            report(e);
        }
    }

    private void report(Exception e) {
        if (FAILURES.allows(LOG, Level.WARN)) {
            LOG.warn("cannot use the transaction history in {}: {}; clients that reconnect after a long time need a full download", location,
                    e instanceof IOException io ? IoErrors.reason(io) : e.toString());
        }
    }

    @Override
    public long[] ancestors(UuidAtom id, long maxCount) {
        AtomicLong count = new AtomicLong();
        LongStream.Builder ids = LongStream.builder();
        walk(id, entry -> {
            ids.add(entry.parent().high());
            return count.incrementAndGet() < maxCount;
        });
        return ids.build().toArray();
    }

    @Override
    public List<Step> read(UuidAtom id, int count, long limitBytes, List<Changes> since, DatabaseSnapshot present) {
        UndoRecords records = new UndoRecords(present.schema(), new Interner(INTERNED_VALUES));
        var surveyed = new Object() {
            int steps;
            long roomBytes = limitBytes;
        };
        walk(id, entry -> {
            surveyed.roomBytes -= (1L + records.survey(entry.record())) * REBUILT_ROW_BYTES + entry.to() - entry.from();
            surveyed.steps += surveyed.roomBytes < 0 ? 0 : 1;
            return surveyed.roomBytes >= 0 && surveyed.steps < count;
        });
        records.start(since, present);
        List<Step> steps = new ArrayList<>();
        walk(id, entry -> steps.size() < surveyed.steps && steps.add(new Step(entry.parent(), entry.id(), records.undo(entry.record()))));
        return steps;
    }

    /** Visits the entry of a transaction, that of its parent, and so on, until one is missing or the visitor returns false. */
    private void walk(UuidAtom id, Predicate<HistoryBlocks.Entry> visitor) {
        try {
            location.read(new HistoryLocation.Reading() {
                private UuidAtom wanted = id;

                @Override
                public boolean read(FileChannel file) throws IOException {
                    for (HistoryBlocks.Extent extent : HistoryBlocks.extents(file).reversed()) {
                        for (HistoryBlocks.Entry entry : HistoryBlocks.entries(file, extent).reversed()) {
                            boolean isWanted = HistoryStore.isSame(entry.id(), wanted);
                            if (isWanted && !visitor.test(entry)) {
                                return false;
                            }
                            wanted = isWanted ? entry.parent() : wanted;
                        }
                    }
                    return true;
                }
            });
        } catch (IOException | RuntimeException e) {
            report(e);
        }
    }
}
