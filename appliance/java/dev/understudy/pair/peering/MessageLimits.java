package dev.understudy.pair.peering;

/** How much servers say to each other at once. */
public final class MessageLimits {
    /** How much of records one message has, unless the first of them alone is longer, in bytes. Short enough to be read on an I/O loop. */
    public static final int MESSAGE_BYTES = 512 << 10;
    /** How many records one message has. */
    public static final int MESSAGE_RECORDS = 4096;
    /** How long the rows of one part of a copy are, about, in bytes. */
    static final int COPY_PART_BYTES = 256 << 10;
    /** How many parts of a copy may be under way. */
    static final int COPY_WINDOW_PARTS = 16;
    /** After what time without a word from a server that should speak its connection is given up: the network may have lost it. */
    static final int SILENCE_MS = 4_000;
    /** When so much waits to be sent, that some of it gets away counts as a word, in bytes. */
    static final int SILENCE_QUEUE_BYTES = 64 << 10;
    /** When this much of one connection's messages waits for the executor, the connection is not read. */
    static final int BACKLOG_BYTES = 64 << 10;
    /** How many servers may be connected as followers; one more is refused. */
    static final int PEERS = 1_000;
    /** A window has room for this many messages, unless they would be shorter than the minimum. */
    private static final int WINDOW_MIN_MESSAGES = 8;
    private static final int MESSAGE_MIN_BYTES = 16 << 10;

    private MessageLimits() {}

    /** How long a message may be within a window, which is small when memory is short. */
    public static int bytesWithin(long windowBytes, int limitBytes) {
        return Math.clamp(windowBytes / WINDOW_MIN_MESSAGES, MESSAGE_MIN_BYTES, limitBytes);
    }
}
