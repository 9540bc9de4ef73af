package dev.understudy.store.record;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonFramer;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.function.Predicate;

/**
 * The text of a record, in which one long object may have been replaced by an empty one.
 *
 * @param start where the reader's text begins
 * @param offset where it begins in the file
 * @param omitted the object that was replaced, or null
 */
public record RecordOutline(JsonReader reader, int start, long offset, FileSpan omitted) {
    private static final int EMPTY_OBJECT_BYTES = 2;

    /** Where a part of the text is in the file. */
    public FileSpan span(int from, int to) {
        return new FileSpan(offsetOf(from), offsetOf(to) - offsetOf(from));
    }

    private long offsetOf(int position) {
        long unshifted = offset + position - start;
        return omitted != null && unshifted > omitted.offset() ? unshifted + omitted.lengthBytes() - EMPTY_OBJECT_BYTES : unshifted;
    }

    /**
     * Reads a large record as far as the end of an object that begins in its first block. Only the brackets and strings of that object are checked.
     *
     * @param offset where the record begins in the file
     * @param seek moves a reader to the object, or returns false
     * @return null if there is no such object
     */
    static FileSpan find(LargeRecord record, long offset, Predicate<JsonReader> seek) throws IOException {
        record.advance(0);
        JsonReader head = new JsonReader(record.bytes(), 0, record.limit());
        JsonFramer framer = new JsonFramer();
        try {
            if (!seek.test(head)) {
                return null;
            }
            long passed = 0;
            int end = framer.scan(record.bytes(), head.position(), record.limit());
            while (end < 0 && !record.isComplete()) {
                passed += record.limit();
                record.advance(record.limit());
                end = framer.scan(record.bytes(), 0, record.limit());
            }
            return end < 0 ? null : new FileSpan(offset + head.position(), passed + end - head.position());
        } catch (JsonException malformed) {
            return null;
        }
    }

    /** Reads what surrounds an object in a record. */
    static RecordOutline around(FileChannel channel, FileSpan record, FileSpan object) throws IOException {
        byte[] before = LogFile.read(channel, record.offset(), (int) (object.offset() - record.offset()));
        byte[] after = LogFile.read(channel, object.end(), Math.toIntExact(record.end() - object.end()));
        JsonWriter text = new JsonWriter().append(before, 0, before.length).put('{').put('}').append(after, 0, after.length);
        return new RecordOutline(new JsonReader(text.toByteArray()), 0, record.offset(), object);
    }
}
