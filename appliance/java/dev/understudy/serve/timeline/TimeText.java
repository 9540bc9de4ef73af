package dev.understudy.serve.timeline;

import dev.understudy.store.archive.ArchiveException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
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
    private static final Pattern CALENDAR = Pattern.compile("(?:(\\d{4}-\\d\\d-\\d\\d|today|yesterday)[ t]?)?"
            + "(?:(\\d\\d?)(:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(z|utc|[+-]\\d\\d(?::?\\d\\d)?)?)?");
    private static final DateTimeFormatter PRINTED = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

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
        Matcher parts = CALENDAR.matcher(text.toLowerCase(Locale.ROOT));
        try {
            if (!text.isEmpty() && parts.matches()) {
                return resolve(typed, parts);
            }
        } catch (DateTimeException e) {
            throw new ArchiveException("'" + typed + "' is not a valid time: " + e.getMessage(), e);
        }
        throw new ArchiveException("'" + typed + "' is neither a transaction id nor an unambiguous time; write 10m, 09:14, 'yesterday 23:00' or "
                + "'2026-03-01 09:14'");
    }

    private long resolve(String typed, Matcher parts) {
        String offset = parts.group(4);
        ZoneId meant = offset == null ? zone : Character.isLetter(offset.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(offset);
        LocalDate today = Instant.ofEpochMilli(nowMs).atZone(meant).toLocalDate();
        LocalDate day = switch (parts.group(1)) {
            case null -> today;
            case "today" -> today;
            case "yesterday" -> today.minusDays(1);
            default -> LocalDate.parse(parts.group(1));
        };
        LocalDateTime local = parts.group(2) == null ? day.atStartOfDay(meant).toLocalDateTime()
                : day.atTime(LocalTime.parse("0".repeat(2 - parts.group(2).length()) + parts.group(2) + parts.group(3)));
        List<ZoneOffset> offsets = meant.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new ArchiveException("'" + typed + "' " + (offsets.isEmpty() ? "does not exist in " + meant + ", because the clocks skipped it"
                    : "occurs twice in " + meant + "; add the offset, " + offsets.getFirst() + " or " + offsets.getLast()));
        }
        long dateMs = local.toInstant(offsets.getFirst()).toEpochMilli();
        if (parts.group(1) == null && dateMs > nowMs) {
            throw new ArchiveException("'" + typed + "' is later today in " + meant + "; write 'yesterday " + typed + "', or give the date");
        }
        return dateMs;
    }
}
