package dev.understudy.store.record;

import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;

/** Writes one record at the end of a file, piece by piece. The file is invalid until {@link #finish} has returned. */
public final class StreamedRecord {
    /** A good length for a piece. */
    public static final int PIECE_BYTES = 256 << 10;

    private final FileChannel channel;
    private final FileKind kind;
    private final long start;
    private final long textStart;
    private final MessageDigest digest = Sha1.digest();
    private long lengthBytes;

    /** @param limitBytes the most that the text will take. If its length has fewer digits, the text is moved at the end */
    public StreamedRecord(FileChannel channel, FileKind kind, long limitBytes) throws IOException {
        this.channel = channel;
        this.kind = kind;
        this.start = channel.size();
        this.textStart = start + headerBytes(limitBytes + 1);
    }

    private int headerBytes(long textBytes) {
        return RecordHeader.writtenBytes(kind, Long.toString(textBytes).length());
    }

    public void add(byte[] bytes, int from, int count) throws IOException {
        digest.update(bytes, from, count);
        write(ByteBuffer.wrap(bytes, from, count), textStart + lengthBytes);
        lengthBytes += count;
    }

    /** Adds the newline and the header line. Does not sync. */
    public void finish() throws IOException {
        add(new byte[] {'\n'}, 0, 1);
        byte[] header = new byte[headerBytes(lengthBytes)];
        if (start + header.length < textStart) {
            LogFile.transfer(channel, textStart, lengthBytes, channel, start + header.length);
            channel.truncate(start + header.length + lengthBytes);
        }
        RecordHeader.write(kind, header, header.length, lengthBytes, digest.digest());
        write(ByteBuffer.wrap(header), start);
    }

    private void write(ByteBuffer bytes, long offset) throws IOException {
        for (long at = offset; bytes.hasRemaining(); ) {
            at += channel.write(bytes, at);
        }
    }
}
