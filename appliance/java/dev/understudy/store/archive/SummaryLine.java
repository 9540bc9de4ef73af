package dev.understudy.store.archive;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32C;

/** A line that vouches for a part of a segment: a flat JSON object, a space, and the CRC-32C of the object in hexadecimal. */
record SummaryLine(Map<String, String> members) {
    static final int LIMIT_BYTES = 1 << 10;
    private static final int CRC_DIGITS = 8;

    static byte[] encode(JsonWriter object) {
        return (object + " " + HexFormat.of().toHexDigits((int) crc(object.array(), 0, object.length())) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static long crc(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return crc.getValue();
    }

    /** The index of the next newline, or the limit if there is none. */
    static int lineEnd(byte[] bytes, int from, int limit) {
        int at = from;
        while (at < limit && bytes[at] != '\n') {
            at++;
        }
        return at;
    }

    /** Reads a line without its newline. Returns null if it is none of these, or is damaged. */
    static SummaryLine parse(byte[] bytes, int from, int to) {
        int objectEnd = to - CRC_DIGITS - 1;
        if (objectEnd <= from || bytes[from] != '{' || bytes[objectEnd] != ' ' || !new String(bytes, objectEnd + 1, CRC_DIGITS, StandardCharsets.UTF_8)
                .equals(HexFormat.of().toHexDigits((int) crc(bytes, from, objectEnd)))) {
            return null;
        }
        Map<String, String> members = new HashMap<>();
        JsonReader reader = new JsonReader(bytes, from, objectEnd);
        try {
            reader.beginObject();
            while (reader.nextMember()) {
                members.put(reader.name(), reader.peek() == JsonToken.STRING ? reader.readString() : Long.toString(reader.readLong()));
            }
        } catch (JsonException damaged) {
            return null;
        }
        return new SummaryLine(members);
    }

    String text(String name) throws IOException {
        if (!members.containsKey(name)) {
            throw new IOException("its summary lacks \"" + name + "\"");
        }
        return members.get(name);
    }

    long number(String name) throws IOException {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw invalid(name);
        }
    }

    int number(String name, int least, long most) throws IOException {
        long number = number(name);
        if (number < least || number > Math.min(most, Integer.MAX_VALUE)) {
            throw invalid(name);
        }
        return (int) number;
    }

    UuidAtom uuid(String name) throws IOException {
        UuidAtom uuid = UuidAtom.parse(text(name));
        if (uuid == null) {
            throw invalid(name);
        }
        return uuid;
    }

    static IOException invalid(String name) {
        return new IOException("its summary has an invalid \"" + name + "\"");
    }
}
