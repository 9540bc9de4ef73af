package dev.understudy.store.storage;

import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.EnumSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of texts that may be larger than the heap. The first few stay in memory, and the rest goes to a file beside the database. That file loses its
 * name at once, so a crash leaves nothing behind. Used by one thread at a time.
 */
public final class Spool implements AutoCloseable {
    private static final int MEMORY_LIMIT_BYTES = 256 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("storage");

    private final Path path;
    private final ArrayDeque<byte[]> inMemory = new ArrayDeque<>();
    /** The lengths of the texts in the file that have not been read. */
    private final ArrayDeque<Integer> inFile = new ArrayDeque<>();
    private long addedBytes;
    private FileChannel channel;
    private long readOffset;
    private long writeOffset;

    public Spool(Path database) {
        this.path = Path.of(database + ".spool");
    }

    /** @throws dev.understudy.data.schema.OvsdbException "I/O error" */
    public void add(byte[] text) {
        addedBytes += text.length;
        if (addedBytes <= MEMORY_LIMIT_BYTES) {
            inMemory.add(text);
            return;
        }
        try {
            channel = channel == null ? open(path) : channel;
            for (ByteBuffer buffer = ByteBuffer.wrap(text); buffer.hasRemaining(); ) {
                writeOffset += channel.write(buffer, writeOffset);
            }
            inFile.add(text.length);
        } catch (IOException e) {
            throw IoErrors.of(path + ": cannot write the temporary file of a full copy", e);
        }
    }

    /** Synchronized, because all spools of a database use the same name for a moment. */
    private static synchronized FileChannel open(Path path) throws IOException {
        LocalDisk disk = new LocalDisk();
        disk.delete(path);
        return disk.open(path, EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    public boolean isEmpty() {
        return inMemory.isEmpty() && inFile.isEmpty();
    }

    /**
     * Removes the oldest text. There must be one.
     *
     * @throws dev.understudy.data.schema.OvsdbException "I/O error"
     */
    public byte[] remove() {
        if (!inMemory.isEmpty()) {
            return inMemory.remove();
        }
        try {
            byte[] text = LogFile.read(channel, readOffset, inFile.remove());
            readOffset += text.length;
            return text;
        } catch (IOException e) {
            throw IoErrors.of(path + ": cannot read the temporary file of a full copy", e);
        }
    }

    /** Frees the disk space, and so may wait for the disk. */
    @Override
    public void close() {
        inMemory.clear();
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("{}: closing failed", path, e);
        }
    }
}
