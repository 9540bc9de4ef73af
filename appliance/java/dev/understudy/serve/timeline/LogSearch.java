package dev.understudy.serve.timeline;

import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowParser;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The command log: the last transactions that match, or those that changed one row. */
final class LogSearch implements Archive.Visitor {
    /** A page has to come in time, even if there is nothing but bookkeeping. */
    private static final int FOLDED_LIMIT_TRANSACTIONS = 20_000;
    /** Those of one row can be a segment apart, like the heartbeats of a chassis. */
    private static final int FOLDED_OF_ROW_LIMIT_TRANSACTIONS = 200;
    private static final int COUNT_BYTES = 40;

    private final Archive archive;
    private final Request request;
    private final Moments moments;
    private final LogScope scope;
    private final Report.Style style;
    private final Bookkeeping bookkeeping;
    private final List<Report.Item> newestFirst = new ArrayList<>();
    private int count;
    private int foldedCount;
    private boolean hasMore;

    LogSearch(Moments moments, Request request, LogScope scope, Report.Style style, Bookkeeping bookkeeping) {
        this.archive = moments.archive();
        this.request = request;
        this.moments = moments;
        this.scope = scope;
        this.style = style;
        this.bookkeeping = bookkeeping;
    }

    List<Report.Item> run() {
        scope.scan(this);
        if (hasMore) {
            newestFirst.add(new Report.Notice("limit", "earlier transactions are not shown; use --until, or raise --limit"));
        } else if (scope.reachesStart()) {
            boundary(0);
        }
        return newestFirst.reversed();
    }

    @Override
    public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
        boolean[] isChanged = {false};
        Stream<RowDelta> changed = !request.isOfClient(transaction.provenance()) ? Stream.empty() : transaction.rows(parser, scope::includes);
        Report.Entry entry = Report.Entry.of(transaction, changed.filter(row -> {
            isChanged[0] = true;
            return !isFolded(row);
        }), scope.namesRows() ? request.limit() : style == Report.Style.COMMAND ? 0 : Report.PAGE_ROWS, archive.memory());
        int foldedLimit = scope.namesRows() ? FOLDED_OF_ROW_LIMIT_TRANSACTIONS : FOLDED_LIMIT_TRANSACTIONS;
        hasMore = isChanged[0] && (count == request.limit() || foldedCount == foldedLimit);
        if (hasMore || !isChanged[0]) {
            return !hasMore;
        } else if (entry.rowCount() > 0) {
            count++;
            newestFirst.add(scope.namesRows() && style != Report.Style.COMMAND ? entry.withOthers(others(transaction, parser)) : entry);
        } else {
            foldedCount++;
            Report.Fold later = !newestFirst.isEmpty() && newestFirst.getLast() instanceof Report.Fold ? (Report.Fold) newestFirst.removeLast()
                    : new Report.Fold(0, null, transaction.id());
            newestFirst.add(new Report.Fold(later.count() + 1, transaction.id(), later.lastId()));
        }
        return true;
    }

    /** A row's life also has what daemons compute for it, such as a learned address. */
    private boolean isFolded(RowDelta row) {
        return style == Report.Style.FOLDED_PAGE && !bookkeeping.changesState(row)
                && (scope.namesRows() ? bookkeeping.changesOnlyStatus(row) : bookkeeping.essence(row) == null);
    }

    /** The rest of a transaction often holds the cause: a port loses its binding because its chassis is deleted. */
    private List<Report.Count> others(ArchivedTransaction transaction, RowParser parser) {
        Map<List<String>, Integer> counts = new LinkedHashMap<>();
        transaction.forEachSize(parser, row -> !scope.includes(row), row -> counts.merge(List.of(row.table().name(), row.action()), 1, Integer::sum));
        archive.memory().grow((long) counts.size() * COUNT_BYTES);
        return counts.entrySet().stream().map(each -> new Report.Count(each.getKey().getFirst(), each.getKey().getLast(), each.getValue(), List.of())).toList();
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
