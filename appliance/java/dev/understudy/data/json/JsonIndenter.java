package dev.understudy.data.json;

/** Lays out one compact JSON text for people, piece by piece: each member and element on a line of its own, with two blanks for each level. */
public final class JsonIndenter {
    private static final byte[] BLANKS = {' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' '};

    private int depth;
    private boolean arrayHasBegun;

    /** Appends the next piece, which must not end inside a string. */
    public void append(byte[] piece, JsonWriter out) {
        int copied = 0;
        for (int i = 0; i < piece.length; i++) {
            byte c = piece[i];
            if (arrayHasBegun && c != ']') {
                copied = breakLine(piece, copied, i, out);
            }
            arrayHasBegun = c == '[';
            switch (c) {
                case '"' -> i = closingQuote(piece, i);
                case ':' -> {
                    out.append(piece, copied, i + 1 - copied).put(' ');
                    copied = i + 1;
                }
                case ',' -> copied = breakLine(piece, copied, i + 1, out);
                case '{' -> {
                    depth++;
                    copied = breakLine(piece, copied, i + 1, out);
                }
                case '[' -> depth++;
                case '}', ']' -> depth--;
                default -> { }
            }
        }
        out.append(piece, copied, piece.length - copied);
    }

    /** Appends {@code text[from, to)}, begins the next line, and returns {@code to}. */
    private int breakLine(byte[] text, int from, int to, JsonWriter out) {
        out.append(text, from, to - from).put('\n');
        for (int left = 2 * depth; left > 0; left -= BLANKS.length) {
            out.append(BLANKS, 0, Math.min(left, BLANKS.length));
        }
        return to;
    }

    private static int closingQuote(byte[] text, int opening) {
        int i = Utf8.plainUntil(text, opening + 1, text.length);
        while (text[i] != '"') {
            i = Utf8.plainUntil(text, i + (text[i] == '\\' ? 2 : 1), text.length);
        }
        return i;
    }
}
