package dev.understudy.base.vlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlainTextTest {
    @Test
    void ordinaryTextIsUnchanged() {
        String text = "tab\t \"q\" back\\slash \u00e9 \u4e2d \ud83d\udc69\u200d\ud83d\udcbb";
        assertEquals(text, PlainText.line(text));
    }

    @Test
    void controlsAndInvisibleCharactersAreEscaped() {
        assertEquals("\\n\\u000d\\u001b\\u007f\\u009b\\u2028\\u202e\\ud800 \\udb40\\udc01",
                PlainText.line("\n\r\033\177\u009b\u2028\u202e\ud800 \udb40\udc01"));
        assertEquals("a\nb\\u0000\n", PlainText.block("a\nb\0\n"));
        assertEquals("a\\nb\nc\n", PlainText.lines(List.of("a\nb", "c")));
    }

    @Test
    void aLimitSplitsNoCharacterAndNoEscape() {
        assertEquals("ab", PlainText.line("ab", 2));
        assertEquals("a\ud83d\udc69...", PlainText.line("a\ud83d\udc69b", 2));
        assertEquals("a\\u001b...", PlainText.line("a\033b", 2));
    }

    @Test
    void jsonKeepsItsValue() {
        StringBuilder all = new StringBuilder();
        IntStream.rangeClosed(1, Character.MAX_CODE_POINT).filter(c -> Character.getType(c) != Character.SURROGATE).forEach(all::appendCodePoint);
        String shown = PlainText.block(Json.text(all.toString()).toString());
        assertTrue(all.toString().equals(Json.parse(shown).asText()), "the value has changed");
        assertTrue(shown.equals(PlainText.line(shown)), "escaping twice changes the text");
    }
}
