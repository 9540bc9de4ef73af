package dev.understudy.store.record;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;

/**
 * The client in a transaction's record: {@code "_comment":{"client":TEXT}}, before the comment with text, as with {@link PositionText}. Open vSwitch and
 * earlier releases skip it. A recorder adds the transaction's place at its source.
 */
record ClientText(String client, Provenance.Source source) {
    static final ClientText NONE = new ClientText("", null);

    private static final String MEMBER = "client";
    private static final String SOURCE_ID = "source_id";
    private static final String SOURCE_INDEX = "source_index";

    static void write(JsonWriter writer, Provenance provenance) {
        writer.beginObject().name(MEMBER).value(provenance.client());
        if (provenance.source() != null) {
            writer.name(SOURCE_ID).value(provenance.source().id().toString()).name(SOURCE_INDEX).value(provenance.source().index());
        }
        writer.endObject();
    }

    /** Reads an object if it begins with a client. Otherwise returns null, with the reader somewhere inside the object. */
    static ClientText read(JsonReader reader) {
        reader.beginObject();
        if (!reader.nextMember() || !reader.name().equals(MEMBER) || reader.peek() != JsonToken.STRING) {
            return null;
        }
        String client = reader.readString();
        UuidAtom id = null;
        long index = 0;
        while (reader.nextMember()) {
            String name = reader.name();
            if (name.equals(SOURCE_ID) && reader.peek() == JsonToken.STRING) {
                id = UuidAtom.parse(reader.readString());
            } else if (name.equals(SOURCE_INDEX) && reader.peek() == JsonToken.NUMBER) {
                index = reader.readNumber() ? reader.longValue() : 0;
            } else {
                reader.skipValue();
            }
        }
        return new ClientText(client, id == null ? null : new Provenance.Source(id, index));
    }
}
