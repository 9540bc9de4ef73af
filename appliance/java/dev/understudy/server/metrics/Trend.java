package dev.understudy.server.metrics;

import dev.understudy.base.vlog.Durations;
import java.util.ArrayDeque;
import java.util.List;

/** What a database did in each of the last seconds. Any thread may look. */
public final class Trend {
    /** How far back it goes. */
    public static final int LENGTH_SECONDS = 600;

    /**
     * One second.
     *
     * @param commits how many transactions changed something
     * @param medianSeconds from the arrival of a transaction to its answer, for half of them at most; 0 when there was none
     * @param slowSeconds the same for 99 of 100
     */
    public record Point(double commits, double medianSeconds, double slowSeconds) {}

    private final ArrayDeque<Point> points = new ArrayDeque<>();
    private long commits = -1;
    private long[] replies = new long[Durations.CLASSES];

    /** Takes what was counted until now; a second has passed since the last time. */
    synchronized void look(long commitsNow, Durations repliesNow) {
        long[] counts = new long[Durations.CLASSES];
        long[] since = new long[Durations.CLASSES];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = repliesNow.count(i);
            since[i] = counts[i] - replies[i];
        }
        // After a change of the schema both are counted anew.
        if (commits >= 0 && commitsNow >= commits) {
            points.addLast(new Point(commitsNow - commits, Durations.quantile(since, 0.5), Durations.quantile(since, 0.99)));
        }
        commits = commitsNow;
        replies = counts;
        if (points.size() > LENGTH_SECONDS) {
            points.removeFirst();
        }
    }

    /** The oldest first. */
    synchronized List<Point> points() {
        return List.copyOf(points);
    }
}
