package dev.understudy.server.http;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.base.vlog.ShellWords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The text of a page as it grows. What comes from outside goes through {@link #text}, so that it is never taken for markup. */
final class Html {
    private static final int CHUNK_CHARACTERS = 8 << 10;

    private final Reservation memory;
    /** The text in UTF-8, followed by what has not been encoded yet. */
    private final List<byte[]> chunks = new ArrayList<>();
    private final StringBuilder out = new StringBuilder();

    /** @param memory is charged as the text grows, so adding to it may throw a {@link NoRoomException} */
    Html(Reservation memory) {
        this.memory = memory;
    }

    Reservation memory() {
        return memory;
    }

    private Html encode(int minCharacters) {
        if (out.length() >= minCharacters) {
            byte[] chunk = out.toString().getBytes(StandardCharsets.UTF_8);
            // It is copied once more, into the body.
            memory.grow(2L * chunk.length);
            chunks.add(chunk);
            out.setLength(0);
        }
        return this;
    }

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
        return encode(CHUNK_CHARACTERS);
    }

    /** Adds what another has. */
    Html add(Html other) {
        encode(1).chunks.addAll(other.encode(1).chunks);
        return this;
    }

    /** Adds a command, with a button that copies it. */
    Html command(List<String> words) {
        return add("<code>%s</code> <button class=\"copy\">Copy</button>", ShellWords.command(words));
    }

    boolean isEmpty() {
        return chunks.isEmpty() && out.isEmpty();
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
            encode(Character.isHighSurrogate(c) ? Integer.MAX_VALUE : CHUNK_CHARACTERS);
        }
        return this;
    }

    byte[] bytes() {
        ByteBuffer all = ByteBuffer.allocate(encode(1).chunks.stream().mapToInt(chunk -> chunk.length).sum());
        chunks.forEach(all::put);
        return all.array();
    }

    @Override
    public String toString() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }
}
