package dev.understudy.serve.timeline;

import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.TransactionId;
import java.util.List;
import java.util.Objects;

/** Finds the points of an archive that an operator names by a time, by the id of a transaction, or by "ID^" for the moment before it. */
record Moments(Archive archive, TimeText times) {
    private static final String BEFORE = "^";

    /** Null if the text is not an id. */
    private Point ofId(String text, boolean includes) {
        boolean isBefore = text.endsWith(BEFORE);
        String id = TransactionId.parse(isBefore ? text.substring(0, text.length() - 1) : text);
        return id == null ? null : isBefore || !includes ? archive.find(id).before() : archive.find(id).after();
    }

    ArchivedTransaction transaction(String text) {
        if (TransactionId.parse(text) == null) {
            throw new ArchiveException("'" + text + "' is not a transaction id; \"understudy log\" shows the ids");
        }
        return archive.find(TransactionId.parse(text));
    }

    /** The start of a range that includes its bounds. */
    Point first(String text) {
        return Objects.requireNonNullElseGet(ofId(text, false), () -> archive.upTo(times.parse(text) - 1));
    }

    /** The end of such a range. */
    Point last(String text) {
        return Objects.requireNonNullElseGet(ofId(text, true), () -> archive.upTo(times.parse(text)));
    }

    /** A point at which the archive knows what the database held. */
    Point state(String text) {
        Point ofId = ofId(text, true);
        if (ofId != null || text.equals("now")) {
            return ofId != null ? ofId : archive.end();
        }
        long dateMs = times.parse(text);
        Point point = archive.upTo(dateMs);
        List<Segment> segments = archive.segments();
        int next = point.segment() + 1;
        if (dateMs > times.nowMs()) {
            throw new ArchiveException(times.format(dateMs) + " is in the future");
        } else if (dateMs < segments.getFirst().startMs()) {
            throw new ArchiveException(times.format(dateMs) + " is before the archive, which starts at " + times.format(segments.getFirst().startMs()));
        } else if (next < segments.size() && segments.get(next).start() == Segment.Start.GAP && dateMs > segments.get(point.segment()).endMs()) {
            throw new ArchiveException(times.format(dateMs) + " is in a gap: " + boundary(next).text());
        }
        return point;
    }

    /** Describes the start of a segment that does not continue the one before it. */
    Report.Notice boundary(int index) {
        Segment segment = archive.segments().get(index);
        return switch (index == 0 ? Segment.Start.FIRST : segment.start()) {
            case FIRST -> new Report.Notice("start", "the archive starts at " + times.format(segment.startMs()));
            case CONVERSION -> new Report.Notice("conversion", "the database was converted to schema version " + archive.parser(index).schema().version()
                    + " by " + times.format(segment.startMs()));
            case GAP -> new Report.Notice("gap", "this server's archive lacks the transactions between "
                    + times.format(archive.segments().get(index - 1).endMs()) + " and " + times.format(segment.startMs()) + "; another server may have them");
            case CONTINUES, FAULT -> throw new IllegalArgumentException("segment " + segment.number() + " starts at no boundary");
        };
    }
}
