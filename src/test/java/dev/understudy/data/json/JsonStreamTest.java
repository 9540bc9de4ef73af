package dev.understudy.data.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.support.Seed;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A text says the same however its bytes come. */
class JsonStreamTest {
    private static final String TEXT = """
            {"a" : [ 1, -2.5e3 ,"x\\"]}\\\\", true,null, {"deep":[[{}]],"é":"\\u00e9"} ] , "b":{}, "c\\n":[],"d":"end" }
            rest""";
    private static final String TOLD = "a=[1;-2.5e3;\"x\\\"]}\\\\\";true;null;{\"deep\":[[{}]],\"é\":\"\\u00e9\"};] b={} c\n=[] d=\"end\" ";

    /** Gives at most so many bytes at once. */
    private static JsonStream comingIn(String text, Random random) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int[] at = new int[1];
        return new JsonStream((buffer, from, count) -> {
            int given = Math.min(Math.min(1 + random.nextInt(9), count), bytes.length - at[0]);
            System.arraycopy(bytes, at[0], buffer, from, given);
            at[0] += given;
            return given == 0 ? -1 : given;
        }, new byte[3], 0, 0);
    }

    private static String value(JsonStream stream) {
        JsonReader value = stream.value();
        int from = value.position();
        value.skipValue();
        value.expectEnd();
        return new String(value.text(), from, value.position() - from, StandardCharsets.UTF_8);
    }

    private static String tell(JsonStream stream) {
        StringBuilder told = new StringBuilder();
        stream.beginObject();
        while (stream.nextMember()) {
            told.append(stream.name()).append('=');
            if (stream.peek() == JsonToken.ARRAY) {
                told.append('[');
                stream.beginArray();
                while (stream.nextElement()) {
                    told.append(value(stream)).append(';');
                }
                told.append("] ");
            } else {
                told.append(value(stream)).append(' ');
            }
        }
        return told.toString();
    }

    @Test
    void itDoesNotMatterWhereTheBytesAreCut() {
        long first = Seed.of(JsonStreamTest.class);
        for (long seed = first; seed < first + 300; seed++) {
            JsonStream stream = comingIn(TEXT, new Random(seed));
            assertEquals(TOLD, tell(stream), "seed " + seed);
            String left = new String(stream.buffer(), stream.position(), stream.limit() - stream.position(), StandardCharsets.UTF_8);
            assertEquals(left, "\nrest".substring(0, left.length()), "what follows is left, seed " + seed);
        }
    }

    @Test
    void aTextThatEndsTooEarlyIsNoText() {
        for (int length = 0; length < TEXT.indexOf("rest") - 2; length++) {
            String cut = TEXT.substring(0, length);
            UncheckedIOException end = assertThrows(UncheckedIOException.class, () -> tell(comingIn(cut, new Random(1))), cut);
            assertEquals(EOFException.class, end.getCause().getClass());
        }
    }

    @Test
    void mistakesAreFound() {
        for (String wrong : new String[] {"[]", "{1:2}", "{\"a\" 1}", "{\"a\":1 \"b\":2}", "{\"a\":[1 2]}", "{\"a\":[1}}"}) {
            assertThrows(JsonException.class, () -> tell(comingIn(wrong + " ", new Random(1))), wrong);
        }
    }
}
