package dev.understudy.serve.timeline;

import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.TransactionId;
import java.util.Collections;
import java.util.List;

/**
 * Finds the points of an archive that an operator names by a time, by the id of a transaction, or by "ID^" for the moment before it.
 *
 * @param lag why the archive may lack the latest transactions; or null
 */
record Moments(Archive archive, TimeText times, String lag) {
    private static final String BEFORE = "^";

    Chronology chronology() {
        return new Chronology(archive, times);
    }

    /** Null if the text is not an id. */
    static String id(String text) {
        return TransactionId.parse(text.endsWith(BEFORE) ? text.substring(0, text.length() - 1) : text);
    }

    ArchivedTransaction transaction(String text) {
        if (TransactionId.parse(text) == null) {
            throw new ArchiveException("'" + text + "' is not a transaction id (6 or more hexadecimal digits); \"understudy log\" shows the ids");
        }
        return archive.find(TransactionId.parse(text));
    }

    /** The point before all that a text includes. */
    Point before(String text) {
        return id(text) != null ? archive.find(id(text)).before() : chronology().resolve(times.parse(text) - 1, lag);
    }

    /** The point after all that a text includes. */
    Point after(String text) {
        if (id(text) == null) {
            return chronology().resolve(times.parse(text), lag);
        }
        ArchivedTransaction transaction = archive.find(id(text));
        return text.endsWith(BEFORE) ? stateBefore(transaction) : transaction.after();
    }

    /** A net change after a conversion may include transactions from before it. The last state that the source is known to have had is the unconverted one. */
    private Point stateBefore(ArchivedTransaction transaction) {
        Point point = transaction.before();
        if (!transaction.provenance().isNetChange() || point.count() > 0 || archive.segments().get(point.segment()).start() != Segment.Start.CONVERSION) {
            return point;
        } else if (point.segment() == 0) {
            throw new ArchiveException("the state before transaction " + transaction.id() + " is no longer in the archive; give a later id or time");
        }
        return new Point(point.segment() - 1, archive.segments().get(point.segment() - 1).count());
    }

    /** The same, but "now" is the archive's end, however old that is. */
    Point afterOrEnd(String text) {
        return text.equals("now") && archive.end().equals(archive.intactEnd()) ? archive.end() : after(text);
    }

    /** Returns the point of a restore. If a time named it, the archive must show that its transactions have survived. */
    Point surviving(Point point, String text) {
        if (id(text) == null && archive.segments().stream().skip(point.segment() + 1L)
                .anyMatch(segment -> segment.start() == Segment.Start.GAP || segment.start() == Segment.Start.FAULT)) {
            throw chronology().refusal(times.parse(text),
                    "is before a gap in the archive, during which the transactions of that time may have been rolled back");
        }
        return point;
    }

    /** For a listing, which starts early if the dates disagree, and includes a gap around the time. */
    Point since(String text) {
        if (id(text) != null) {
            return before(text);
        }
        long dateMs = times.parse(text);
        ArchivedTransaction first = chronology().firstAfter(dateMs - 1);
        Point point = first == null ? archive.end() : first.before();
        List<Segment> segments = archive.segments();
        while (point.count() == 0 && point.segment() > 0
                && (segments.get(point.segment()).startMs() >= dateMs || segments.get(point.segment()).start() == Segment.Start.FAULT)) {
            point = new Point(point.segment() - 1, segments.get(point.segment() - 1).count());
        }
        return point;
    }

    /** The end of such a listing. */
    Point until(String text) {
        if (id(text) != null) {
            return after(text);
        }
        ArchivedTransaction last = chronology().lastUpTo(times.parse(text));
        ArchivedTransaction next = chronology().firstAfter(times.parse(text));
        return next == null ? archive.end() : last == null ? next.before() : Collections.max(List.of(last.after(), next.before()));
    }
}
