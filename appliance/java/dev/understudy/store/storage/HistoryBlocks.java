package dev.understudy.store.storage;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.HistoryStore;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.UndoRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The format of a history file: blocks, each with its length, its CRC-32C and entries. An entry has the id before a transaction, the transaction's id, and
 * the length and text of its undo record. The file is never synced, so it may end in a torn block.
 */
final class HistoryBlocks {
    private static final int MAGIC = 0x55484931;
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int ENTRY_BYTES = 4 * Long.BYTES + Integer.BYTES;
    private static final byte[] ROOM = new byte[ENTRY_BYTES];

    private final JsonWriter block = new JsonWriter().append(ROOM, 0, HEADER_BYTES);

    /** Where a block's entries lie. */
    record Extent(long offset, int length, int checksum) {}

    record Entry(UuidAtom parent, UuidAtom id, byte[] block, int from, int to) {
        JsonReader record() {
            return new JsonReader(block, from, to);
        }
    }

    /** Adds an entry to the block that is being made; returns the block's size. */
    int add(HistoryStore.Step step) {
        int start = block.length();
        UndoRecords.write(block.append(ROOM, 0, ENTRY_BYTES), step.changes());
        ByteBuffer.wrap(block.array(), start, ENTRY_BYTES).putLong(step.parent().high()).putLong(step.parent().low())
                .putLong(step.id().high()).putLong(step.id().low()).putInt(block.length() - start - ENTRY_BYTES);
        return block.length();
    }

    /** Returns the block, which is valid until the next entry is added, and begins the next. */
    ByteBuffer take() {
        int length = block.length() - HEADER_BYTES;
        ByteBuffer bytes = ByteBuffer.wrap(block.array(), 0, block.length());
        bytes.putInt(MAGIC).putInt(length).putInt(checksum(block.array(), HEADER_BYTES, length)).rewind();
        block.truncate(HEADER_BYTES);
        return bytes;
    }

    int capacityBytes() {
        return block.array().length;
    }

    private static int checksum(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    /** The blocks of a file, up to the first that is not whole. */
    static List<Extent> extents(FileChannel file) throws IOException {
        List<Extent> extents = new ArrayList<>();
        long size = file.size();
        for (long offset = HEADER_BYTES; offset <= size; offset += extents.getLast().length() + HEADER_BYTES) {
            ByteBuffer header = ByteBuffer.wrap(LogFile.read(file, offset - HEADER_BYTES, HEADER_BYTES));
            int length = header.getInt() == MAGIC ? header.getInt() : -1;
            if (length < 0 || length > size - offset) {
                break;
            }
            extents.add(new Extent(offset, length, header.getInt()));
        }
        return extents;
    }

    /** The entries of a block, oldest first; none if it is damaged. */
    static List<Entry> entries(FileChannel file, Extent extent) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(LogFile.read(file, extent.offset(), extent.length()));
        List<Entry> entries = new ArrayList<>();
        boolean isSound = checksum(bytes.array(), 0, extent.length()) == extent.checksum();
        while (isSound && bytes.hasRemaining()) {
            UuidAtom parent = UuidAtom.of(bytes.getLong(), bytes.getLong());
            UuidAtom id = UuidAtom.of(bytes.getLong(), bytes.getLong());
            int length = bytes.getInt();
            entries.add(new Entry(parent, id, bytes.array(), bytes.position(), bytes.position() + length));
            bytes.position(bytes.position() + length);
        }
        return entries;
    }
}
