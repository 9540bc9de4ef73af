package dev.understudy.data.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The shortcuts of the reader and the writer agree with the plain ways. */
class FastPathsTest {
    private static final String SAMPLE = "\"a\",{\"b\":[1,-2.5e3,[],{}], \"c\\n\": {\"d\":null}},[[true,false]],\"\"],0";
    private static final String CHARACTERS = "[]{}\",: 1ae\\";

    private final Random random = new Random(Seed.of(FastPathsTest.class));

    private static String skip(String text) {
        JsonReader reader = new JsonReader(text.getBytes(StandardCharsets.UTF_8));
        try {
            reader.skipValue();
            return "ends at " + reader.position();
        } catch (JsonException refused) {
            return refused.getMessage();
        }
    }

    /** A line break selects the general way. */
    private static void assertSkipsAlike(String rest) {
        assertEquals(skip("[0,\n" + rest), skip("[0, " + rest), rest);
    }

    @Test
    void damagedTextsAreSkippedOrRefusedAlike() {
        for (int round = 0; round < 20_000; round++) {
            StringBuilder text = new StringBuilder(SAMPLE);
            for (int edits = random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(at, at + random.nextInt(2), random.nextBoolean() ? "" : "" + CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
            }
            assertSkipsAlike(text.substring(0, random.nextInt(4) == 0 ? random.nextInt(text.length()) : text.length()));
        }
    }

    @Test
    void deepTextsAreSkippedOrRefusedAlike() {
        for (int depth : new int[] {61, 62, 63, 64, 200, 1_001}) {
            assertSkipsAlike("[".repeat(depth) + "1" + "]".repeat(depth + 1));
            assertSkipsAlike("{\"a\":".repeat(depth) + "1" + "}".repeat(depth) + "]");
        }
    }

    @Test
    void uuidsAreWrittenAsByTheJdk() {
        for (int round = 0; round < 1_000; round++) {
            UUID uuid = new UUID(random.nextLong(), random.nextLong());
            assertEquals(uuid.toString(), new JsonWriter(36).uuidDigits(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()).toString());
        }
    }
}
