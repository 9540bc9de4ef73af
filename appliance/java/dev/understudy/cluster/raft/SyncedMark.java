package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Up to which entry a member has synced its log, in a file beside that: of a log that ends early nobody could tell otherwise that there was more. It is set
 * when the log is on the disk and before anybody hears of that, and left to the kernel: so a write costs no second sync. After a power cut it may say too
 * little, and never too much.
 */
final class SyncedMark implements Closeable {
    static final String FILE = "synced";
    /** What a mark says when there was none. */
    static final long UNKNOWN = -1;

    private static final HexFormat HEX = HexFormat.of();

    private final FileChannel channel;
    private long index;

    private SyncedMark(FileChannel channel, long index) {
        this.channel = channel;
        this.index = index;
    }

    /** Reads the mark in a member's directory; {@link #UNKNOWN} when there is none: the directory is new, or an earlier version's. */
    static long read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return UNKNOWN;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        int digits = 2 * Long.BYTES;
        if (text.length() > digits && text.chars().limit(digits).allMatch(HexFormat::isHexDigit)) {
            long index = HexFormat.fromHexDigitsToLong(text, 0, digits);
            if (text(index).equals(text)) {
                return index;
            }
        }
        throw new DamagedFileException(file, "is damaged");
    }

    /** Goes on with the mark in a member's directory, or begins one. */
    static SyncedMark open(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        long index = read(directory);
        if (index == UNKNOWN) {
            MemberFiles.replace(file, text(index));
        }
        return new SyncedMark(LocalDisk.channel(file, StandardOpenOption.WRITE), index);
    }

    private static String text(long index) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, index));
        return HEX.toHexDigits(index) + " " + HEX.toHexDigits((int) checksum.getValue()) + "\n";
    }

    /** All at once, and always as long: so it is never torn. */
    private void write() throws IOException {
        channel.write(ByteBuffer.wrap(text(index).getBytes(StandardCharsets.ISO_8859_1)), 0);
    }

    /** The last entry that is known to be synced. */
    long index() {
        return index;
    }

    /** The log is synced up to an entry. */
    void raise(long synced) throws IOException {
        if (synced > index) {
            index = synced;
            write();
        }
    }

    /** The log is about to be cut off behind an entry. */
    void lower(long last) throws IOException {
        if (last < index) {
            index = last;
            write();
            channel.force(false);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            if (channel.isOpen()) {
                channel.force(false);
            }
        }
    }
}
