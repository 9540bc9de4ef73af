package dev.understudy.serve.timeline;

import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowLabels;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The command log: the last transactions that match, or those that changed one row. */
final class LogSearch implements Archive.Visitor {
    private final Archive archive;
    private final Request request;
    private final Moments moments;
    private final Supplier<Contents> present;
    private final List<Report.Item> newestFirst = new ArrayList<>();
    /** Null unless rows were asked for. */
    private Set<UuidAtom> rows;
    /** Null for any. */
    private String table;
    private int count;
    private boolean hasMore;

    LogSearch(Archive archive, Request request, Supplier<Contents> present) {
        this.archive = archive;
        this.request = request;
        this.moments = new Moments(archive, request.times());
        this.present = present;
    }

    List<Report.Item> run() {
        Point from = request.option("since") == null ? archive.start() : moments.first(request.option("since"));
        Point to = request.option("until") == null ? archive.end() : moments.last(request.option("until"));
        if (from.compareTo(to) > 0) {
            throw new ArchiveException("--since is later than --until");
        }
        if (!request.operands().isEmpty()) {
            findRows(request.operands().getFirst(), from);
        }
        archive.scan(from, to, true, rows == null ? null : rows.stream().map(Archive.Clue::ofRow).toList(), this);
        int next = to.segment() + 1;
        if (next < archive.segments().size() && archive.segments().get(next).start() == Segment.Start.GAP
                && to.count() == archive.segments().get(to.segment()).count()) {
            newestFirst.addFirst(moments.boundary(next));
        }
        if (hasMore) {
            newestFirst.add(new Report.Notice("limit", "earlier transactions are not shown; use --until, or raise --limit"));
        } else if (from.equals(archive.start())) {
            newestFirst.add(moments.boundary(0));
        }
        return newestFirst.reversed();
    }

    /** A name may have belonged to several rows, one after the other. */
    private void findRows(String operand, Point from) {
        String[] parts = operand.split("/", 2);
        UuidAtom uuid = UuidAtom.parse(parts[parts.length - 1]);
        table = parts.length == 2 ? parts[0] : null;
        if (uuid != null) {
            rows = Set.of(uuid);
            return;
        } else if (table == null) {
            throw new ArchiveException("'" + operand + "' is not a row; write TABLE/NAME, TABLE/UUID or UUID");
        }
        rows = new HashSet<>();
        String label = parts[1];
        Map<TableSchema, RowLabels> labels = new HashMap<>();
        present.get().forEachRow(each -> each.name().equalsIgnoreCase(table), (schema, row) ->
                labels.computeIfAbsent(schema, RowLabels::new).forEachLabel(row::get, each -> addIf(each.equals(label), row.uuid())));
        archive.scan(from, archive.end(), true, List.of(Archive.Clue.ofLabel(label)), (transaction, parser) -> {
            transaction.rows(parser).stream().filter(this::isOfTable).forEach(row ->
                    labels.computeIfAbsent(row.table(), RowLabels::new).forEachLabel(row, each -> addIf(each.equals(label), row.uuid())));
            return true;
        });
        if (rows.isEmpty()) {
            throw new ArchiveException("no row of " + table + " has the name or index value '" + label + "', and none in the archive had it");
        }
    }

    private void addIf(boolean matches, UuidAtom row) {
        if (matches) {
            rows.add(row);
        }
    }

    private boolean isOfTable(RowDelta row) {
        return table == null || row.table().name().equalsIgnoreCase(table);
    }

    @Override
    public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
        if (!request.isOfClient(transaction.provenance())) {
            return true;
        }
        List<RowDelta> changed = request.ofTable(transaction.rows(parser));
        changed = rows == null ? changed : changed.stream().filter(row -> rows.contains(row.uuid()) && isOfTable(row)).toList();
        hasMore = !changed.isEmpty() && count++ == request.limit();
        if (!changed.isEmpty() && !hasMore) {
            newestFirst.add(Report.Entry.of(transaction, changed, rows == null ? 0 : request.limit()));
        }
        return !hasMore;
    }

    @Override
    public void boundary(int segment) {
        newestFirst.add(moments.boundary(segment));
    }
}
