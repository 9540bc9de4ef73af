package dev.understudy.data.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.understudy.support.Seed;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Reading and writing JSON text: the peer's dialect, and agreement with an independent reader. */
class JsonTest {
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String canonical(String text) {
        JsonReader reader = new JsonReader(bytes(text));
        String result = new String(JsonText.canonical(reader), StandardCharsets.UTF_8);
        reader.expectEnd();
        return result;
    }

    @Test
    void aValueHasOneCanonicalText() {
        assertEquals("{\"a\":[1,2,{\"x\":null}],\"b\":true}", canonical(" { \"b\" : true , \"a\":[1.0, 2e0 ,{\"x\":null}] } "));
        assertEquals("{\"a\":2}", canonical("{\"a\":1,\"a\":2}"));
        assertEquals("[0,0,-5,1000,1.5,1e+30,9223372036854775807,-9223372036854775808]",
                canonical("[-0,-0.0,-5.000,1e3,1.5,1e30,9223372036854775807,-9223372036854775808]"));
        assertEquals("[\"\\u0001\\n\\\"\\\\/é\\b😀\"]", canonical("[\"\\u0001\\n\\\"\\\\\\/\\u00e9\\b\\ud83d\\ude00\"]"));
        assertEquals("[[],{},\"\"]", canonical("[[],{},\"\"]"));
    }

    @Test
    void membersAreSortedAsStringsAtEveryLevel() {
        assertEquals("{\"\":0,\"a\":{\"x\":[{\"b\":2,\"c\":1}],\"xy\":3},\"b\":4}",
                canonical("{\"\\u0062\":4,\"a\":{\"xy\":3,\"x\":[{\"c\":1,\"b\":2}]},\"\":0}"));
        assertEquals("{\"z\":3,\"😀\":2,\"ﬁ\":1}", canonical("{\"z\":3,\"ﬁ\":1,\"😀\":2}"));
    }

    @Test
    void aLongCanonicalTextLeavesInShortParts() {
        String text = "[{\"rows\":[" + "{\"b\":1,\"a\":[2.0]},".repeat(1000) + "{}],\"count\":1},null]";
        StringBuilder written = new StringBuilder();
        PartwiseText parts = new PartwiseText(100, (part, from, to) -> {
            assertTrue(to - from < 200, "a part has " + (to - from) + " bytes");
            written.append(new String(part, from, to - from, StandardCharsets.UTF_8));
        });
        JsonText.writeSorted(new JsonReader(bytes(text)), parts, 3);
        parts.part();
        assertEquals(canonical(text), written.toString());
    }

    @Test
    void anExponentOfAnyLengthIsRead() {
        assertEquals("[0,0,0,10]", canonical("[1e-99999999999,0e99999999999999999999,0.0E-2147483648,1e+0000000000000000000001]"));
    }

    /** Converting all these digits at once would take hours. */
    @Test
    void aNumberOfMillionsOfDigitsIsRead() {
        String zeros = "0".repeat(20_000_000);
        assertTrue(new JsonReader(bytes("1." + zeros)).readNumber());
        assertFalse(new JsonReader(bytes("1." + zeros + "1")).readNumber());
    }

    @Test
    void aNumberIsAnIntegerOnlyIfItIsExactlyOne() {
        Random random = new Random(Seed.of(JsonTest.class));
        List<String> mantissas = List.of("0", "1", "120", "9007199254740993", "9223372036854775807", "9223372036854775808", "10000000000000000001");
        for (int i = 0; i < 5_000; i++) {
            BigDecimal mantissa = new BigDecimal((random.nextBoolean() ? "-" : "") + mantissas.get(random.nextInt(mantissas.size())));
            int shift = random.nextInt(-25, 25);
            String text = mantissa.movePointLeft(shift).toPlainString() + "e" + (shift + random.nextInt(-2, 3));
            BigDecimal exact = new BigDecimal(text);
            JsonReader reader = new JsonReader(bytes(text));
            boolean isInteger = exact.compareTo(BigDecimal.valueOf(exact.longValue())) == 0;
            assertEquals(isInteger ? exact.longValue() : null, reader.readNumber() ? reader.longValue() : null, text);
        }
    }

    @Test
    void theLargestRealsCanBeReadBack() {
        double real = Double.MAX_VALUE;
        for (int i = 0; i < 10; i++, real = Math.nextDown(real)) {
            assertEquals(real, new JsonReader(new JsonWriter().value(real).toByteArray()).readDouble(), real / 1e14);
            assertEquals(-real, new JsonReader(new JsonWriter().value(-real).toByteArray()).readDouble(), real / 1e14);
        }
    }

