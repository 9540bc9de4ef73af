package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowHash;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds times in an archive. Positions order the transactions, and their dates are only hints: each comes from the clock of the server that committed it.
 * A time means a point only if all dates agree on that point, and it is on the history that has survived.
 */
record Chronology(Archive archive, TimeText times) {
    /** Dates that are further out of order show that a clock was wrong. */
    private static final long SKEW_LIMIT_MS = 1_000;

    /** The last transaction whose date is at most this; or null. */
    ArchivedTransaction lastUpTo(long dateMs) {
        for (int index = archive.end().segment(); index >= 0; index--) {
            if (archive.tally(index).earliestMs() <= dateMs) {
                return dated(index).filter(each -> each.provenance().dateMs() <= dateMs).reduce((_, later) -> later).orElseThrow();
            }
        }
        return null;
    }

    /** The first transaction with a later date; or null. */
    ArchivedTransaction firstAfter(long dateMs) {
        return IntStream.rangeClosed(0, archive.end().segment()).boxed()
                .filter(index -> archive.segments().get(index).endMs() > dateMs && archive.tally(index).latestMs() > dateMs)
                .flatMap(this::dated).filter(each -> each.provenance().dateMs() > dateMs).findFirst().orElse(null);
    }

    private Stream<ArchivedTransaction> dated(int segment) {
        return archive.transactions(segment).filter(each -> each.provenance().isDated());
    }

    /**
     * The one point that a time means. Otherwise throws an {@link ArchiveException} that lists the candidates.
     *
     * @param lag why the archive may lack the latest transactions; or null
     */
    Point resolve(long dateMs, String lag) {
        ArchivedTransaction last = lastUpTo(dateMs);
        ArchivedTransaction next = firstAfter(dateMs);
        Point from = last == null ? archive.start() : last.after();
        Point to = next == null ? archive.end() : next.before();
        long startMs = archive.segments().getFirst().startMs();
        if (dateMs > times.nowMs()) {
            throw new ArchiveException(times.format(dateMs) + " is in the future; give an earlier time, and check the time zone");
        } else if (last == null && dateMs < startMs) {
            throw refusal(dateMs, "is before the archive, which starts at " + times.format(startMs));
        } else if (from.compareTo(to) > 0 || isContradicted(last) || isContradicted(next)) {
            throw refusal(dateMs, "is ambiguous: the dates of the transactions are out of order or in the future, so a server's clock may have been wrong");
        } else if (next != null && next.provenance().isNetChange()) {
            throw refusal(dateMs, "is ambiguous: this server missed transactions around that time, and has only their net change");
        } else if (next == null && lag != null) {
            throw refusal(dateMs, "is after the last archived transaction, and " + lag);
        }
        ArchivedTransaction rollback = last == null ? null : rollbackOf(last);
        if (rollback != null) {
            throw refusal(dateMs, "is ambiguous: the transactions of that time were later rolled back; transaction " + rollback.id()
                    + " gives the state without them");
        }
        return between(from, to, dateMs, last == null ? startMs : last.provenance().dateMs());
    }

    /** Looks at what lies between the two dated transactions around a time. */
    private Point between(Point from, Point to, long dateMs, long lastMs) {
        Point[] point = {from};
        archive.scan(from, to, false, null, new Archive.Visitor() {
            @Override
            public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
                throw refusal(dateMs, "is ambiguous: it is not known when transaction " + transaction.id() + " took effect");
            }

            @Override
            public void boundary(int index) {
                Segment segment = archive.segments().get(index);
                if (lastMs <= segment.startMs() && segment.startMs() <= dateMs) {
                    point[0] = new Point(index, 0);
                } else if (segment.start() == Segment.Start.GAP) {
                    throw refusal(dateMs, "is in a gap: " + describe(index).text());
                }
            }

            @Override
            public void damaged(ArchiveException fault) {
                throw refusal(dateMs, "cannot be located: " + fault.getMessage());
            }
        });
        return point[0];
    }

    private boolean isContradicted(ArchivedTransaction transaction) {
        if (transaction == null) {
            return false;
        }
        long dateMs = transaction.provenance().dateMs();
        ArchivedTransaction older = lastUpTo(dateMs - SKEW_LIMIT_MS);
        ArchivedTransaction newer = firstAfter(dateMs + SKEW_LIMIT_MS);
        return dateMs - SKEW_LIMIT_MS > System.currentTimeMillis() || older != null && older.after().compareTo(transaction.after()) > 0
                || newer != null && newer.after().compareTo(transaction.after()) < 0;
    }

    /** The rollback that has taken a transaction back; or null. */
    private ArchivedTransaction rollbackOf(ArchivedTransaction transaction) {
        Point point = transaction.after();
        return IntStream.rangeClosed(point.segment(), archive.end().segment()).filter(index -> archive.tally(index).rollbacks() > 0).boxed()
                .flatMap(archive::transactions).filter(each -> each.provenance().isRollback() && each.after().compareTo(point) > 0)
                .filter(each -> target(each).compareTo(point) < 0).findFirst().orElse(null);
    }

    /** The point to which a rollback returns: the changes from there to its end cancel out. */
    Point target(ArchivedTransaction rollback) {
        RowHash hash = new RowHash();
        long[] sum = {0};
        Point[] target = {rollback.after()};
        archive.scan(archive.start(), rollback.after(), true, null, (transaction, parser) -> {
            sum[0] += transaction.rows(parser).mapToLong(hash::of).sum();
            target[0] = transaction.before();
            return sum[0] != 0;
        });
        return target[0];
    }

    /** An error that names the points which a time could mean. */
    ArchiveException refusal(long dateMs, String reason) {
        List<String> lines = new ArrayList<>(List.of(times.format(dateMs) + " " + reason, "Give a transaction id instead (\"understudy log\" lists more):"));
        Optional.ofNullable(lastUpTo(dateMs)).ifPresent(last -> lines.add("  " + last.id() + "   after  " + candidate(last)));
        Optional.ofNullable(firstAfter(dateMs)).ifPresent(next -> lines.add("  " + next.id() + "^  before " + candidate(next)));
        return new ArchiveException(String.join("\n", lines.size() == 2 ? lines.subList(0, 1) : lines));
    }

    private String candidate(ArchivedTransaction transaction) {
        Provenance provenance = transaction.provenance();
        return times.format(provenance.dateMs()) + "  " + ClientIdentity.printable(ReportText.client(provenance)
                + "  " + ReportText.brief(provenance.comment()));
    }

    /** Describes the start of a segment that does not continue the one before it. */
    Report.Notice describe(int index) {
        Segment segment = archive.segments().get(index);
        return switch (index == 0 ? Segment.Start.FIRST : segment.start()) {
            case FIRST -> new Report.Notice("start", "the archive starts at " + times.format(segment.startMs()));
            case CONVERSION -> new Report.Notice("conversion", "the database was converted to schema version " + archive.parser(index).schema().version()
                    + " by " + times.format(segment.startMs()));
            case GAP -> new Report.Notice("gap", "this server's archive lacks the transactions between "
                    + times.format(archive.segments().get(index - 1).endMs()) + " and " + times.format(segment.startMs()) + "; another server may have them");
            case CONTINUES, FAULT -> throw new IllegalArgumentException("internal error: archive segment " + segment.number() + " is not at a boundary");
        };
    }
}
