package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Standard output: text is gathered and written in large pieces. Used by one thread at a time. */
final class StandardOutput {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] SPACES = "                                ".getBytes(StandardCharsets.US_ASCII);

    private final OutputStream stream;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int filled;
    /** Whether the reader of a pipe has ended, as head(1) does when it has seen enough. What is written from then on goes nowhere. */
    private boolean unread;

    StandardOutput(OutputStream stream) {
        this.stream = stream;
    }

    StandardOutput text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return bytes(utf8, 0, utf8.length);
    }

    StandardOutput bytes(byte[] text) {
        return bytes(text, 0, text.length);
    }

    StandardOutput bytes(byte[] text, int from, int to) {
        int count = to - from;
        if (count > buffer.length - filled) {
            drain();
        }
        if (count > buffer.length) {
            write(text, from, count);
        } else {
            System.arraycopy(text, from, buffer, filled, count);
            filled += count;
        }
        return this;
    }

    StandardOutput put(char ascii) {
        if (filled == buffer.length) {
            drain();
        }
        buffer[filled++] = (byte) ascii;
        return this;
    }

    StandardOutput spaces(int count) {
        for (int left = count; left > 0; left -= SPACES.length) {
            bytes(SPACES, 0, Math.min(left, SPACES.length));
        }
        return this;
    }

    StandardOutput line() {
        return put('\n');
    }

    /** Writes all that was gathered. */
    void flush() {
        drain();
        try {
            stream.flush();
        } catch (IOException e) {
            fail(e);
        }
    }

    private void drain() {
        int count = filled;
        filled = 0;
        write(buffer, 0, count);
    }

    private void write(byte[] text, int from, int count) {
        if (unread) {
            return;
        }
        try {
            stream.write(text, from, count);
        } catch (IOException e) {
            fail(e);
        }
    }

    private void fail(IOException e) {
        unread = "Broken pipe".equals(e.getMessage());
        if (!unread) {
            throw new FatalException("write to stdout failed", e);
        }
    }
}
