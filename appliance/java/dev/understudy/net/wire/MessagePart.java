package dev.understudy.net.wire;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;

/**
 * Some rows of a monitor's long reply or notification that has not ended yet. The text is the message's beginning, followed by a complete
 * &lt;table-updates&gt; with these rows. Members such as "id" and "method" may only come with the message itself, which has the remaining rows.
 * Unlike a {@link JsonRpcMessage}, the text has not been checked.
 */
public record MessagePart(byte[] text) {
    /**
     * Whether the rows are in a "result", rather than in "params".
     *
     * @throws JsonException when they are in neither
     */
    public boolean isReply() {
        return seek(new JsonReader(text)).equals("result");
    }

    /** A reader that stands before the result or the params. Nothing after the rows may be read. */
    public JsonReader value() {
        JsonReader reader = new JsonReader(text);
        seek(reader);
        return reader;
    }

    private static String seek(JsonReader reader) {
        reader.beginObject();
        while (reader.nextMember()) {
            String name = reader.name();
            if (name.equals("result") || name.equals("params")) {
                return name;
            }
            reader.skipValue();
        }
        throw new JsonException("rows outside of a result or params");
    }
}
