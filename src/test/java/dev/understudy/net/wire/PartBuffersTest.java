package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PartBuffersTest {
    private final PartBuffers buffers = new PartBuffers();

    @Test
    void aFewBytesTakeLittleMemory() {
        assertEquals(20, buffers.copy(ByteBuffer.allocate(20)).capacity());
    }

    @Test
    void aBufferIsUsedAgainOnlyAfterItsRelease() {
        ByteBuffer part = ByteBuffer.allocate(3 * PartBuffers.BUFFER_BYTES);
        ByteBuffer first = buffers.copy(part);
        assertNotSame(first.array(), buffers.copy(part).array());
        buffers.release(first);
        assertSame(first.array(), buffers.copy(part).array());
        assertEquals(0, part.remaining());
    }
}
