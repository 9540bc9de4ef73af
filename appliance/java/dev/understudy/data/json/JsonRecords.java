package dev.understudy.data.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Binds our own small files and messages to Java records, with Jackson. The OVSDB protocol and database files use {@link JsonReader} instead, and
 * {@code ovsdb-tool}, {@code ovsdb-client} and {@code ovs-appctl} must not load this class. Thread-safe.
 *
 * <p>Members are named in snake case. Unknown members are skipped, so that versions can read each other's text. A missing collection is empty, a missing
 * primitive is zero, and any other missing member is null, unless it has {@code @JsonSetter(nulls = Nulls.FAIL)}. Null members are not written.
 */
public final class JsonRecords {
    /** A message with more tokens is refused, which limits the memory that its sender can take. */
    public static final int MESSAGE_LIMIT_TOKENS = 65_536;

    private static final ObjectMapper MAPPER = mapper();
    private static final JsonFactory MESSAGES = JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(MESSAGE_LIMIT_TOKENS).build()).build();

    private JsonRecords() {}

    private static ObjectMapper mapper() {
        JsonMapper.Builder builder = JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .defaultPropertyInclusion(JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS, MapperFeature.AUTO_DETECT_IS_GETTERS);
        for (Class<?> collection : List.of(List.class, Map.class, SortedMap.class, SortedSet.class)) {
            builder.withConfigOverride(collection, override -> override.setSetterInfo(JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL)));
        }
        return builder.build();
    }

    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a whole text.
     *
     * @throws JsonException if the text is not one such record
     */
    public static <T> T read(byte[] text, Class<T> type) {
        return read(MAPPER.getFactory(), text, 0, text.length, type);
    }

    /**
     * Reads the next value of a message whose sender has not been admitted yet.
     *
     * @throws JsonException if it is not such a record, or exceeds {@link #MESSAGE_LIMIT_TOKENS}
     */
    public static <T> T readMessage(JsonReader message, Class<T> type) {
        message.peek();
        int start = message.position();
        message.skipValue();
        return read(MESSAGES, message.text(), start, message.position() - start, type);
    }

    private static <T> T read(JsonFactory factory, byte[] text, int start, int length, Class<T> type) {
        try (JsonParser parser = factory.createParser(text, start, length)) {
            T value = MAPPER.readValue(parser, type);
            if (value == null) {
                throw new JsonException("object expected");
            }
            return value;
        } catch (JsonMappingException e) {
            // Jackson's own message is about Java classes.
            String path = e.getPath().stream().map(step -> Objects.requireNonNullElseGet(step.getFieldName(), () -> String.valueOf(step.getIndex())))
                    .collect(Collectors.joining("."));
            String cause = e.getCause() instanceof JsonProcessingException syntax ? syntax.getOriginalMessage()
                    : e.getCause() != null ? e.getCause().getMessage() : path.isEmpty() ? "one object expected" : "missing, or of the wrong type";
            throw new JsonException(path.isEmpty() ? cause : path + ": " + cause);
        } catch (IOException e) {
            throw new JsonException(e instanceof JsonProcessingException syntax ? syntax.getOriginalMessage() : e.getMessage());
        }
    }
}
