package dev.understudy.support.pair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A write's acknowledgement, as its writer saw it.
 *
 * @param time when it came, on {@link System#nanoTime}'s clock
 * @param server the number of the server that said so
 */
public record Acknowledgement(long time, int server) {
    /** A server that acknowledges twice within this time was serving in between. */
    private static final long SERVING_NANOS = Duration.ofMillis(250).toNanos();

    private static List<Acknowledgement> inOrder(List<Acknowledgement> some) {
        List<Acknowledgement> all = new ArrayList<>(some);
        all.sort(Comparator.comparingLong(Acknowledgement::time));
        return all;
    }

    /** The longest time between these moments, in nanoseconds, in which nobody was acknowledged anything. */
    public static long longestSilence(List<Acknowledgement> some, long from, long to) {
        long longest = 0;
        long last = from;
        for (Acknowledgement one : inOrder(some)) {
            if (one.time > from && one.time < to) {
                longest = Math.max(longest, one.time - last);
                last = one.time;
            }
        }
        return Math.max(longest, to - last);
    }

    /** How many acknowledgements a server gave while another was serving. */
    public static int whileAnotherServed(List<Acknowledgement> some) {
        List<Acknowledgement> all = inOrder(some);
        Map<Integer, Integer> last = new HashMap<>();
        int[] betweenOthers = new int[all.size() + 1];
        for (int i = 0; i < all.size(); i++) {
            Integer before = last.put(all.get(i).server, i);
            if (before != null && i > before + 1 && all.get(i).time - all.get(before).time < SERVING_NANOS) {
                betweenOthers[before + 1]++;
                betweenOthers[i]--;
            }
        }
        int count = 0;
        int open = 0;
        for (int i = 0; i < all.size(); i++) {
            open += betweenOthers[i];
            count += open > 0 ? 1 : 0;
        }
        return count;
    }
}
