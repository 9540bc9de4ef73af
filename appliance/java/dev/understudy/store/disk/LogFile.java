package dev.understudy.store.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a file at which records are added. What a failed write left behind is removed before the next one, and so is a tail that does not count,
 * after a copy of it was put aside. Writing is done by one thread; any thread may ask for the length and read up to it, or call {@link #sync}.
 */
public final class LogFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("storage");
    /** The most that is given to the system at once: a larger piece would need as much memory outside the heap again. */
    private static final int WRITE_LIMIT_BYTES = 1 << 20;

    /** How many names for a tail that was cut off are tried. */
    private static final int CUT_NAMES_LIMIT = 1000;

    private final Disk disk;
    private final Path path;
    private final FileChannel channel;
    private final FileIdentity identity;
    /** Where the last record that is in the file as a whole ends. */
    private volatile long length;
    /** What lies behind {@link #length} and must be kept elsewhere before it is overwritten, or null. */
    private volatile CutTail tail;
    /** Whether something worthless lies behind {@link #length}. */
    private boolean dirty;
    /** Up to where the last successful sync reached. Guarded by this object, which also keeps {@link #cut} and {@link #sync} apart. */
    private long synced;
    /** Set before {@link #replaceWith} renames, so that {@link #isGone} cannot see the rename first. */
    private volatile boolean isSuperseded;

    /**
     * @param length where the good records end
     * @param tail what is behind them, or null
     */
    public LogFile(Disk disk, Path path, FileChannel channel, long length, CutTail tail) {
        this.disk = disk;
        this.path = path;
        this.channel = channel;
        this.identity = FileIdentity.of(path);
        this.length = length;
        this.tail = tail;
    }

    /** The same open file, under a name that it has been given since. This object is not used any more. */
    public synchronized LogFile renamed(Path name) {
        LogFile file = new LogFile(disk, name, channel, length, tail);
        file.synced = synced;
        return file;
    }

    /** Whether its name still leads to it. Any thread that may wait for the disk. */
    public boolean isInPlace() {
        return identity.isInPlace();
    }

    /** Whether the file has lost its name other than through {@link #replaceWith}. Any thread that may wait for the disk. */
    public boolean isGone() {
        return !isInPlace() && !isSuperseded;
    }

    /** Gives this file's name to another file, atomically. The caller syncs the directory. */
    public void replaceWith(Path successor) throws IOException {
        isSuperseded = true;
        try {
            disk.rename(successor, path);
        } catch (IOException e) {
            isSuperseded = false;
            throw e;
        }
    }

    public Path path() {
        return path;
    }

    /** The open file, to be read from or copied. */
    public FileChannel channel() {
        return channel;
    }

    /** How many bytes the file has that count. Any thread. */
    public long length() {
        return length;
    }

    /** Adds bytes, all or none of them. */
    public void write(byte[] bytes, int count) throws IOException {
        clean();
        dirty = true;
        long at = length;
        for (int from = 0; from < count; ) {
            int written = channel.write(ByteBuffer.wrap(bytes, from, Math.min(count - from, WRITE_LIMIT_BYTES)), at);
            from += written;
            at += written;
        }
        length = at;
        dirty = false;
    }

    /** Removes what a failed write left. An attempt only: the next write tries again. */
    public void cleanQuietly() {
        try {
            clean();
        } catch (IOException e) {
            LOG.debug("{}: removing a partial record failed: {}", path, IoErrors.reason(e));
        }
    }

    private void clean() throws IOException {
        saveTail();
        if (dirty) {
            channel.truncate(length);
            dirty = false;
        }
    }

    /** Whether a tail that does not count is still in the file. Any thread. */
    public boolean hasTail() {
        return tail != null;
    }

    /** Copies the tail that does not count to a file of its own, unless that was done. */
    public void saveTail() throws IOException {
        if (tail == null) {
            return;
        }
        Path copy = copyTail();
        LOG.info("{}: removing the {} ({} bytes at offset {}); it is saved in {}",
                path, tail.describe(), tail.lengthBytes(), tail.offset(), copy);
        tail = null;
        dirty = true;
    }

    private Path copyTail() throws IOException {
        for (int attempt = 1; ; attempt++) {
            Path copy = Path.of(tail.copyOf(path) + (attempt == 1 ? "" : "-" + attempt));
            try (FileChannel out = disk.open(copy, EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
                transfer(channel, tail.offset(), tail.lengthBytes(), out, 0);
                out.force(true);
            } catch (FileAlreadyExistsException e) {
                if (attempt == CUT_NAMES_LIMIT) {
                    throw e;
                }
                continue;
            } catch (IOException e) {
                disk.delete(copy);
                throw e;
            }
            disk.syncDirectory(FilePaths.directory(path));
            return copy;
        }
    }

    /** Reads bytes that were written; any thread. */
    public byte[] read(long offset, int count) throws IOException {
        return read(channel, offset, count);
    }

    /** Reads bytes of any file. */
    public static byte[] read(FileChannel channel, long offset, int count) throws IOException {
        byte[] bytes = new byte[count];
        for (int done = 0; done < count; ) {
            int read = channel.read(ByteBuffer.wrap(bytes, done, Math.min(count - done, WRITE_LIMIT_BYTES)), offset + done);
            if (read <= 0) {
                throw new EOFException("End of file");
            }
            done += read;
        }
        return bytes;
    }

    /** Removes what was written behind a place. When that fails, it is still there. */
    public void cut(long end) throws IOException {
        clean();
        synchronized (this) {
            channel.truncate(end);
            length = end;
            synced = Math.min(synced, end);
        }
    }

    /** Copies bytes from one file to another. */
    public static void transfer(FileChannel from, long offset, long count, FileChannel to, long toOffset) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(Math.clamp(count, 1, WRITE_LIMIT_BYTES));
        for (long done = 0; done < count; ) {
            buffer.clear().limit((int) Math.min(buffer.capacity(), count - done));
            if (from.read(buffer, offset + done) <= 0) {
                throw new IOException("End of file");
            }
            buffer.flip();
            while (buffer.hasRemaining()) {
                done += to.write(buffer, toOffset + done);
            }
        }
    }

    /**
     * Returns when all that was written before the call outlives a power failure. Any thread; not the writer, because it takes long.
     *
     * <p>Linux marks the pages of a failed sync clean, so that the next sync would succeed without them, also in the next process. They are therefore written
     * again before the failure is thrown.
     */
    public void sync() throws IOException {
        long written = length;
        try {
            channel.force(false);
        } catch (IOException failure) {
            try {
                rewriteUnsynced();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        synchronized (this) {
            synced = Math.min(written, length);
        }
    }

    private synchronized void rewriteUnsynced() throws IOException {
        transfer(channel, synced, length - synced, channel, synced);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
