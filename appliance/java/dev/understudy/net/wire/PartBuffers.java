package dev.understudy.net.wire;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The buffers in which parts of long messages wait to be sent. A part often waits long enough to reach the old generation, so buffers of its own would fill
 * that with garbage during a storm of downloads. All connections therefore share them, and the collector frees them once none uses them. Thread-safe.
 */
final class PartBuffers {
    static final int BUFFER_BYTES = 16 << 10;
    /** A shorter text gets a buffer of its own length, because a connection is charged only for that. */
    private static final int SHARED_MIN_BYTES = 12 << 10;
    /** How many unused buffers are kept. */
    private static final int FREE_LIMIT = 128;

    private static WeakReference<PartBuffers> shared = new WeakReference<>(null);

    private final Queue<byte[]> free = new ArrayDeque<>();

    static synchronized PartBuffers shared() {
        PartBuffers buffers = shared.get();
        if (buffers == null) {
            buffers = new PartBuffers();
            shared = new WeakReference<>(buffers);
        }
        return buffers;
    }

    /** Copies as much of a part as fits into one buffer, and advances the part's position. */
    ByteBuffer copy(ByteBuffer part) {
        int length = Math.min(part.remaining(), BUFFER_BYTES);
        byte[] buffer = length < SHARED_MIN_BYTES ? new byte[length] : take();
        part.get(buffer, 0, length);
        return ByteBuffer.wrap(buffer, 0, length);
    }

    private synchronized byte[] take() {
        return free.isEmpty() ? new byte[BUFFER_BYTES] : free.remove();
    }

    /** Takes back a copy that nobody reads any more. */
    synchronized void release(ByteBuffer copy) {
        if (copy.capacity() == BUFFER_BYTES && free.size() < FREE_LIMIT) {
            free.add(copy.array());
        }
    }
}
