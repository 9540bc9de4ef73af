package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Writes and reads the files of a member's log. What a method changes is on the disk when it returns, and wherever the power is cut, {@link LogCheck} accepts
 * what is left. One thread at a time changes them, and none after a failure; any thread may read meanwhile.
 */
final class LogFiles implements LogStore {
    /** A start reads each file whole, also where a snapshot has replaced most of it. */
    private static final int SEGMENT_LIMIT_BYTES = 4 << 20;
    /** So many zeros are written ahead of the entries: a sync takes longer when the file has grown. */
    private static final int AHEAD_BYTES = 1 << 20;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(AHEAD_BYTES).asReadOnlyBuffer();

    private final Path directory;
    private final SyncedMark synced;
    /** Changed with this object's lock held, which readers take. */
    private final List<LogSegment> segments;
    /** Of the last segment, when that is open; else null. */
    private FileChannel writer;
    private long writerBytes;
    /** The segment that was read last. A channel would be closed by the interrupt with which Ratis ends a reader. */
    private LogSegment read;
    private RandomAccessFile reader;

    /** @param directory where the files are */
    LogFiles(Path directory, List<LogSegment> segments, SyncedMark synced) {
        this.directory = directory;
        this.segments = new ArrayList<>(segments);
        this.synced = synced;
    }

    @Override
    public void open(long snapshot) throws IOException {
        if (!segments.isEmpty() && segments.getLast().next() <= snapshot + 1) {
            clear();
        } else if (!segments.isEmpty() && segments.getLast().isOpen()) {
            rewriteUnsynced(segments.getLast());
            openLast();
        }
        MemberFiles.sync(directory);
        synced.raise(segments.isEmpty() ? snapshot : segments.getLast().next() - 1);
    }

    /** Writes again what the mark does not cover. Its sync may have failed, and Linux marks such pages clean: another sync alone would prove nothing. */
    private void rewriteUnsynced(LogSegment last) throws IOException {
        long first = Math.clamp(synced.index() + 1, last.first(), last.next());
        int offset = first == last.first() ? 0 : last.offset(first);
        try (FileChannel channel = LocalDisk.channel(last.file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            LogFile.transfer(channel, offset, channel.size() - offset, channel, offset);
        }
    }

    /** Syncs it, too: a process that was killed may have left entries that are not on the disk yet. */
    private void openLast() throws IOException {
        writer = LocalDisk.channel(segments.getLast().file(), StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        write(LogFormat.header(), 0);
        writer.force(false);
        writerBytes = writer.size();
    }

    @Override
    public void append(List<LogEntryProto> entries) throws IOException {
        for (LogEntryProto entry : entries) {
            ByteBuffer text = LogFormat.write(entry);
            if (writer != null && segments.getLast().end() + text.remaining() > SEGMENT_LIMIT_BYTES) {
                closeLast();
            }
            if (writer == null) {
                begin(entry.getIndex());
            }
            LogSegment last = segments.getLast();
            int end = last.end() + text.remaining();
            write(text, last.end());
            if (end > writerBytes) {
                write(ZEROS.duplicate(), end);
                writerBytes = (long) end + AHEAD_BYTES;
            }
            synchronized (this) {
                last.add(end);
            }
        }
        writer.force(false);
        synced.raise(entries.getLast().getIndex());
    }

    private void write(ByteBuffer text, long offset) throws IOException {
        while (text.hasRemaining()) {
            writer.write(text, offset + text.position());
        }
    }

    private void begin(long index) throws IOException {
        synchronized (this) {
            segments.add(LogSegment.beginningWith(directory, index));
        }
        openLast();
        MemberFiles.sync(directory);
    }

    private void closeLast() throws IOException {
        writer.truncate(segments.getLast().end());
        writer.force(false);
        closeWriter();
        renameLast(false);
    }

    private void renameLast(boolean isOpen) throws IOException {
        synchronized (this) {
            segments.getLast().rename(isOpen);
        }
        MemberFiles.sync(directory);
    }

    @Override
    public void cut(long index) throws IOException {
        synced.lower(index - 1);
        while (segments.getLast().first() > index) {
            removeLast();
        }
        if (writer == null) {
            renameLast(true);
            openLast();
        }
        synchronized (this) {
            segments.getLast().cut(index);
        }
        writerBytes = segments.getLast().end();
        writer.truncate(writerBytes);
        writer.force(false);
    }

    @Override
    public synchronized long start(long snapshot) {
        return segments.isEmpty() ? snapshot + 1 : segments.getFirst().first();
    }

    /**
     * Removes the first file if it is closed, and leaves it to the kernel when that is on the disk. Else closes the open file if the snapshot stands for some
     * of it: the next snapshot then replaces it, however little is written.
     */
    @Override
    public boolean removeReplaced(long snapshot) throws IOException {
        if (!segments.isEmpty() && segments.getFirst().isClosed() && segments.getFirst().next() <= snapshot + 1) {
            remove(segments.getFirst());
            return true;
        } else if (writer != null && segments.getLast().first() <= snapshot) {
            closeLast();
        }
        return false;
    }

    /** Also makes it durable that the snapshot has got its name, in the directory above. */
    @Override
    public void installed(boolean isContinued) throws IOException {
        MemberFiles.sync(directory.getParent());
        if (!isContinued) {
            clear();
        }
    }

    @Override
    public long committed() {
        return RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    public void reserve() {
        // Zeros are written ahead of the entries.
    }

    @Override
    public void saveCommitted(long index) {
        // These files have no place for it. It is found again by asking.
    }

    @Override
    public boolean savesMembers() {
        return false;
    }

    @Override
    public LogEntryProto firstMembers() {
        return null;
    }

    /** Removes all files. A snapshot that is on the disk takes their place. */
    private void clear() throws IOException {
        synced.lower(0);
        while (!segments.isEmpty()) {
            removeLast();
        }
    }

    /** The directory is synced for each file, so that the log never has a gap. */
    private void removeLast() throws IOException {
        closeWriter();
        remove(segments.getLast());
        MemberFiles.sync(directory);
    }

    private void remove(LogSegment segment) throws IOException {
        synchronized (this) {
            segments.remove(segment);
            closeReader();
        }
        Files.delete(segment.file());
    }

    @Override
    public synchronized LogEntryProto read(long index) throws IOException {
        if (!has(read, index)) {
            closeReader();
            LogSegment segment = segments.stream().filter(one -> has(one, index)).findAny().orElse(null);
            if (segment == null) {
                return null;
            }
            reader = new RandomAccessFile(segment.file().toFile(), "r");
            read = segment;
        }
        byte[] text = new byte[read.offset(index + 1) - read.offset(index)];
        reader.seek(read.offset(index));
        LogFormat.Found found = reader.read(text) == text.length ? LogFormat.read(text, 0) : null;
        if (found == null || found.entry().getIndex() != index) {
            throw new DamagedFileException(read.file(), "damaged at offset " + read.offset(index));
        }
        return found.entry();
    }

    private static boolean has(LogSegment segment, long index) {
        return segment != null && segment.first() <= index && index < segment.next();
    }

    private void closeWriter() throws IOException {
        FileChannel last = writer;
        writer = null;
        if (last != null) {
            last.close();
        }
    }

    private void closeReader() throws IOException {
        if (read != null) {
            read = null;
            reader.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try (synced) {
            closeReader();
            segments.clear();
            closeWriter();
        }
    }
}
