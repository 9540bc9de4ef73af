package dev.understudy.store.storage;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.CutTail;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database file that was opened.
 *
 * @param name what errors call it: the path that was given
 * @param path where it is, symbolic links followed
 * @param uuids where the versions of rows come from
 * @param lock held as long as the file is open, or null when it is only read
 */
record OpenFile(String name, Path path, Disk disk, UuidSource uuids, FileLocks.Held lock, FileChannel channel) {
    private static final Logger LOG = LoggerFactory.getLogger("storage");

    static OpenFile open(Path given, FileOptions options) {
        Path path = FilePaths.followLinks(given);
        FileLocks.Held lock = options.access() instanceof FileOptions.ReadWrite(FileLocks locks) ? locks.lock(path, given.toString()) : null;
        try {
            EnumSet<StandardOpenOption> access = lock == null
                    ? EnumSet.of(StandardOpenOption.READ)
                    : EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
            return new OpenFile(given.toString(), path, options.disk(), options.uuids(), lock, options.disk().open(path, access));
        } catch (IOException e) {
            close(null, lock);
            throw IoErrors.of(given + ": open failed", e);
        }
    }

    /** How many bytes the disk can take; as many as one likes when that cannot be found out. */
    long room() {
        try {
            return Files.getFileStore(FilePaths.directory(path)).getUsableSpace();
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Reads all records, and applies them as far as the options say. */
    FileReplay replay(FileOptions options) {
        try {
            FileReplay replay = new FileReplay(channel, name, options.uuids(), options.history(), options.memoryEnd(), null);
            if (!replay.isOdd()) {
                return replay;
            }
            replay = null; // Its rows must be garbage before they are read again.
            return new FileReplay(channel, name, options.uuids(), options.history());
        } catch (RuntimeException e) {
            close(channel);
            throw e;
        }
    }

    /** The database as the file has it before a place, where a position is reached. */
    Database stateAt(Position position, long end, FileChannel present, DatabaseSchema schema, Predecessor predecessor) {
        FileReplay replay = new FileReplay(present, name, end, uuids, schema, predecessor);
        if (replay.failure() != null) {
            throw replay.failure();
        } else if (!replay.applied().equals(position)) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": the file may be damaged: rereading it ends at position " + replay.applied().text()
                    + " instead of " + position.text() + "; run: understudy verify");
        }
        return replay.database();
    }

    /** What of the file does not count, or null. */
    CutTail tailOf(FileReplay replay) {
        return replay.failure() == null
                ? null
                : new CutTail(replay.end(), replay.fileBytes() - replay.end(), replay.recordCount(), replay.failure(), endsAsRecord(replay.fileBytes()));
    }

    private boolean endsAsRecord(long length) {
        ByteBuffer end = ByteBuffer.allocate(2);
        try {
            return channel.read(end, length - end.capacity()) == end.capacity() && end.get(0) == '}' && end.get(1) == '\n';
        } catch (IOException unreadable) {
            return true;
        }
    }

    /** Says what does not count, if the file may be written. */
    void report(CutTail tail) {
        if (tail != null && lock != null) {
            LOG.error("{}", tail.reason().getMessage());
            LOG.info("{}: using the {} records before offset {} and ignoring the {} ({} bytes); the first write will move those bytes to {}{}",
                    path, tail.records(), tail.offset(), tail.describe(), tail.lengthBytes(), tail.copyOf(path),
                    tail.isDamage() ? "; for advice, run while the server is up: understudy status" : "");
        }
    }

    /** Closes the channel that is used now in place of that which was opened, and gives back the lock. */
    void close(FileChannel present) {
        close(present, lock);
    }

    private static void close(FileChannel channel, FileLocks.Held lock) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("closing a database file failed", e);
        }
        if (lock != null) {
            lock.close();
        }
    }
}
