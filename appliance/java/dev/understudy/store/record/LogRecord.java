package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.util.Arrays;

/**
 * A record of a database file as it stands there: the text of a JSON object, and the position after it, which follows from the text. Immutable, as long as
 * nobody changes the bytes; they may be a part of an array that other records share.
 */
public final class LogRecord implements LogEntry {
    private final Position position;
    private final byte[] bytes;
    private final int from;
    private final int to;

    /**
     * A record whose text lies in an array.
     *
     * @param from where the text begins
     * @param to where it ends, without the newline that follows it in a file
     */
    LogRecord(Position position, byte[] bytes, int from, int to) {
        this.position = position;
        this.bytes = bytes;
        this.from = from;
        this.to = to;
    }

    @Override
    public Position position() {
        return position;
    }

    /** How many bytes the text takes. */
    @Override
    public int size() {
        return to - from;
    }

    /** Adds the text to another, as a value, byte for byte. */
    public void writeTo(JsonWriter writer) {
        writer.raw(bytes, from, to);
    }

    /** The text, to be read. */
    public JsonReader reader() {
        return new JsonReader(bytes, from, to);
    }

    /** A copy of the text. */
    public byte[] text() {
        return Arrays.copyOfRange(bytes, from, to);
    }

    /** Adds the record as it stands in a file, and returns its hash, which the buffer's next record overwrites. */
    byte[] addTo(AppendBuffer buffer) {
        return buffer.add(bytes, from, to);
    }
}
