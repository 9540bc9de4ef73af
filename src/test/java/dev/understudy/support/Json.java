package dev.understudy.support;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;

/** JSON trees for the tests: exact numbers, and no limit that a big answer could meet. */
public final class Json {
    public static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(Integer.MAX_VALUE).maxStringLength(Integer.MAX_VALUE)
                            .maxNumberLength(Integer.MAX_VALUE).build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();
    public static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final ObjectReader UNTYPED = JsonMapper.builder().enable(DeserializationFeature.USE_LONG_FOR_INTS).build().readerFor(Object.class);

    private Json() {
    }

    /** Reads one JSON text; single quotes may stand for double ones, which keeps tests legible. */
    public static JsonNode of(String text) {
        return parse(text.replace('\'', '"'));
    }

    public static ArrayNode array(JsonNode... elements) {
        ArrayNode array = NODES.arrayNode();
        for (JsonNode element : elements) {
            array.add(element);
        }
        return array;
    }

    public static TextNode text(String text) {
        return NODES.textNode(text);
    }

    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    /** Reads objects as maps, arrays as lists, whole numbers as Long and others as Double. */
    public static Object untyped(String text) {
        try {
            return UNTYPED.readValue(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    @SuppressWarnings("unchecked")
    public static Map<String, Object> map(Object untyped) {
        return (Map<String, Object>) untyped;
    }

    @SuppressWarnings("unchecked")
    public static List<Object> list(Object untyped) {
        return (List<Object>) untyped;
    }
}
