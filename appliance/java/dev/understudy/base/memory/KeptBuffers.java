package dev.understudy.base.memory;

/** Sizes the buffers that are kept between uses to save work. They are not charged, so together they must stay a small part of any heap. */
public final class KeptBuffers {
    /** In a heap of 64 MiB this also stays below the size for which G1 takes a whole region. */
    private static final int HEAP_DIVISOR = 192;

    private KeptBuffers() {
    }

    /** The given limit, or less in a small heap. */
    public static int limitBytes(int usualBytes) {
        return (int) Math.min(usualBytes, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }
}
