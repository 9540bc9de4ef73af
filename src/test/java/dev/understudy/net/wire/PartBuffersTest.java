package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A buffer is used again, and never while something in it waits. */
class PartBuffersTest {
    private static final int PARTS = 2_000;

    private record Waiting(ByteBuffer buffer, byte content) {}

    @Test
    void aFewBytesTakeLittleMemory() {
        int capacity = new PartBuffers().copy(ByteBuffer.allocate(20), 0).capacity();
        assertTrue(capacity < 1_000, capacity + " bytes");
    }

    @Test
    void whatWaitsStaysAsItIs() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PartBuffers buffers = new PartBuffers();
            ArrayDeque<Waiting> queue = new ArrayDeque<>();
            Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
            long queued = 0;
            for (int i = 0; i < PARTS; i++) {
                byte content = (byte) i;
                ByteBuffer part = ByteBuffer.allocate(1 + random.nextInt(100));
                Arrays.fill(part.array(), content);
                ByteBuffer copy = buffers.copy(part, queued);
                assertEquals(part, copy);
                arrays.add(copy.array());
                queue.add(new Waiting(copy, content));
                queued += copy.remaining();
                while (!queue.isEmpty() && (queue.size() > 8 || random.nextInt(3) > 0)) {
                    Waiting first = queue.peek();
                    int leaving = 1 + random.nextInt(first.buffer().remaining());
                    for (int j = 0; j < leaving; j++) {
                        assertEquals(first.content(), first.buffer().get(), "seed " + seed);
                    }
                    queued -= leaving;
                    if (!first.buffer().hasRemaining()) {
                        queue.remove();
                    }
                }
            }
            assertTrue(arrays.size() < 20, arrays.size() + " buffers, seed " + seed);
        }
    }
}
