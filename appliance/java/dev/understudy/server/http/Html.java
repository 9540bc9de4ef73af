package dev.understudy.server.http;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.base.vlog.ShellWords;
import java.util.List;

/** The text of a page as it grows. What comes from outside goes through {@link #text}, so that it is never taken for markup. */
final class Html {
    private final StringBuilder out = new StringBuilder(16 << 10);

    /** Adds markup of ours, with values for its {@code %s} that are escaped. */
    Html add(String markup, Object... values) {
        int from = 0;
        for (Object value : values) {
            int place = markup.indexOf("%s", from);
            out.append(markup, from, place);
            text(String.valueOf(value));
            from = place + 2;
        }
        out.append(markup, from, markup.length());
        return this;
    }

    /** Adds what another has. */
    Html add(Html other) {
        out.append(other.out);
        return this;
    }

    /** Adds a command, with a button that copies it. */
    Html command(List<String> words) {
        return add("<code>%s</code> <button class=\"copy\">Copy</button>", ShellWords.command(words));
    }

    boolean isEmpty() {
        return out.isEmpty();
    }

    /** Adds text that may hold anything. */
    Html text(String text) {
        for (char c : PlainText.block(text).toCharArray()) {
            switch (c) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                default -> out.append(c);
            }
        }
        return this;
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
