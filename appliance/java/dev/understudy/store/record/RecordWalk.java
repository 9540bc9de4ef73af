package dev.understudy.store.record;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.OvsdbException;
import java.io.IOException;

/**
 * Walks over the text of a record, row by row, so that one of any size needs no more memory than its largest row. A text in blocks may end in the
 * middle of anything: each step begins at a checkpoint, and one that came to the end of its block is taken again with the next. So a step only reads,
 * and what it has read counts from {@link #take} on.
 */
abstract class RecordWalk {
    /** With less of a block left, a step begins with the next. Each place in the code at which a text ends for the first time has the JVM compile it anew. */
    private static final int STEP_ROOM_BYTES = 64 << 10;

    /** Where in the record the reader is. */
    private enum Place {
        BEFORE_RECORD,
        /** Behind a member of the record. */
        IN_RECORD,
        /** Before the object of a table. */
        BEFORE_TABLE,
        /** Behind a row of a table. */
        IN_TABLE,
        AFTER_RECORD
    }

    private final LargeRecord record;
    private JsonReader reader;
    private Place place = Place.BEFORE_RECORD;

    /** Over a record in blocks. */
    RecordWalk(LargeRecord record) {
        this.record = record;
        this.reader = new JsonReader(record.bytes(), 0, record.limit());
    }

    /** Over the object that comes next in a text. */
    RecordWalk(JsonReader text) {
        this.record = null;
        this.reader = text;
    }

    /** Reads a member of the record, whose name is known; returns whether it is a table, whose rows follow. */
    abstract boolean readMember(JsonReader reader);

    /** Reads a row, whose name is known. */
    abstract void readRow(JsonReader reader);

    /** Takes what the last step has read. */
    abstract void take(JsonReader reader);

    /** Whether the text may end in the middle of anything. */
    final boolean isInBlocks() {
        return record != null;
    }

    /**
     * Walks to the end, which for a record in blocks is that of the record.
     *
     * @throws JsonException when there is no object, or a record holds more than one
     */
    final void walk() throws IOException {
        while (place != Place.AFTER_RECORD) {
            if (record != null && record.limit() - reader.position() < STEP_ROOM_BYTES && !record.isComplete()) {
                advance(reader.position());
            }
            int checkpoint = reader.position();
            Place before = place;
            if (tryStep()) {
                take(reader);
            } else {
                place = before;
                advance(checkpoint);
            }
        }
        if (record != null) {
            while (reader.peek() == JsonToken.END && !record.isComplete()) {
                advance(record.limit());
            }
            if (reader.peek() != JsonToken.END) {
                throw new JsonException("trailing garbage after text");
            }
        }
    }

    private void advance(int from) throws IOException {
        record.advance(from);
        reader = new JsonReader(record.bytes(), 0, record.limit());
        reader.seek(0);
    }

    private boolean tryStep() {
        boolean complete = record == null || record.isComplete();
        try {
            step();
        } catch (JsonException | OvsdbException e) {
            if (complete) {
                throw e;
            }
            return false;
        }
        return complete || reader.position() < record.limit();
    }

    private void step() {
        if (place == Place.BEFORE_RECORD || place == Place.BEFORE_TABLE) {
            reader.beginObject();
        }
        boolean isInTable = place == Place.BEFORE_TABLE || place == Place.IN_TABLE;
        if (!reader.nextMember()) {
            place = isInTable ? Place.IN_RECORD : Place.AFTER_RECORD;
        } else if (isInTable) {
            readRow(reader);
            place = Place.IN_TABLE;
        } else {
            place = readMember(reader) ? Place.BEFORE_TABLE : Place.IN_RECORD;
        }
    }
}
