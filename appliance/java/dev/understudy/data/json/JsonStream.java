package dev.understudy.data.json;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Reads a JSON text that may be too long to be held while it comes: the caller steps through the outer arrays and objects as with a {@link JsonReader}, and
 * gets each value within as a whole. Not thread safe.
 */
public final class JsonStream {
    /** Where the text comes from. */
    @FunctionalInterface
    public interface Source {
        /** Waits for bytes; returns how many were put into {@code buffer[from, from + count)}, or -1 at the end. */
        int read(byte[] buffer, int from, int count) throws IOException;
    }

    private static final int FIRST_BUFFER_BYTES = 64 << 10;
    private static final int LONGEST_VALUE_BYTES = Integer.MAX_VALUE - 64;

    private final Source source;
    private final JsonFramer framer = new JsonFramer();
    private byte[] buffer;
    private int position;
    private int limit;
    private boolean first;
    private String name;

    /** A text whose beginning is {@code begun[from, to)} already; the array is taken over. */
    public JsonStream(Source source, byte[] begun, int from, int to) {
        this.source = source;
        this.buffer = begun;
        this.position = from;
        this.limit = to;
    }

    /** The bytes that came and were not read are {@code buffer()[position(), limit())}. */
    public byte[] buffer() {
        return buffer;
    }

    public int position() {
        return position;
    }

    public int limit() {
        return limit;
    }

    /** The kind of the next value; does not move. */
    public JsonToken peek() {
        skipSpace();
        return new JsonReader(buffer, position, limit).peek();
    }

    public void beginObject() {
        expect('{', "object expected");
        first = true;
    }

    /** Moves to the value of the next member, whose {@link #name} is then known, or behind the object, returning false. */
    public boolean nextMember() {
        if (!next('}')) {
            return false;
        }
        name = value().readString();
        expect(':', "':' expected");
        return true;
    }

    public String name() {
        return name;
    }

    public void beginArray() {
        expect('[', "array expected");
        first = true;
    }

    /** Moves to the next element, or behind the array, returning false. */
    public boolean nextElement() {
        return next(']');
    }

    private boolean next(char close) {
        skipSpace();
        if (buffer[position] == close) {
            position++;
            first = false;
            return false;
        }
        if (!first) {
            expect(',', "',' expected");
        }
        first = false;
        return true;
    }

    /** A reader of the next value alone, which is left behind. Valid until this moves again. */
    public JsonReader value() {
        skipSpace();
        int length = switch (buffer[position]) {
            case '{', '[' -> bracketed();
            case '"' -> quoted();
            default -> word();
        };
        JsonReader value = new JsonReader(buffer, position, position + length);
        position += length;
        first = false;
        return value;
    }

    private int bracketed() {
        int scanned = 0;
        while (true) {
            int end = framer.scan(buffer, position + scanned, limit);
            if (end >= 0) {
                return end - position;
            }
            scanned = limit - position;
            readMore();
        }
    }

    private int quoted() {
        int length = 1;
        while (true) {
            byte next = at(length++);
            if (next == '"') {
                return length;
            } else if (next == '\\') {
                length++;
            }
        }
    }

    private int word() {
        int length = 0;
        while (",:]} \t\r\n".indexOf(at(length)) < 0) {
            length++;
        }
        return length;
    }

    private byte at(int offset) {
        while (position + offset >= limit) {
            readMore();
        }
        return buffer[position + offset];
    }

    private void expect(char c, String otherwise) {
        skipSpace();
        if (buffer[position] != c) {
            throw new JsonException(otherwise);
        }
        position++;
    }

    private void skipSpace() {
        while (" \t\r\n".indexOf(at(0)) >= 0) {
            position++;
        }
    }

    private void readMore() {
        if (limit == buffer.length) {
            int kept = limit - position;
            if (kept == LONGEST_VALUE_BYTES) {
                throw new JsonException("a JSON value is longer than " + LONGEST_VALUE_BYTES + " bytes");
            }
            // More than half is free: it is moved; else it gets more room.
            byte[] roomy = kept < buffer.length / 2 ? buffer : new byte[(int) Math.min(Math.max(2L * kept, FIRST_BUFFER_BYTES), LONGEST_VALUE_BYTES)];
            System.arraycopy(buffer, position, roomy, 0, kept);
            buffer = roomy;
            position = 0;
            limit = kept;
        }
        try {
            int count = source.read(buffer, limit, buffer.length - limit);
            if (count < 0) {
                throw new EOFException("End of file");
            }
            limit += count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A text that is there already and begins at an index. */
    public static JsonStream of(byte[] text, int from) {
        return new JsonStream((buffer, at, count) -> -1, text, from, text.length);
    }
}
