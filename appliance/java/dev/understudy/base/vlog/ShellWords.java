package dev.understudy.base.vlog;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quotes the commands that messages suggest, so that a shell reads back the same words whatever they contain. */
public final class ShellWords {
    private static final Pattern BARE = Pattern.compile("[\\w./@:+,=-]+");

    private ShellWords() {
    }

    public static String command(List<String> words) {
        return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }

    /** The result is {@linkplain PlainText plain text}, so it can be displayed and pasted unchanged. */
    public static String quote(String word) {
        if (BARE.matcher(word).matches()) {
            return word;
        } else if (word.codePoints().allMatch(c -> c != '\t' && PlainText.isPlain(c))) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        // No quote appears inside, so that an older shell, which lacks $'...', still reads one harmless word.
        StringBuilder out = new StringBuilder("$'");
        for (byte b : word.getBytes(StandardCharsets.UTF_8)) {
            boolean isLiteral = b >= ' ' && b <= '~' && b != '\'' && b != '\\';
            out.append(isLiteral ? Character.toString(b) : "\\%03o".formatted(Byte.toUnsignedInt(b)));
        }
        return out.append('\'').toString();
    }
}
