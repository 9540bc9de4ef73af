package dev.understudy.base.vlog;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Escapes text for display, so that a client or another server cannot start a line, control a terminal or reorder what a reader sees. Each writer of logs,
 * replies, pages and labels calls it; the code that composes a message does not.
 *
 * <p>The escapes are those of JSON, so a JSON text keeps its value. Backslashes are left alone, so escaping twice changes nothing.
 */
public final class PlainText {
    private static final String CUT = "...";
    /** Invisible, but ordinary spelling in several scripts and in emoji. */
    private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
    private static final int ZERO_WIDTH_JOINER = 0x200d;

    private PlainText() {
    }

    /** Whether a code point can be displayed as it is within a line. */
    public static boolean isPlain(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL -> c == '\t';
            case Character.FORMAT -> c == ZERO_WIDTH_NON_JOINER || c == ZERO_WIDTH_JOINER;
            case Character.SURROGATE, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** The text as one line, without a final newline. */
    public static String line(String text) {
        return line(text, Integer.MAX_VALUE);
    }

    /** As {@link #line(String)}, but ends with three dots after about {@code limitCharacters} of the result. */
    public static String line(String text, int limitCharacters) {
        return escape(text, false, limitCharacters);
    }

    /** Each text as one line that ends with a newline. */
    public static String lines(List<String> texts) {
        return texts.stream().map(text -> line(text) + "\n").collect(Collectors.joining());
    }

    /** Keeps the newlines, for text that is already divided into lines. */
    public static String block(String text) {
        return escape(text, true, Integer.MAX_VALUE);
    }

    private static String escape(String text, boolean keepsNewlines, int limitCharacters) {
        StringBuilder out = new StringBuilder(Math.min(text.length(), limitCharacters));
        int i = 0;
        while (i < text.length() && out.length() < limitCharacters) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            if (isPlain(c)) {
                out.appendCodePoint(c);
            } else if (c == '\n') {
                out.append(keepsNewlines ? "\n" : "\\n");
            } else {
                for (char unit : Character.toChars(c)) {
                    out.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        }
        return (i < text.length() ? out.append(CUT) : out).toString();
    }
}
