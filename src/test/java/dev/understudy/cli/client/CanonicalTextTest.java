package dev.understudy.cli.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Results that are converted while they arrive. */
class CanonicalTextTest {
    private static final String ROW = "{\"name\":\"a, \\\"[b]\\\": \\\\\",\"_uuid\":[\"set\",[]],\"n\":1.0}";

    private static byte[] printed(CanonicalText text, boolean pretty) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StandardOutput out = new StandardOutput(bytes);
        text.print(out, pretty);
        out.flush();
        return bytes.toByteArray();
    }

    private static CanonicalText read(String text) {
        return CanonicalText.read(JsonStream.of(text.getBytes(StandardCharsets.UTF_8), 0));
    }

    @Test
    void aLongResultIsPrintedLikeAShortOneAndIsNeverBufferedWhole() {
        byte[] text = ("{\"rows\":[" + (ROW + ",").repeat(50_000) + "{}],\"count\":1,\"empty\":[],\"none\":{},\"count\":2}").getBytes(StandardCharsets.UTF_8);
        JsonStream stream = new JsonStream(new ByteArrayInputStream(text)::read, new byte[16], 0, 0);
        CanonicalText result = CanonicalText.read(stream);
        assertArrayEquals(JsonText.canonical(new JsonReader(text)), printed(result, false));
        assertArrayEquals(JsonText.pretty(new JsonReader(text)), printed(result, true));
        assertTrue(stream.buffer().length < text.length / 10);
        assertTrue(result.pieces().stream().allMatch(piece -> piece.length < text.length / 10));
    }

    @Test
    void onlyTheErrorAbortedCountsAsAnAbort() {
        assertTrue(read("{\"error\":\"aborted\",\"details\":\"by request\"}").isAborted());
        assertFalse(read("{\"error\":\"timed out\",\"details\":\"aborted\"}").isAborted());
        assertFalse(read("{\"rows\":[{\"error\":\"aborted\"}]}").isAborted());
    }
}
