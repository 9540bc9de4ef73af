package dev.understudy.store.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Looks at parts of files block by block. */
final class FileBlocks {
    private static final int BLOCK_BYTES = 1 << 16;

    private FileBlocks() {}

    /** Whether two files, which are long enough, have the same bytes from a place in each on. */
    static boolean areEqual(FileChannel first, long firstFrom, FileChannel second, long secondFrom, long count) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(BLOCK_BYTES);
        ByteBuffer other = ByteBuffer.allocate(BLOCK_BYTES);
        for (long done = 0; done < count; done += BLOCK_BYTES) {
            int length = (int) Math.min(BLOCK_BYTES, count - done);
            fill(first, one.clear().limit(length), firstFrom + done);
            fill(second, other.clear().limit(length), secondFrom + done);
            if (!one.flip().equals(other.flip())) {
                return false;
            }
        }
        return true;
    }

    private static void fill(FileChannel channel, ByteBuffer buffer, long from) throws IOException {
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, from + buffer.position()) <= 0) {
                throw new IOException("End of file");
            }
        }
    }
}
