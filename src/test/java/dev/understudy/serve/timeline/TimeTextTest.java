package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.store.archive.ArchiveException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times as operators type them. It is noon in Berlin on the day on which the clocks go back. */
class TimeTextTest {
    private final TimeText times = new TimeText(ZoneId.of("Europe/Berlin"), Instant.parse("2026-10-25T11:00:00Z").toEpochMilli());

    @ParameterizedTest
    @CsvSource({"now,2026-10-25T11:00:00Z", "10m,2026-10-25T10:50:00Z", "1h30m ago,2026-10-25T09:30:00Z", "2 days ago,2026-10-23T11:00:00Z",
        "9:14,2026-10-25T08:14:00Z", "yesterday 23:00:01.5,2026-10-24T21:00:01.500Z", "2026-03-01 09:14,2026-03-01T08:14:00Z",
        "2026-03-01,2026-02-28T23:00:00Z", "2026-03-01T09:14:00Z,2026-03-01T09:14:00Z", "02:30+02:00,2026-10-25T00:30:00Z",
        "Dec  1 12:00:00,2025-12-01T11:00:00Z", "yesterday 12am,2026-10-23T22:00:00Z"})
    void theseAreRead(String typed, Instant meant) {
        assertEquals(meant.toEpochMilli(), times.parse(typed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"7am", "7:00 AM", "today 7am", "@1792908000", "@1792908000.000", "Sun Oct 25 07:00:00 CET 2026", "Sun Oct 25 06:00:00 AM UTC 2026",
        "Sun 25 Oct 2026 08:00:00 AM CEST", "Sun, 25 Oct 2026 01:00:00 -0500", "Sun Oct 25 03:00:00 -03 2026", "Oct 25 07:00:00", "Sun 2026-10-25 07:00:00 CET",
        "2026-10-25T06:00:00.000Z|00012|binding|INFO|Claiming lport", "2026-10-25T07:00:00,000000+01:00", "2026-10-25 07:00:00.000+01:00"})
    void pastedTimesAreRead(String pasted) {
        assertEquals("2026-10-25 07:00:00.000+01:00", times.format(times.parse(pasted)));
    }

    @ParameterizedTest
    @CsvSource({"02:30,occurs twice", "2026-03-29 02:30,does not exist", "23:00,later today", "01/03/2026,unambiguous", "10,unambiguous", "1M,unambiguous",
        "13pm,not a valid time", "Sun Oct 25 07:00:00 CST 2026,unambiguous", "Mon Oct 25 07:00:00 2026,unambiguous", "Oct,not a valid time",
        "10ms,unambiguous", "25:00,not a valid time", "2026-02-30,not a valid time", "'',unambiguous"})
    void theseAreRefused(String typed, String reason) {
        String message = assertThrows(ArchiveException.class, () -> times.parse(typed)).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
