package dev.understudy.serve.timeline;

import dev.understudy.store.archive.ArchiveException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A date, a time of day or both, as people type them and as date(1), syslog, systemd and OVN print them. The parts may come in any order. */
final class CalendarText {
    private static final List<String> MONTHS = List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final int NOON_HOURS = 12;

    private final String typed;
    /** What has not been recognized yet. */
    private String rest;

    CalendarText(String typed) {
        this.typed = typed;
        this.rest = typed.toLowerCase(Locale.ROOT).replaceFirst("\\|.*", "");
    }

    /** Removes a part. Returns null if there is none. */
    private MatchResult take(String pattern) {
        MatchResult part = Pattern.compile(pattern).matcher(rest).results().findFirst().orElse(null);
        rest = part == null ? rest : rest.substring(0, part.start()) + " " + rest.substring(part.end());
        return part;
    }

    /** Returns ms since 1970. */
    long resolve(ZoneId own, long nowMs) {
        MatchResult date = take("\\b(\\d{4}-\\d\\d-\\d\\d|today|yesterday)t?");
        LocalTime time = time(take("(?<![\\w:+-])(\\d\\d?)(?=:| ?[ap]m\\b)(:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)?(?: ?([ap])m\\b)?"));
        ZoneId zone = time == null ? own : zone(own);
        LocalDate today = Instant.ofEpochMilli(nowMs).atZone(zone).toLocalDate();
        LocalDate day = date == null ? namedDay(today) : switch (date.group(1)) {
            case "today" -> today;
            case "yesterday" -> today.minusDays(1);
            default -> LocalDate.parse(date.group(1));
        };
        if (day != null) {
            take("\\b" + day.getDayOfWeek().name().substring(0, 3).toLowerCase(Locale.ROOT) + "[a-z]*");
        }
        if (day == null && time == null || !rest.matches("[\\s\\p{Z},]*")) {
            throw refusal("is neither a transaction id nor an unambiguous time; write 10m, 09:14, 'yesterday 7pm' or '2026-03-01 09:14+01:00'");
        }
        LocalDateTime local = time == null ? day.atStartOfDay(zone).toLocalDateTime() : Objects.requireNonNullElse(day, today).atTime(time);
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw refusal(offsets.isEmpty() ? "does not exist in " + zone + ", because daylight saving time skipped it; give an earlier or later time"
                    : "occurs twice in " + zone + "; add the offset, " + offsets.getFirst() + " or " + offsets.getLast());
        }
        long dateMs = local.toInstant(offsets.getFirst()).toEpochMilli();
        if (day == null && dateMs > nowMs) {
            throw refusal("is later today in " + zone + "; write 'yesterday " + typed + "', or give the date");
        }
        return dateMs;
    }

    private LocalTime time(MatchResult part) {
        if (part == null) {
            return null;
        }
        int hour = Integer.parseInt(part.group(1));
        if (part.group(3) != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % NOON_HOURS + (part.group(3).equals("p") ? NOON_HOURS : 0);
        }
        return LocalTime.parse("00" + Objects.requireNonNullElse(part.group(2), ":00").replace(',', '.')).withHour(hour);
    }

    /** Abbreviations such as CST mean different zones, so only those of the operator's own zone count. */
    private ZoneId zone(ZoneId own) {
        boolean isUtc = take("\\b(z|utc|gmt)\\b") != null;
        MatchResult offset = take("[+-]\\d\\d(:?\\d\\d)?\\b");
        if (offset != null || isUtc) {
            return offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset.group());
        }
        TimeZone named = TimeZone.getTimeZone(own);
        for (boolean isSummer : new boolean[] {false, true}) {
            if (take("(?i)\\b" + Pattern.quote(named.getDisplayName(isSummer, TimeZone.SHORT, Locale.US)) + "\\b") != null) {
                return ZoneOffset.ofTotalSeconds((int) TimeUnit.MILLISECONDS.toSeconds((long) named.getRawOffset() + (isSummer ? named.getDSTSavings() : 0)));
            }
        }
        return own;
    }

    /** Syslog prints no year, which then is that of the latest such day. Returns null without a month. */
    private LocalDate namedDay(LocalDate today) {
        MatchResult month = take("\\b(" + String.join("|", MONTHS) + ")[a-z]*");
        if (month == null) {
            return null;
        }
        MatchResult year = take("\\b\\d{4}\\b");
        MatchResult number = take("\\b\\d\\d?\\b");
        MonthDay day = MonthDay.of(MONTHS.indexOf(month.group(1)) + 1, number == null ? 0 : Integer.parseInt(number.group()));
        return LocalDate.of(year != null ? Integer.parseInt(year.group()) : today.getYear() - (day.isAfter(MonthDay.from(today)) ? 1 : 0), day.getMonth(),
                day.getDayOfMonth());
    }

    private ArchiveException refusal(String reason) {
        return new ArchiveException("'" + typed + "' " + reason);
    }
}
