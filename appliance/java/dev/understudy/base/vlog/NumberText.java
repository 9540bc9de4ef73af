package dev.understudy.base.vlog;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Numbers as people read them. */
public final class NumberText {
    private static final String[] BYTES = {"B", "KiB", "MiB", "GiB", "TiB"};

    private NumberText() {
    }

    /** About three digits. */
    public static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }

    /** A share from 0 to 1, in percent without the sign. */
    public static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f", 100 * share);
    }

    /** A size in the unit that suits it. */
    public static String bytes(long bytes) {
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < BYTES.length - 1) {
            value /= 1024;
            unit++;
        }
        return number(value) + " " + BYTES[unit];
    }

    /** A short duration, in the unit that suits it. */
    public static String seconds(double seconds) {
        return seconds < 1e-3 ? number(seconds * 1e6) + " µs" : seconds < 1 ? number(seconds * 1e3) + " ms" : number(seconds) + " s";
    }

    /** A moment, given in ms since 1970, to the second. */
    public static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString().replace('T', ' ').replace("Z", " UTC");
    }

    /** A duration of any length, in the largest unit of which it has one or more. */
    public static String age(long ms) {
        long seconds = Math.max(0, ms) / 1000;
        return seconds < 60 ? seconds + " s" : seconds < 3600 ? seconds / 60 + " min" : seconds < 86_400 ? seconds / 3600 + " h" : seconds / 86_400 + " days";
    }
}
