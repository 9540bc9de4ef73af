package dev.understudy.net.wire;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;

/** Whether the heap has room for something long. What it has no room for is refused: trying would end the server. Any thread may ask. */
public final class HeapRoom {
    /** Where what is long is kept: of the parts of the heap the one that may become largest. */
    private static final MemoryPoolMXBean POOL = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()))
            .orElseThrow();

    private HeapRoom() {}

    /** Whether so many bytes are free. Collects the heap before it says no, which takes long. */
    public static boolean isThereFor(long bytes) {
        if (freeBytes() >= bytes) {
            return true;
        }
        System.gc();
        return freeBytes() >= bytes;
    }

    private static long freeBytes() {
        MemoryUsage usage = POOL.getUsage();
        return usage.getMax() < 0 ? Long.MAX_VALUE : usage.getMax() - usage.getUsed();
    }
}
