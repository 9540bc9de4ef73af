package dev.understudy.data.json;

import java.io.IOException;
import java.io.UncheckedIOException;

/** A JSON text that leaves in parts while it is written, so that it may be longer than what can be held. Not thread safe. */
public final class PartwiseText {
    /** Takes the parts of a text. */
    @FunctionalInterface
    public interface Taker {
        /** Takes the next part, {@code text[from, to)}, which is used for something else afterwards. */
        void take(byte[] text, int from, int to) throws IOException;
    }

    private final int partBytes;
    private final Taker taker;
    private final JsonWriter writer = new JsonWriter();
    private int partFrom;

    /** @param partBytes how long the text becomes before a part leaves */
    public PartwiseText(int partBytes, Taker taker) {
        this.partBytes = partBytes;
        this.taker = taker;
    }

    /** Where the text is written; {@link #mayPart} has to be called now and then. */
    public JsonWriter writer() {
        return writer;
    }

    /** Has a part leave if the text has become long. */
    public void mayPart() {
        if (writer.length() >= partBytes) {
            part();
        }
    }

    /** Has all leave that was written. */
    public void part() {
        try {
            taker.take(writer.array(), partFrom, writer.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        writer.beginPart(2 * partBytes);
        partFrom = 1;
    }
}
