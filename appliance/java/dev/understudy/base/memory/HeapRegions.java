package dev.understudy.base.memory;

/** G1 gives whole regions to an array of more than half a region, so a request of 1.1 MB can take 2 MiB. */
public final class HeapRegions {
    private static final int REGIONS = 2048;
    /** As the JVM chooses it by default; 0 under another collector. The launcher sets the property. */
    private static final long REGION_BYTES = !Boolean.getBoolean("understudy.g1") ? 0
            : Long.highestOneBit(2 * Math.clamp(Runtime.getRuntime().maxMemory() / REGIONS, 1L << 20, 32L << 20) - 1);

    private HeapRegions() {
    }

    /** The memory that an array of this size takes beyond its length. */
    public static long wastedBytes(long lengthBytes) {
        return REGION_BYTES == 0 || lengthBytes <= REGION_BYTES / 2 ? 0 : Math.floorMod(-lengthBytes, REGION_BYTES);
    }
}
