package dev.understudy.net.wire;

import dev.understudy.base.memory.MemoryBudget;
import io.netty.util.internal.PlatformDependent;

/**
 * The limits of the transport, and what happens at each.
 *
 * @param messageBytes the longest message that is accepted; a longer one closes its connection
 * @param budget where connections account for their memory
 * @param connections how many connections all listeners together accept; one more is closed at once
 */
public record WireLimits(int messageBytes, MemoryBudget budget, int connections) {
    /** Accepts a transaction of 200 MB with room to spare. */
    public static final int MESSAGE_LIMIT_BYTES = 512 << 20;
    /** Takes the place of {@link #SEND_QUEUE_HIGH_BYTES} and {@link #INBOX_LIMIT_BYTES} for clients while memory is short. */
    public static final int THROTTLED_BYTES = 16 << 10;
    /** Above this much waiting output a connection takes no further requests. */
    public static final int SEND_QUEUE_HIGH_BYTES = 256 << 10;
    /** Below this much waiting output it takes them again. */
    public static final int SEND_QUEUE_LOW_BYTES = 64 << 10;
    /**
     * How much of what was read may wait for the handler; then nothing more is read from the socket. As much in echo requests is answered
     * while output waits.
     */
    public static final int INBOX_LIMIT_BYTES = 1 << 20;
    /** A message longer than this is put together and checked off the I/O loop. */
    public static final int LARGE_MESSAGE_BYTES = 1 << 20;
    /** The least length of a {@link MessagePart}. */
    public static final int PART_BYTES = 32 << 10;
    /** How many connections are accepted, when the limit on open files allows that many. */
    public static final int CONNECTION_LIMIT = 20_000;
    /** Open files that are left for everything but connections. */
    public static final int RESERVED_FILES = 256;
    /** How long the other side may read nothing in the middle of a message that is sent in parts. */
    public static final int STALL_LIMIT_MS = 300_000;
    /** How long the other side may take to send the first bytes of a TLS handshake. */
    public static final int TLS_SILENCE_LIMIT_MS = 10_000;
    /** How long the whole handshake may take. A starting server with a twentieth of a core can need more than 10 s. */
    public static final int TLS_HANDSHAKE_LIMIT_MS = 30_000;
    /** Connections that the kernel may hold ready before they are accepted. It lowers this to net.core.somaxconn. */
    public static final int BACKLOG_LIMIT = 65_535;

    /** The advice for a limit that follows from the size of the heap. */
    static final String LARGER_HEAP = "give this server " + MemoryBudget.LARGER_HEAP;

    /** The longest message that is accepted now. */
    int longestMessageBytes() {
        return (int) Math.min(messageBytes, budget.singleLimitBytes());
    }

    /** The default limits; those of memory and files follow from the limits of the process. */
    public static WireLimits defaults() {
        MemoryBudget budget = MemoryBudget.of(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
        long files = OpenFileLimit.softLimit() - RESERVED_FILES;
        return new WireLimits(MESSAGE_LIMIT_BYTES, budget, Math.clamp(files, 16, CONNECTION_LIMIT));
    }
}