    @Test
    void whatIsNotJsonIsRefused() {
        for (String text : new String[] {
            "", "[", "[1", "[1,]", "[,1]", "[1 2]", "{\"a\"}", "{\"a\":}", "{\"a\":1,}", "{a:1}", "[01]", "[1.]", "[.5]", "[1e]", "[+1]",
            "[tru]", "[nul", "\"abc", "[\"\\x\"]", "[\"\\u0000\"]", "[\"\\ud800\"]", "[\"\\udc00\"]", "[\"a\nb\"]", "[1e400]", "[1] 2", "[-]"
        }) {
            assertThrows(JsonException.class, () -> canonical(text), text);
        }
        for (byte[] bad : new byte[][] {{'"', (byte) 0xc0, (byte) 0x80, '"'}, {'"', (byte) 0xff, '"'}, {'"', (byte) 0xe2, (byte) 0x82, '"'},
            {'"', (byte) 0xed, (byte) 0xa0, (byte) 0x80, '"'}}) {
            assertThrows(JsonException.class, () -> new JsonReader(bad).skipValue());
        }
    }

    @Test
    void realsAreWrittenWithFifteenDigits() {
        assertEquals("0.1", JsonWriter.formatReal(0.1));
        assertEquals("0.333333333333333", JsonWriter.formatReal(1.0 / 3));
        assertEquals("100000000000000", JsonWriter.formatReal(1e14));
        assertEquals("1e+15", JsonWriter.formatReal(1e15));
        assertEquals("0.0001", JsonWriter.formatReal(1e-4));
        assertEquals("1e-05", JsonWriter.formatReal(1e-5));
        assertEquals("-1.5e+300", JsonWriter.formatReal(-1.5e300));
    }

    @Test
    void theFramerFindsEachTextHoweverTheStreamIsCut() {
        byte[] stream = bytes(" {\"a\":\"}\\\"]\"}[1,[2]] \n{\"b\":{\"c\":[\"\\\\\"]}}");
        for (int step = 1; step <= stream.length; step++) {
            JsonFramer framer = new JsonFramer();
            int texts = 0;
            int from = 0;
            for (int to = Math.min(step, stream.length); ; to = Math.min(to + step, stream.length)) {
                int end;
                while ((end = framer.scan(stream, from, to)) >= 0) {
                    texts++;
                    from = end;
                }
                from = to;
                if (to == stream.length) {
                    break;
                }
            }
            assertEquals(3, texts, "step " + step);
        }
    }

    @Test
    void theFramerRefusesGarbageAtOnce() {
        for (String text : new String[] {"x", "{]", "[}", "1", "\"a\"", "]", "{\"a\":x", "[\u0001", "[\"\u0001"}) {
            assertThrows(JsonException.class, () -> new JsonFramer().scan(bytes(text), 0, bytes(text).length), text);
        }
        String deep = "[".repeat(JsonFramer.NESTING_LIMIT_LEVELS + 1);
        assertThrows(JsonException.class, () -> new JsonFramer().scan(bytes(deep), 0, deep.length()));
        assertEquals(2 * JsonFramer.NESTING_LIMIT_LEVELS,
                new JsonFramer().scan(bytes("[".repeat(1000) + "]".repeat(1000)), 0, 2000));
    }

    @Test
    void randomTextsReadAsJacksonReadsThem() throws Exception {
        Random random = new Random(Seed.of(JsonTest.class));
        ObjectMapper jackson = new ObjectMapper();
        for (int i = 0; i < 2000; i++) {
            JsonWriter writer = new JsonWriter(1);
            writeRandom(random, writer, 0);
            String text = writer.toString();
            String canonical = canonical(text);
            assertTrue(jackson.readTree(text).equals((a, b) -> a.isNumber() && b.isNumber() && a.asDouble() == b.asDouble() ? 0 : a.equals(b) ? 0 : 1,
                    jackson.readTree(canonical)), text + " became " + canonical);
        }
    }

    private static void writeRandom(Random random, JsonWriter writer, int depth) {
        switch (random.nextInt(depth < 4 ? 8 : 6)) {
            case 0 -> writer.value(random.nextLong() >> random.nextInt(64));
            case 1 -> writer.value(random.nextInt(1000) / 8.0);
            case 2 -> writer.value(random.nextBoolean());
            case 3 -> writer.nullValue();
            case 4, 5 -> {
                StringBuilder string = new StringBuilder();
                for (int n = random.nextInt(20); n > 0; n--) {
                    string.appendCodePoint(random.nextInt(10) == 0 ? 0x1f600 + random.nextInt(50) : 1 + random.nextInt(0x300));
                }
                writer.value(string.toString());
            }
            case 6 -> {
                writer.beginArray();
                for (int n = random.nextInt(5); n > 0; n--) {
                    writeRandom(random, writer, depth + 1);
                }
                writer.endArray();
            }
            default -> {
                writer.beginObject();
                for (int n = random.nextInt(5); n > 0; n--) {
                    writer.name("m" + n);
                    writeRandom(random, writer, depth + 1);
                }
                writer.endObject();
            }
        }
    }

    @Test
    void prettyTextHasALineForEachMemberAndElement() {
        byte[] text = "{\"b\":[{},[],\"\\\"{\"],\"a\":-1.5}".getBytes(StandardCharsets.UTF_8);
        assertEquals("""
                {
                  "a": -1.5,
                  "b": [
                    {
                      },
                    [],
                    "\\"{"]}""", new String(JsonText.pretty(new JsonReader(text)), StandardCharsets.UTF_8));
    }
}
