package dev.understudy.data.monitor;

import java.nio.ByteBuffer;

/** Who takes a long text, such as that of a {@link Dump}, in parts. Called by the threads of {@link EncoderThreads}, by one at a time. */
public interface DumpSink {
    /**
     * Takes the next part of the text, which others may share. A part in the heap is valid only during the call.
     *
     * @return whether more may follow at once; after false nothing follows until the {@link PacedWork} is resumed
     */
    boolean accept(ByteBuffer chunk);

    /** The text is complete. */
    void end();

    /** The text cannot be completed. */
    void fail(RuntimeException reason);
}
