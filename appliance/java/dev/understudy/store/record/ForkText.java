package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;

/**
 * The form of a {@link Fork} in a record: {@code {"_date":MS,"_comment":{"fork":{"lineage":UUID,"index":N,"id":UUID,"epoch":N,"active":NAME,"reason":TEXT}},
 * "_comment":TEXT}}. As in a snapshot's record, the second comment is all that the peer's programs see.
 */
final class ForkText {
    private static final String FORK = "fork";
    private static final String EPOCH = "epoch";
    private static final String ACTIVE = "active";
    private static final String REASON = "reason";

    private ForkText() {}

    static void write(JsonWriter writer, Fork fork) {
        writer.beginObject();
        writer.name(RecordMember.DATE.word()).value(fork.dateMs());
        writer.name(RecordMember.COMMENT.word()).beginObject().name(FORK).beginObject();
        PositionText.writeMembers(writer, fork.parent());
        writer.name(EPOCH).value(fork.epoch());
        writer.name(ACTIVE).value(fork.active());
        writer.name(REASON).value(fork.reason());
        writer.endObject().endObject();
        writer.name(RecordMember.COMMENT.word()).value(fork.comment());
        writer.endObject();
    }

    /** Reads an object, and returns the fork if it says one, or null. */
    static Fork read(JsonReader reader, long dateMs) {
        Fork fork = null;
        reader.beginObject();
        while (reader.nextMember()) {
            if (reader.name().equals(FORK) && reader.peek() == JsonToken.OBJECT) {
                int start = reader.position();
                Position parent = PositionText.read(reader);
                reader.seek(start);
                fork = readMembers(reader, parent, dateMs);
            } else {
                reader.skipValue();
            }
        }
        return fork;
    }

    private static Fork readMembers(JsonReader reader, Position parent, long dateMs) {
        long epoch = -1;
        String active = null;
        String reason = "";
        reader.beginObject();
        while (reader.nextMember()) {
            String name = reader.name();
            JsonToken token = reader.peek();
            if (name.equals(EPOCH) && token == JsonToken.NUMBER && reader.readNumber()) {
                epoch = reader.longValue();
            } else if (name.equals(ACTIVE) && token == JsonToken.STRING) {
                active = reader.readString();
            } else if (name.equals(REASON) && token == JsonToken.STRING) {
                reason = reader.readString();
            } else if (!name.equals(EPOCH) || token != JsonToken.NUMBER) {
                reader.skipValue();
            }
        }
        return parent == null || active == null || epoch < 0 ? null : new Fork(parent, epoch, active, reason, dateMs);
    }
}
