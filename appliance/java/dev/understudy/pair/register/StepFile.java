package dev.understudy.pair.register;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Serializes the changes that the servers of one node make to the CIB, since all resources share {@code admin_epoch}. The file is not empty while the
 * node's last change is unconfirmed, which outlives a crash of the server.
 */
final class StepFile {
    private static final int RETRY_MS = 5;

    private final Path path;
    private final LongSupplier remainingMs;
    /** Closing any other descriptor of the file would release the lock. */
    private FileChannel locked;

    StepFile(Path path, LongSupplier remainingMs) {
        this.path = path;
        this.remainingMs = remainingMs;
    }

    /** Waits for the lock, which the result releases. */
    Closeable lock() throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            while (channel.tryLock() == null) {
                if (remainingMs.getAsLong() <= 0) {
                    throw new IOException("timed out waiting for another server on this node to release the lock on " + path);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        locked = channel;
        return channel;
    }

    /** Does not open the file, which would release another thread's lock. */
    void checkWritable() throws IOException {
        if (!Files.isWritable(Files.exists(path) ? path : path.getParent()) || path.getParent().toFile().getUsableSpace() == 0) {
            throw new IOException("the failover register cannot be written: " + path
                    + " is not writable; check its owner and mode, and whether its file system is full or read-only");
        }
    }

    boolean isUnconfirmed() {
        return path.toFile().length() > 0;
    }

    /** Needs the lock. */
    void beginStep() throws IOException {
        locked.write(ByteBuffer.wrap(new byte[] {'\n'}), 0);
    }

    /** Needs the lock. */
    void confirm() throws IOException {
        locked.truncate(0);
    }
}
