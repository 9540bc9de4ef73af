package dev.understudy.data.monitor;

import java.nio.ByteBuffer;

/** A long text that is encoded only as fast as its client reads. Used once, by one thread at a time. */
public interface TextParts {
    /** Does the work that must not wait for the client, because it keeps the history in memory until then. Not for an I/O loop. */
    default void prepare() {}

    /** The {@link Commit#retainedBytes} of the oldest commit that this refers to until it is prepared, or {@link PinnedHistory#NO_COMMIT}. */
    default long historyStartBytes() {
        return PinnedHistory.NO_COMMIT;
    }

    /**
     * The next part, or null after the last. It is empty if some work was done that gave no text. A part in the heap is valid until the next call.
     *
     * @param wantedBytes the length of the part. One row, or a text that is shared, may exceed it
     */
    ByteBuffer next(int wantedBytes);

    /** Releases buffers, because the client has enough to read for now. */
    void rest();

    /** The memory that this holds, apart from snapshots and shared text. */
    long heldBytes();
}
