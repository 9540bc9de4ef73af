package dev.understudy.bench;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Cuts a stream into JSON objects and keeps only the beginning of each, at about a gigabyte a second. The members that the fleet needs come first. */
final class MessageHeads {
    private static final int HEAD_BYTES = 400;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f * ONES;

    private final byte[] head = new byte[HEAD_BYTES];
    private int headLength;
    private int depth;
    private boolean inString;
    private boolean isEscaped;

    void accept(byte[] bytes, int length, Consumer<String> heads) {
        int start = 0;
        for (int at = skip(bytes, 0, length); at < length; at = skip(bytes, at, length)) {
            int end = Math.min(length, at + Long.BYTES);
            while (at < end) {
                if (endsMessage(bytes[at++])) {
                    keep(bytes, start, at);
                    start = at;
                    String text = new String(head, 0, headLength, StandardCharsets.ISO_8859_1);
                    headLength = 0;
                    heads.accept(text);
                }
            }
        }
        keep(bytes, start, length);
    }

    /** Passes over words of eight bytes that have no backslash and cannot end the message. */
    private int skip(byte[] bytes, int from, int to) {
        int at = from;
        for (; !isEscaped && at + Long.BYTES <= to; at += Long.BYTES) {
            long word = (long) WORDS.get(bytes, at);
            long quoted = find(word, '"');
            quoted ^= quoted << 8;
            quoted ^= quoted << 16;
            quoted ^= quoted << 32;
            quoted = inString ? ~quoted : quoted;
            int closed = Long.bitCount(find(word, '}') & ~quoted);
            if (find(word, '\\') != 0 || closed >= depth) {
                break;
            }
            depth += Long.bitCount(find(word, '{') & ~quoted) - closed;
            inString = quoted < 0;
        }
        return at;
    }

    /** The top bit of each byte that is this character. */
    private static long find(long word, char wanted) {
        long difference = word ^ wanted * ONES;
        return ~((difference & LOW_BITS) + LOW_BITS | difference | LOW_BITS);
    }

    private boolean endsMessage(byte b) {
        if (isEscaped) {
            isEscaped = false;
        } else if (b == '\\') {
            isEscaped = true;
        } else if (b == '"') {
            inString = !inString;
        } else if (!inString && b == '{') {
            depth++;
        } else if (!inString && b == '}') {
            return --depth == 0;
        }
        return false;
    }

    private void keep(byte[] bytes, int from, int to) {
        int count = Math.min(to - from, HEAD_BYTES - headLength);
        System.arraycopy(bytes, from, head, headLength, count);
        headLength += count;
    }
}
