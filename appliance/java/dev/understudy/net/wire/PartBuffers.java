package dev.understudy.net.wire;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The buffers in which parts of a message wait to be sent. Each is used again once its part has left: otherwise a long message would pass through the heap as
 * garbage, and the process would grow by as much as the heap takes before it is collected. Used by one thread at a time.
 */
final class PartBuffers {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SMALL_BUFFER_BYTES = 256;

    /** A buffer that was given away, and how much had been given away with it. */
    private record Given(byte[] buffer, long total) {}

    private final ArrayDeque<Given> given = new ArrayDeque<>(0);
    private long total;

    /**
     * A copy of a part, which is added to the queue next.
     *
     * @param queuedBytes how much waits in the queue, which parts leave in their order
     */
    ByteBuffer copy(ByteBuffer part, long queuedBytes) {
        int length = part.remaining();
        byte[] buffer = free(length, queuedBytes);
        part.duplicate().get(buffer, 0, length);
        total += length;
        given.addLast(new Given(buffer, total));
        return ByteBuffer.wrap(buffer, 0, length);
    }

    private byte[] free(int length, long queuedBytes) {
        // The oldest part has left if no more waits than was given away since.
        if (!given.isEmpty() && total - given.getFirst().total() >= queuedBytes) {
            byte[] oldest = given.removeFirst().buffer();
            if (oldest.length >= length) {
                return oldest;
            }
        }
        // With room for a longer part, but not much for the few bytes around each table of a dump: a thousand clients may be sent these at once.
        return new byte[Math.max(length, Math.clamp(2L * length, SMALL_BUFFER_BYTES, BUFFER_BYTES))];
    }

    /** Gives up all buffers. */
    void clear() {
        given.clear();
    }
}
