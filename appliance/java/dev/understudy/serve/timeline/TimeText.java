package dev.understudy.serve.timeline;

import dev.understudy.store.archive.ArchiveException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Times as an operator types and reads them.
 *
 * @param nowMs what relative times refer to, in ms since 1970
 */
public record TimeText(ZoneId zone, long nowMs) {
    private static final Pattern SPAN = Pattern.compile("(\\d{1,6}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?)(?![a-z]) ?");
    private static final Pattern EPOCH = Pattern.compile("@(\\d{1,11}(?:\\.\\d{1,9})?)");
    /** The offset has no space before it, so that the fields of a line keep their numbers. */
    private static final DateTimeFormatter PRINTED = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSxxx", Locale.ROOT);

    public String format(long dateMs) {
        return PRINTED.format(Instant.ofEpochMilli(dateMs).atZone(zone));
    }

    /** Reads a duration such as "90s", "1h30m" or "7 days". Returns it in ms, or -1 for any other text. */
    public static long spanMs(String text) {
        long totalMs = 0;
        int end = 0;
        for (Matcher span = SPAN.matcher(text); end < text.length(); end = span.end()) {
            if (!span.region(end, text.length()).lookingAt()) {
                return -1;
            }
            long count = Long.parseLong(span.group(1));
            totalMs += switch (span.group(2).charAt(0)) {
                case 's' -> TimeUnit.SECONDS.toMillis(count);
                case 'm' -> TimeUnit.MINUTES.toMillis(count);
                case 'h' -> TimeUnit.HOURS.toMillis(count);
                case 'd' -> TimeUnit.DAYS.toMillis(count);
                default -> TimeUnit.DAYS.toMillis(7 * count);
            };
        }
        return text.isEmpty() ? -1 : totalMs;
    }

    /** Returns ms since 1970. */
    long parse(String typed) {
        String text = typed.strip();
        long agoMs = text.equals("now") ? 0 : spanMs(text.replaceFirst("^-| ago$", ""));
        if (agoMs >= 0) {
            return nowMs - agoMs;
        }
        Matcher epoch = EPOCH.matcher(text);
        try {
            return epoch.matches() ? new BigDecimal(epoch.group(1)).movePointRight(3).longValue() : new CalendarText(text).resolve(zone, nowMs);
        } catch (DateTimeException e) {
            // A parser's own message quotes a rewritten text, not the typed one.
            throw new ArchiveException("'" + typed + "' is not a valid time: " + (e.getCause() instanceof DateTimeException cause ? cause : e).getMessage(), e);
        }
    }
}
