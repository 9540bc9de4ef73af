package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.serve.timeline.Activity;
import dev.understudy.serve.timeline.TimeText;
import dev.understudy.store.archive.Tally;
import java.time.Instant;
import java.util.List;

/** Rows inserted, changed and deleted over time, as stacked bars. Each bar links to its interval, and page.js lets a drag select several. */
final class ActivityChart {
    private static final int BAR_UNITS = 10;
    private static final int HEIGHT_UNITS = 120;
    /** So that one deleted row shows beside thousands of others. */
    private static final int LEAST_UNITS = 3;
    private static final List<String> ACTIONS = List.of("deleted", "inserted", "changed");

    private ActivityChart() {
    }

    /** @param address of the page, with its filters */
    static void draw(Activity activity, String address, TimeText times, Html to) {
        List<Tally> intervals = activity.intervals();
        long highest = intervals.stream().mapToLong(Tally::rows).max().orElse(0);
        List<Long> totals = rows(intervals.stream().reduce(Tally.EMPTY, Tally::plus));
        to.add("<figure id=\"activity\" class=\"chart\"><figcaption>Rows");
        for (int action = 0; action < ACTIONS.size(); action++) {
            to.add(" <span class=\"%s\">%s %s</span>", ACTIONS.get(action), NumberText.number(totals.get(action)), ACTIONS.get(action));
        }
        to.add(activity.isComplete() ? "<span>click or drag to select a range</span>"
                : "<span class=\"warn\">incomplete: select a shorter range,</span> <span class=\"warn\">or run understudy verify</span>");
        to.add("</figcaption><svg viewBox=\"0 0 %s %s\" preserveAspectRatio=\"none\">", BAR_UNITS * intervals.size(), HEIGHT_UNITS);
        long startMs = activity.fromMs();
        for (int bar = 0; bar < intervals.size(); bar++, startMs += activity.intervalMs()) {
            List<Long> rows = rows(intervals.get(bar));
            to.add("<a href=\"%s&amp;since=%s&amp;until=%s\"><title>%s: %s deleted, %s inserted, %s changed</title>", address, Instant.ofEpochMilli(startMs),
                    Instant.ofEpochMilli(startMs + activity.intervalMs() - 1), times.format(startMs), rows.get(0), rows.get(1), rows.get(2));
            to.add("<rect class=\"slot\" x=\"%s\" width=\"%s\" height=\"%s\"/>", bar * BAR_UNITS, BAR_UNITS, HEIGHT_UNITS);
            long top = HEIGHT_UNITS;
            for (int action = 0; action < ACTIONS.size(); action++) {
                if (rows.get(action) > 0) {
                    long height = LEAST_UNITS + rows.get(action) * (HEIGHT_UNITS - ACTIONS.size() * LEAST_UNITS) / highest;
                    top -= height;
                    to.add("<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/>", ACTIONS.get(action), bar * BAR_UNITS, top, BAR_UNITS - 1,
                            height);
                }
            }
            to.add("</a>");
        }
        to.add("</svg><div class=\"axis\"><span>%s</span><span>highest %s</span><span>%s</span></div></figure>", HistorySection.time(activity.fromMs()),
                NumberText.number(highest), HistorySection.time(startMs));
    }

    private static List<Long> rows(Tally tally) {
        return List.of(tally.deleted(), tally.inserted(), tally.changed());
    }
}
