package dev.understudy.data.monitor;

import dev.understudy.data.value.UuidAtom;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads an update to its end, in small parts. */
final class TestSink {
    static final int PART_BYTES = 1_000;

    final List<ByteBuffer> chunks = new ArrayList<>();
    final ByteArrayOutputStream text = new ByteArrayOutputStream();

    TestSink(Update update) {
        TextParts parts = update.parts(new byte[0], new byte[0], true);
        parts.prepare();
        for (ByteBuffer chunk = parts.next(PART_BYTES); chunk != null; chunk = parts.next(PART_BYTES)) {
            chunks.add(chunk);
            byte[] bytes = new byte[chunk.remaining()];
            chunk.duplicate().get(bytes);
            text.writeBytes(bytes);
            parts.rest();
        }
    }

    TestSink(Monitor monitor, HistorySnapshot moment) {
        this(monitor.dump(moment, UuidAtom.ZERO));
    }

    static byte[] textOf(Update update) {
        return new TestSink(update).text.toByteArray();
    }

    static byte[] textOf(Monitor monitor, HistorySnapshot moment) {
        return new TestSink(monitor, moment).text.toByteArray();
    }
}
