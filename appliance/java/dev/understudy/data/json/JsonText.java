package dev.understudy.data.json;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Operations on the text of a JSON value as a whole. */
public final class JsonText {
    private record Span(int from, int to) {}

    private JsonText() {}

    /**
     * The canonical text of the next value of a reader: compact, the members of each object sorted by name, of two equal members the
     * last, strings and numbers in one spelling. Two values are equal exactly when their canonical texts are equal.
     */
    public static byte[] canonical(JsonReader reader) {
        JsonWriter writer = new JsonWriter(64);
        writeSorted(reader, writer);
        return writer.toByteArray();
    }

    /** The next value of a reader in canonical form, but for people: each member and element on a line of its own, two blanks a level. */
    public static byte[] pretty(JsonReader reader) {
        byte[] text = canonical(reader);
        JsonWriter out = new JsonWriter(text.length * 2);
        new JsonIndenter().append(text, out);
        return out.toByteArray();
    }

    /** Writes the next value of a reader in canonical form. */
    public static void writeSorted(JsonReader reader, JsonWriter writer) {
        writeSorted(reader, writer, 0);
    }

    /** The same for a long value. A part may leave after each member or element of the outer {@code levels} objects and arrays. */
    public static void writeSorted(JsonReader reader, PartwiseText text, int levels) {
        if (levels > 0 && reader.peek() == JsonToken.OBJECT) {
            text.writer().beginObject();
            members(reader).forEach((name, value) -> {
                text.writer().name(name);
                writeSorted(new JsonReader(reader.text(), value.from(), value.to()), text, levels - 1);
            });
            text.writer().endObject();
        } else if (levels > 0 && reader.peek() == JsonToken.ARRAY) {
            reader.beginArray();
            text.writer().beginArray();
            while (reader.nextElement()) {
                writeSorted(reader, text, levels - 1);
            }
            text.writer().endArray();
        } else {
            writeSorted(reader, text.writer());
        }
        text.mayPart();
    }

    private static void writeSorted(JsonReader reader, JsonWriter writer, int depth) {
        if (depth > JsonFramer.NESTING_LIMIT_LEVELS) {
            throw new JsonException("input exceeds maximum nesting depth " + JsonFramer.NESTING_LIMIT_LEVELS);
        }
        switch (reader.peek()) {
            case OBJECT -> writeObject(reader, writer, depth);
            case ARRAY -> {
                reader.beginArray();
                writer.beginArray();
                while (reader.nextElement()) {
                    writeSorted(reader, writer, depth + 1);
                }
                writer.endArray();
            }
            case STRING -> {
                reader.readStringSpan();
                writeString(reader, writer);
            }
            case NUMBER -> {
                if (reader.readNumber()) {
                    writer.value(reader.longValue());
                } else {
                    writer.value(reader.doubleValue());
                }
            }
            case BOOLEAN -> writer.value(reader.readBoolean());
            case NULL -> {
                reader.readNull();
                writer.nullValue();
            }
            case END -> throw new JsonException("value expected");
        }
    }

    /** Most objects are sorted already, so members are written as they come, and moved afterwards if necessary. */
    private static void writeObject(JsonReader reader, JsonWriter writer, int depth) {
        int start = writer.beginObject().length() - 1;
        boolean sorted = true;
        int previousFrom = 0;
        int previousTo = 0;
        reader.beginObject();
        while (reader.nextMember()) {
            sorted = sorted && !reader.spanEscaped() && surelyPrecedes(reader.text(), previousFrom, previousTo, reader.spanStart(), reader.spanEnd());
            previousFrom = reader.spanStart();
            previousTo = reader.spanEnd();
            writeString(reader, writer);
            writeSorted(reader, writer.put(':'), depth + 1);
        }
        writer.endObject();
        if (!sorted) {
            sortMembers(writer, start);
        }
    }

    /** Answers false if characters beyond ASCII decide, because their bytes and their strings may sort differently. */
    private static boolean surelyPrecedes(byte[] text, int from, int to, int otherFrom, int otherTo) {
        for (; from < to && otherFrom < otherTo; from++, otherFrom++) {
            if (text[from] != text[otherFrom]) {
                return text[from] >= 0 && text[from] < text[otherFrom];
            }
        }
        return otherFrom < otherTo;
    }

    /** Sorts the members of the object that was written from {@code start} on. */
    private static void sortMembers(JsonWriter writer, int start) {
        byte[] object = Arrays.copyOfRange(writer.array(), start, writer.length());
        writer.truncate(start + 1);
        members(new JsonReader(object)).forEach((name, value) -> writer.name(name).raw(object, value.from(), value.to()));
        writer.endObject();
    }

    /** Reads past an object, and returns the places of its values, sorted by name. */
    private static Map<String, Span> members(JsonReader object) {
        Map<String, Span> members = new TreeMap<>();
        object.beginObject();
        while (object.nextMember()) {
            String name = object.name();
            int from = object.position();
            object.skipValue();
            members.put(name, new Span(from, object.position()));
        }
        return members;
    }

    /** Writes the string or name that was read last. */
    private static void writeString(JsonReader reader, JsonWriter writer) {
        if (reader.spanEscaped()) {
            writer.utf8(reader.spanUtf8(), false);
        } else {
            writer.raw(reader.text(), reader.spanStart() - 1, reader.spanEnd() + 1);
        }
    }
}
