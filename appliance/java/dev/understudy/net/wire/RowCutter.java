package dev.understudy.net.wire;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * Finds the commas between the rows of one message, where it can be cut into {@link MessagePart}s. Servers order the members of a message as they like, so
 * the rows are recognized by their shape: the first object within the message holds objects (the tables), which hold objects whose names have a dash
 * (the rows, by UUID). No other message has that shape. The bytes must have passed a {@link dev.understudy.data.json.JsonFramer}. Not thread-safe.
 */
final class RowCutter {
    /** A message with more than this before its first row is not cut. */
    private static final int OPENING_LIMIT_BYTES = 4 << 10;

    /** The message up to the brace that opens the tables, and then the present table up to its brace. */
    private final ByteArrayOutputStream opening = new ByteArrayOutputStream();
    private int headLength;
    private int depth;
    /** The depth within the object that holds the tables; unknown until that opens. */
    private int tablesDepth = Integer.MAX_VALUE - 1;
    private boolean inString;
    private boolean escaped;
    private boolean hasDash;
    private boolean hasRows;
    private boolean isOver;
    /** The length of {@link #opening} at the last cut. */
    private int cutLength;

    /** Scans the next bytes of the message. Returns the index of the last comma at which it can be cut, or -1. */
    int scan(byte[] bytes, int from, int to) {
        int cut = -1;
        for (int i = from; i < to && !isOver; i++) {
            byte next = bytes[i];
            if (depth <= tablesDepth) {
                opening.write(next);
                isOver = opening.size() > OPENING_LIMIT_BYTES;
            }
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
                hasDash |= next == '-';
            } else if (next != ',') {
                step(next);
            } else if (passComma()) {
                cut = i;
            }
        }
        return cut;
    }

    private void step(byte next) {
        switch (next) {
            case '"' -> {
                inString = true;
                hasDash = false;
            }
            case '{' -> {
                hasRows |= depth == tablesDepth + 1 && hasDash;
                if (++depth > 1 && headLength == 0) {
                    tablesDepth = depth;
                    headLength = opening.size();
                }
            }
            case '[' -> isOver |= depth++ == tablesDepth;
            case '}', ']' -> isOver |= depth-- == tablesDepth;
            default -> { }
        }
    }

    /** Returns whether the message can be cut here. */
    private boolean passComma() {
        if (depth == tablesDepth) {
            byte[] head = opening.toByteArray();
            opening.reset();
            opening.write(head, 0, headLength);
        } else if (depth != tablesDepth + 1) {
            return false;
        }
        cutLength = opening.size();
        return hasRows;
    }

    /** What ends the rows before the last cut. */
    byte[] closing() {
        return cutLength == headLength ? new byte[] {'}'} : new byte[] {'}', '}'};
    }

    /** What precedes the rows after the last cut, in place of its comma. */
    byte[] opening() {
        return Arrays.copyOf(opening.toByteArray(), cutLength);
    }
}
