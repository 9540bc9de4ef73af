package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;

/**
 * The form of a position in a snapshot's record: {@code {"lineage":UUID,"index":N,"id":UUID}}, the value of a "_comment" that precedes the one with
 * text. Every reader of JSON that we know takes the last of two members with one name, so to the peer's programs there is only the text.
 */
public final class PositionText {
    private static final String LINEAGE = "lineage";
    private static final String INDEX = "index";
    private static final String ID = "id";

    private PositionText() {}

    /** Writes a position as a value. */
    public static void write(JsonWriter writer, Position position) {
        writer.beginObject();
        writeMembers(writer, position);
        writer.endObject();
    }

    static void writeMembers(JsonWriter writer, Position position) {
        writeUuid(writer.name(LINEAGE), position.lineage());
        writer.name(INDEX).value(position.index());
        writeUuid(writer.name(ID), position.id());
    }

    private static void writeUuid(JsonWriter writer, UuidAtom uuid) {
        writer.put('"').uuidDigits(uuid.high(), uuid.low()).put('"');
    }

    /** Reads a record, and returns the position that it states, or null. */
    public static Position statedBy(JsonReader record) {
        Position stated = null;
        record.beginObject();
        while (record.nextMember()) {
            if (record.name().equals(RecordMember.COMMENT.word())) {
                Position read = read(record);
                stated = read != null ? read : stated;
            } else {
                record.skipValue();
            }
        }
        return stated;
    }

    /** Reads any value, and returns the position if it is one, or null. */
    public static Position read(JsonReader reader) {
        if (reader.peek() != JsonToken.OBJECT) {
            reader.skipValue();
            return null;
        }
        UuidAtom lineage = null;
        UuidAtom id = null;
        long index = -1;
        reader.beginObject();
        while (reader.nextMember()) {
            String name = reader.name();
            JsonToken token = reader.peek();
            if (name.equals(INDEX) && token == JsonToken.NUMBER && reader.readNumber()) {
                index = reader.longValue();
            } else if ((name.equals(LINEAGE) || name.equals(ID)) && token == JsonToken.STRING) {
                UuidAtom uuid = UuidAtom.parse(reader.readString());
                lineage = name.equals(LINEAGE) ? uuid : lineage;
                id = name.equals(ID) ? uuid : id;
            } else if (!name.equals(INDEX) || token != JsonToken.NUMBER) {
                reader.skipValue();
            }
        }
        return lineage == null || id == null || index < 0 ? null : new Position(lineage, index, id);
    }
}
