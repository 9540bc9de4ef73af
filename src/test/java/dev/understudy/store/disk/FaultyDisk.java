package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * The file system with one step that goes wrong: each step that changes something asks {@link Fault} first. Like a process that was killed, a crashed disk does
 * nothing any more.
 */
public final class FaultyDisk implements Disk {
    public static final String BIRTHMARK = "simulated";

    private final Disk disk = new LocalDisk();
    private final Fault fault;

    /** Decides what happens to a step. */
    public interface Fault {
        /**
         * Called before each step, with how many bytes it is about to write, or 0.
         *
         * @return how many of the bytes are written before the step fails, or -1 to let it be
         */
        int before(int bytes) throws IOException;

        /** Called after a file or a directory has been synced. */
        default void synced(FileIdentity file, long lengthBytes) throws IOException {}

        /** Called after a file has been renamed. */
        default void renamed() {}
    }

    public FaultyDisk(Fault fault) {
        this.fault = fault;
    }

    /** A disk that fails once, or from then on, at the step with a number from 0, having written half of its bytes. */
    public static final class AtStep implements Fault {
        private final int step;
        private final boolean forEver;
        private final String reason;
        private int steps;

        public AtStep(int step, boolean forEver, String reason) {
            this.step = step;
            this.forEver = forEver;
            this.reason = reason;
        }

        public int steps() {
            return steps;
        }

        @Override
        public synchronized int before(int bytes) throws IOException {
            int now = steps++;
            if (now < step || now > step && !forEver) {
                return -1;
            }
            if (now > step || bytes == 0) {
                throw new IOException(reason);
            }
            return bytes / 2;
        }
    }

    private void step() throws IOException {
        if (fault.before(0) >= 0) {
            throw new IOException("a step without bytes was asked to write some");
        }
    }

    @Override
    public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        step();
        return new Channel(disk.open(path, options, attributes), FileIdentity.of(path));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step();
        disk.rename(from, to);
        fault.renamed();
    }

    @Override
    public void link(Path existing, Path name) throws IOException {
        step();
        disk.link(existing, name);
    }

    /** A test simulates a restart with copies of the files, which must pass for the originals. */
    @Override
    public String birthmark(Path file) {
        return BIRTHMARK;
    }

    @Override
    public void delete(Path path) throws IOException {
        step();
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        step();
        disk.syncDirectory(directory);
        fault.synced(FileIdentity.of(directory), 0);
    }

    private final class Channel extends FileChannel {
        private final FileChannel channel;
        private final FileIdentity file;

        Channel(FileChannel channel, FileIdentity file) {
            this.file = file;
            this.channel = channel;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int written = fault.before(source.remaining());
            if (written < 0) {
                return channel.write(source, position);
            }
            channel.write(source.slice(source.position(), written), position);
            throw new IOException("No space left on device");
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            step();
            channel.truncate(size);
            return this;
        }

        @Override
        public void force(boolean metaData) throws IOException {
            step();
            long lengthBytes = channel.size();
            channel.force(metaData);
            fault.synced(file, lengthBytes);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        protected void implCloseChannel() throws IOException {
            channel.close();
        }

        @Override
        public int read(ByteBuffer target) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long read(ByteBuffer[] targets, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int write(ByteBuffer source) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long write(ByteBuffer[] sources, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long position() {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileChannel position(long newPosition) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferTo(long position, long count, WritableByteChannel target) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferFrom(ReadableByteChannel source, long position, long count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MappedByteBuffer map(MapMode mode, long position, long size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock lock(long position, long size, boolean shared) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock tryLock(long position, long size, boolean shared) {
            throw new UnsupportedOperationException();
        }
    }
}
