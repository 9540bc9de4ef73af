package dev.understudy.serve.timeline;

import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The command log: the last transactions that match, or those that changed one row. */
final class LogSearch implements Archive.Visitor {
    /** A page has to come in time, even if there is nothing but bookkeeping. */
    private static final int FOLDED_LIMIT_TRANSACTIONS = 20_000;

    private final Archive archive;
    private final Request request;
    private final Moments moments;
    private final Supplier<Contents> present;
    private final Bookkeeping folded;
    private final List<Report.Item> newestFirst = new ArrayList<>();
    /** Null unless rows were asked for. */
    private RowPattern pattern;
    private final Set<UuidAtom> rows = new HashSet<>();
    private int count;
    private int foldedCount;
    private boolean hasMore;

    /** @param folded the changes to leave out; null for none */
    LogSearch(Moments moments, Request request, Supplier<Contents> present, Bookkeeping folded) {
        this.archive = moments.archive();
        this.request = request;
        this.moments = moments;
        this.present = present;
        this.folded = folded;
    }

    List<Report.Item> run() {
        Point from = request.option("since") == null ? archive.start() : moments.since(request.option("since"));
        Point to = request.option("until") == null ? archive.end() : moments.until(request.option("until"));
        if (from.compareTo(to) > 0) {
            throw new ArchiveException("--since is later than --until");
        }
        if (!request.operands().isEmpty()) {
            pattern = RowPattern.parse(request.operands().getFirst());
            findRows(from);
        }
        archive.scan(from, to, true, pattern == null ? null : rows.stream().map(Archive.Clue::ofRow).toList(), this);
        if (hasMore) {
            newestFirst.add(new Report.Notice("limit", "earlier transactions are not shown; use --until, or raise --limit"));
        } else if (from.equals(archive.start())) {
            boundary(0);
        }
        return newestFirst.reversed();
    }

    /** A name may have belonged to several rows, one after the other. */
    private void findRows(Point from) {
        BiPredicate<RowKey, Datum[]> matcher = pattern.matcher();
        Optional.ofNullable(pattern.uuid()).ifPresent(rows::add);
        pattern.find(present.get(), archive.memory()).forEach(row -> rows.add(row.uuid()));
        archive.scan(from, archive.end(), true, List.of(Archive.Clue.ofLabel(pattern.label())), Archive.tolerating(_ -> { }, (transaction, parser) -> {
            transaction.rows(parser, row -> pattern.covers(row.table()))
                    .filter(row -> matcher.test(row.key(), row.removed()) || matcher.test(row.key(), row.added()))
                    .forEach(row -> archive.memory().grow(rows.add(row.uuid()) ? RowPattern.MATCH_BYTES : 0));
            return true;
        }));
        if (rows.isEmpty()) {
            throw new ArchiveException("no row of " + pattern.table() + " has the name or index value '" + pattern.label()
                    + "', and none in the archive had it" + (request.option("since") == null ? "" : " after the --since time")
                    + "; check the spelling, or give the UUID");
        }
    }

    @Override
    public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
        boolean[] isChanged = {false};
        Stream<RowDelta> changed = !request.isOfClient(transaction.provenance()) ? Stream.empty() : transaction.rows(parser,
                row -> request.isOfTable(row) && (pattern == null || rows.contains(row.uuid()) && pattern.covers(row.table())));
        Report.Entry entry = Report.Entry.of(transaction, changed.filter(row -> {
            isChanged[0] = true;
            return folded == null || folded.essence(row) != null;
        }), pattern == null ? 0 : request.limit(), archive.memory());
        hasMore = isChanged[0] && (count == request.limit() || foldedCount == FOLDED_LIMIT_TRANSACTIONS);
        if (hasMore || !isChanged[0]) {
            return !hasMore;
        } else if (entry.rowCount() > 0) {
            count++;
            newestFirst.add(entry);
        } else {
            foldedCount++;
            Report.Fold later = !newestFirst.isEmpty() && newestFirst.getLast() instanceof Report.Fold ? (Report.Fold) newestFirst.removeLast()
                    : new Report.Fold(0, null, transaction.id());
            newestFirst.add(new Report.Fold(later.count() + 1, transaction.id(), later.lastId()));
        }
        return true;
    }

    @Override
    public void boundary(int segment) {
        newestFirst.add(moments.chronology().describe(segment));
    }

    @Override
    public void damaged(ArchiveException fault) {
        newestFirst.add(new Report.Notice("gap", fault.getMessage()));
    }
}
