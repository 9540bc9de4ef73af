package dev.understudy.serve.timeline;

import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.Tally;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * How many rows were inserted, changed and deleted in equal intervals.
 *
 * @param fromMs the start of the first interval, in ms since 1970
 * @param isComplete false if there were too many transactions to read, or some are damaged
 */
public record Activity(long fromMs, long intervalMs, List<Tally> intervals, boolean isComplete) {
    private static final int INTERVALS = 60;
    private static final long DEFAULT_SPAN_MS = TimeUnit.DAYS.toMillis(1);
    /** Beyond this, only the summaries of segments are used. They know nothing of tables and clients. */
    private static final long READ_LIMIT_BYTES = 16 << 20;

    static Activity of(Archive archive, Request request) {
        long toMs = dateMs(archive, request, "until", request.times().nowMs());
        long fromMs = dateMs(archive, request, "since", Math.max(toMs - DEFAULT_SPAN_MS, archive.segments().getFirst().startMs()));
        long intervalMs = Math.max(1, Math.ceilDiv(toMs - fromMs + 1, INTERVALS));
        List<Tally> intervals = new ArrayList<>(Collections.nCopies(INTERVALS, Tally.EMPTY));
        Consumer<Tally> counter = tally -> {
            if (tally.latestMs() >= fromMs && tally.latestMs() <= toMs) {
                int interval = (int) ((tally.latestMs() - fromMs) / intervalMs);
                intervals.set(interval, intervals.get(interval).plus(tally));
            }
        };
        boolean[] isComplete = {true};
        long readBytes = 0;
        for (int index = archive.end().segment(); index >= 0; index--) {
            Segment segment = archive.segments().get(index);
            if (segment.endMs() < fromMs || (segment.tally() == null ? segment.startMs() : segment.tally().earliestMs()) > toMs) {
                continue;
            } else if (readBytes < READ_LIMIT_BYTES) {
                readBytes += segment.textBytes();
                Point end = new Point(index, segment.count());
                archive.scan(new Point(index, 0), end, false, null, Archive.tolerating(_ -> isComplete[0] = false, (each, parser) -> {
                    counter.accept(request.isOfClient(each.provenance()) ? Tally.of(each.provenance(), each.rows(parser, request::isOfTable))
                            : Tally.EMPTY);
                    return true;
                }));
            } else if (segment.tally() != null && request.selected().isEmpty() && request.option("client") == null) {
                counter.accept(segment.tally());
            } else {
                isComplete[0] = false;
            }
        }
        return new Activity(fromMs, intervalMs, intervals, isComplete[0]);
    }

    private static long dateMs(Archive archive, Request request, String option, long absentMs) {
        String text = request.option(option);
        return text == null ? absentMs : Moments.id(text) == null ? request.times().parse(text) : archive.find(Moments.id(text)).provenance().dateMs();
    }
}
