package dev.understudy.cli.client;

import dev.understudy.data.json.JsonIndenter;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.PartwiseText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A JSON value that may be as long as a database, as {@link JsonText#canonical} writes it. It is converted while it arrives, and held once. It is not
 * printed meanwhile, because a server disconnects a client that waits for a pager.
 */
record CanonicalText(List<byte[]> pieces) {
    private static final int PIECE_BYTES = 64 << 10;
    private static final byte[] ERROR = JsonWriter.encodeName("error");
    private static final byte[] ABORTED = new JsonWriter().value("aborted").toByteArray();

    /** Reads the next value. Only one element of its arrays is in memory twice at a time. */
    static CanonicalText read(JsonStream value) {
        return switch (value.peek()) {
            case OBJECT -> readObject(value);
            case ARRAY -> readArray(value);
            case STRING, NUMBER, BOOLEAN, NULL, END -> new CanonicalText(List.of(JsonText.canonical(value.value())));
        };
    }

    private static CanonicalText readObject(JsonStream object) {
        Map<String, CanonicalText> members = new TreeMap<>();
        object.beginObject();
        while (object.nextMember()) {
            String name = object.name();
            List<byte[]> pieces = new ArrayList<>(List.of(JsonWriter.encodeName(name)));
            pieces.addAll(read(object).pieces);
            members.put(name, new CanonicalText(pieces));
        }
        return join('{', members.values(), '}');
    }

    private static CanonicalText readArray(JsonStream array) {
        List<byte[]> pieces = new ArrayList<>();
        PartwiseText text = new PartwiseText(PIECE_BYTES, (part, from, to) -> pieces.add(Arrays.copyOfRange(part, from, to)));
        text.writer().beginArray();
        array.beginArray();
        while (array.nextElement()) {
            JsonText.writeSorted(array.value(), text.writer());
            text.mayPart();
        }
        text.writer().endArray();
        text.part();
        return new CanonicalText(pieces);
    }

    static CanonicalText array(List<CanonicalText> elements) {
        return join('[', elements, ']');
    }

    private static CanonicalText join(char open, Collection<CanonicalText> items, char close) {
        List<byte[]> pieces = new ArrayList<>(List.of(new byte[] {(byte) open}));
        for (CanonicalText item : items) {
            if (pieces.size() > 1) {
                pieces.add(new byte[] {','});
            }
            pieces.addAll(item.pieces);
        }
        pieces.add(new byte[] {(byte) close});
        return new CanonicalText(pieces);
    }

    /** Whether this is an object whose member "error" is "aborted". Each name and each string is a piece of its own. */
    boolean isAborted() {
        for (int i = 1; i < pieces.size(); i++) {
            if (Arrays.equals(pieces.get(i - 1), ERROR)) {
                return Arrays.equals(pieces.get(i), ABORTED);
            }
        }
        return false;
    }

    void print(StandardOutput out, boolean pretty) {
        JsonIndenter indenter = new JsonIndenter();
        JsonWriter indented = new JsonWriter();
        for (byte[] piece : pieces) {
            if (pretty) {
                indented.truncate(0);
                indenter.append(piece, indented);
                out.bytes(indented.array(), 0, indented.length());
            } else {
                out.bytes(piece);
            }
        }
    }
}
