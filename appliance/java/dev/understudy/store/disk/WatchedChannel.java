package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/** An open file whose I/O is tracked by {@link DiskWatch}. */
final class WatchedChannel extends FileChannel {
    private final Path path;
    private final FileChannel channel;

    WatchedChannel(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        DiskWatch.run("fsync", path, () -> channel.force(withMetadata));
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        DiskWatch.run("truncation", path, () -> channel.truncate(size));
        return this;
    }

    @Override
    public FileChannel position(long offset) throws IOException {
        channel.position(offset);
        return this;
    }

    @Override
    public int read(ByteBuffer to) throws IOException {
        return DiskWatch.call("read", path, () -> channel.read(to));
    }

    @Override
    public int read(ByteBuffer to, long offset) throws IOException {
        return DiskWatch.call("read", path, () -> channel.read(to, offset));
    }

    @Override
    public long read(ByteBuffer[] to, int first, int count) throws IOException {
        return DiskWatch.call("read", path, () -> channel.read(to, first, count));
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return DiskWatch.call("write", path, () -> channel.write(from));
    }

    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
        return DiskWatch.call("write", path, () -> channel.write(from, offset));
    }

    @Override
    public long write(ByteBuffer[] from, int first, int count) throws IOException {
        return DiskWatch.call("write", path, () -> channel.write(from, first, count));
    }

    @Override
    public long transferTo(long offset, long count, WritableByteChannel to) throws IOException {
        return DiskWatch.call("read", path, () -> channel.transferTo(offset, count, to));
    }

    @Override
    public long transferFrom(ReadableByteChannel from, long offset, long count) throws IOException {
        return DiskWatch.call("write", path, () -> channel.transferFrom(from, offset, count));
    }

    @Override
    public long position() throws IOException {
        return channel.position();
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long offset, long size) throws IOException {
        return channel.map(mode, offset, size);
    }

    @Override
    public FileLock lock(long offset, long size, boolean isShared) throws IOException {
        return channel.lock(offset, size, isShared);
    }

    @Override
    public FileLock tryLock(long offset, long size, boolean isShared) throws IOException {
        return channel.tryLock(offset, size, isShared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        channel.close();
    }
}
