package dev.understudy.base.vlog;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts how often something took how long, in classes of which each reaches to twice the duration of the one before. Any thread may count, at the cost of two
 * additions, and read.
 */
public final class Durations {
    /** How many classes there are; the last takes whatever is longer than the one before. */
    public static final int CLASSES = 23;
    /** The first class takes what took no longer than 2 to this power in nanoseconds: 8 microseconds. */
    private static final int FIRST_POWER = 13;

    private final AtomicLongArray counts = new AtomicLongArray(CLASSES);
    private final AtomicLong totalNs = new AtomicLong();

    /** Counts one that took so many nanoseconds. */
    public void add(long ns) {
        long length = Math.max(1, ns);
        int power = Long.SIZE - Long.numberOfLeadingZeros(length - 1);
        counts.getAndIncrement(Math.clamp(power - FIRST_POWER, 0, CLASSES - 1));
        totalNs.getAndAdd(length);
    }

    /** How many are in a class, from 0 on. */
    public long count(int index) {
        return counts.get(index);
    }

    /** The longest duration of a class, in seconds; infinite for the last. */
    public static double limitSeconds(int index) {
        return index == CLASSES - 1 ? Double.POSITIVE_INFINITY : (1L << FIRST_POWER + index) / 1e9;
    }

    /** The limit in seconds of the class in which a part of all durations ends, given how many are in each; 0 when there are none. */
    public static double quantile(long[] counts, double part) {
        long all = 0;
        for (long count : counts) {
            all += count;
        }
        long seen = 0;
        for (int i = 0; i < counts.length && all > 0; i++) {
            seen += counts[i];
            if (seen >= part * all) {
                return limitSeconds(Math.min(i, counts.length - 2));
            }
        }
        return 0;
    }

    /** How long all took together, in seconds. */
    public double totalSeconds() {
        return totalNs.get() / 1e9;
    }
}
