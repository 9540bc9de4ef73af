package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;

/**
 * The client in a transaction's record: {@code "_comment":{"client":TEXT}}, before the comment with text, as with {@link PositionText}. Open vSwitch and
 * earlier releases skip it.
 */
final class ClientText {
    static final String MEMBER = "client";

    private ClientText() {
    }

    /** Reads an object if it begins with a client, and returns that. Otherwise returns null, with the reader somewhere inside the object. */
    static String read(JsonReader reader) {
        reader.beginObject();
        if (!reader.nextMember() || !reader.name().equals(MEMBER) || reader.peek() != JsonToken.STRING) {
            return null;
        }
        String client = reader.readString();
        while (reader.nextMember()) {
            reader.skipValue();
        }
        return client;
    }
}
