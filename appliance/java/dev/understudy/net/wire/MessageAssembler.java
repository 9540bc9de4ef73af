package dev.understudy.net.wire;

import dev.understudy.data.json.JsonDiagnosis;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonFramer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Cuts the byte stream of one connection into JSON texts. What it holds of a text that has not ended is never more than twice what
 * was received. Used by one thread, except for {@link #abandon}.
 */
final class MessageAssembler {
    private static final int CHUNK_LEAST_BYTES = 256;
    /** G1 wastes the end of each 1 MiB region that a chunk does not fit into, and the memory budget does not count that. */
    private static final int CHUNK_MOST_BYTES = 16 << 10;

    /** Takes the texts, in order; false stops the cutting because the connection is closed. */
    interface Sink {
        /** A text that ended, in an array of its own. */
        boolean text(byte[] text);

        /** A text longer than {@link WireLimits#LARGE_MESSAGE_BYTES}, in pieces. */
        boolean largeText(LargeText text);

        /** A text grew beyond the limit. */
        void tooLong();

        /** So much more, or less, is held of the text that has not ended. */
        void held(long deltaBytes);
    }

    /**
     * A long text that is still in pieces.
     *
     * @param chunks the pieces; of the last one only the part that makes up {@code length} counts
     */
    record LargeText(List<byte[]> chunks, int length) {
        byte[] join() {
            byte[] text = new byte[length];
            int at = 0;
            for (byte[] chunk : chunks) {
                int count = Math.min(chunk.length, length - at);
                System.arraycopy(chunk, 0, text, at, count);
                at += count;
            }
            return text;
        }
    }

    private final JsonFramer framer = new JsonFramer();
    private final IntSupplier limitBytes;
    private final Queue<byte[]> chunks = new ConcurrentLinkedQueue<>();
    private volatile boolean isAbandoned;
    private byte[] tail;
    private int tailUsed;
    private int length;
    private long heldBytes;
    /** Null unless long messages are cut. */
    private Consumer<MessagePart> parts;
    /** Of the text that has not ended, if that may be cut. */
    private RowCutter cutter;

    MessageAssembler(IntSupplier limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** From the next text on, the rows of a long one go to {@code taker} as they come, and the sink gets the text without them. */
    void cutRows(Consumer<MessagePart> taker) {
        parts = taker;
    }

    /**
     * Takes the next bytes of the stream.
     *
     * @throws JsonException when they cannot belong to a JSON text
     */
    void accept(byte[] bytes, int from, int to, Sink sink) {
        int at = from;
        while (at < to) {
            int end = scan(bytes, at, to);
            if (end < 0) {
                if (framer.insideText() && keepOrCut(bytes, at, to, sink)) {
                    noteHeld(sink);
                }
                return;
            }
            if (!complete(bytes, at, end, sink)) {
                return;
            }
            at = end;
        }
    }

    /** Whether a text has begun and not ended. */
    boolean isInside() {
        return length > 0;
    }

    private int scan(byte[] bytes, int from, int to) {
        try {
            return framer.scan(bytes, from, to);
        } catch (JsonException refused) {
            if (length > WireLimits.LARGE_MESSAGE_BYTES) {
                throw refused; // To say it as the peer does takes too long here.
            }
            byte[] begun = length == 0 ? new byte[0] : new LargeText(List.copyOf(chunks), length).join();
            byte[] text = Arrays.copyOf(begun, begun.length + to - from);
            System.arraycopy(bytes, from, text, begun.length, to - from);
            throw isAbandoned ? refused : JsonDiagnosis.of(text, 0, text.length, refused);
        }
    }

    /** Frees the unfinished text at once, for a connection that is about to be closed. No text in several pieces is delivered after this. Thread-safe. */
    void abandon() {
        isAbandoned = true;
        chunks.clear();
    }

    /** Gives up what is held. */
    void discard(Sink sink) {
        chunks.clear();
        tail = null;
        length = 0;
        noteHeld(sink);
    }

    private boolean complete(byte[] bytes, int from, int to, Sink sink) {
        if (length == 0) {
            return sink.text(Arrays.copyOfRange(bytes, from, to));
        }
        if (!keep(bytes, from, to, sink)) {
            return false;
        }
        LargeText text = take(sink);
        if (text == null) {
            return false;
        }
        return text.length() > WireLimits.LARGE_MESSAGE_BYTES ? sink.largeText(text) : sink.text(text.join());
    }

    private boolean keepOrCut(byte[] bytes, int from, int to, Sink sink) {
        if (length == 0) {
            cutter = parts == null ? null : new RowCutter();
        }
        int cut = cutter == null ? -1 : cutter.scan(bytes, from, to);
        if (cut < 0 || length + cut - from < WireLimits.PART_BYTES) {
            return keep(bytes, from, to, sink);
        }
        byte[] closing = cutter.closing();
        if (!keep(bytes, from, cut, sink) || !keep(closing, 0, closing.length, sink)) {
            return false;
        }
        LargeText part = take(sink);
        if (part == null) {
            return false;
        }
        parts.accept(new MessagePart(part.join()));
        byte[] opening = cutter.opening();
        return keep(opening, 0, opening.length, sink) && keep(bytes, cut + 1, to, sink);
    }

    /** Returns what is held, or null if it was abandoned. */
    private LargeText take(Sink sink) {
        LargeText text = new LargeText(new ArrayList<>(chunks), length);
        discard(sink);
        // Read after the copy, which may otherwise lack pieces unnoticed.
        return isAbandoned ? null : text;
    }

    private boolean keep(byte[] bytes, int from, int to, Sink sink) {
        int count = to - from;
        if (count > limitBytes.getAsInt() - length) {
            discard(sink);
            sink.tooLong();
            return false;
        }
        int at = from;
        while (at < to) {
            if (tail == null || tailUsed == tail.length) {
                addChunk(to - at);
            }
            int part = Math.min(to - at, tail.length - tailUsed);
            System.arraycopy(bytes, at, tail, tailUsed, part);
            tailUsed += part;
            at += part;
        }
        length += count;
        return true;
    }

    private void addChunk(int needed) {
        tail = new byte[Math.clamp(Math.max(length, needed), CHUNK_LEAST_BYTES, CHUNK_MOST_BYTES)];
        tailUsed = 0;
        chunks.add(tail);
    }

    private void noteHeld(Sink sink) {
        long now = tail == null ? 0 : (long) length - tailUsed + tail.length;
        if (now != heldBytes) {
            long delta = now - heldBytes;
            heldBytes = now;
            sink.held(delta);
        }
    }
}
