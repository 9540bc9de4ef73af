package dev.understudy.cli;

import dev.understudy.data.json.JsonDiagnosis;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import java.nio.charset.StandardCharsets;

/** JSON in arguments. */
public final class JsonArguments {
    private JsonArguments() {
    }

    /**
     * A reader before the value that an argument is.
     *
     * @throws FatalException when it is not the text of an object or array
     */
    public static JsonReader json(String argument) {
        byte[] text = argument.getBytes(StandardCharsets.UTF_8);
        try {
            JsonReader reader = new JsonReader(text);
            JsonToken top = reader.peek();
            if (top != JsonToken.ARRAY && top != JsonToken.OBJECT) {
                throw new JsonException("neither object nor array");
            }
            reader.skipValue();
            reader.expectEnd();
            return new JsonReader(text);
        } catch (JsonException e) {
            throw new FatalException("\"" + argument + "\": " + JsonDiagnosis.of(text, e));
        }
    }
}
