package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowConverter;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The transactions that the command undo takes back. */
final class Undo implements Revision.Target {
    /** The plan is in memory, and becomes one transaction. */
    private static final int LIMIT_ROWS = 1_000_000;
    /** How far after a transaction the daemons' reaction to it is looked for. */
    private static final int REACTION_LIMIT_TRANSACTIONS = 1_000;
    /** What a step takes without its rows. */
    private static final int STEP_BYTES = 200;

    private final Moments moments;
    private final Request request;
    private final RowConverter converter;
    /** By the point before each. */
    private final NavigableMap<Point, Revision.Step> chosen = new TreeMap<>();
    private int rowCount;

    /** @param schema that of the database now */
    Undo(Moments moments, Request request, DatabaseSchema schema) {
        this.moments = moments;
        this.request = request;
        this.converter = new RowConverter(moments.archive(), new RowParser(schema));
        for (String operand : request.operands()) {
            String[] bounds = operand.split("\\.\\.", 2);
            if (bounds.length == 1) {
                add(moments.transaction(operand));
            } else {
                addRange(operand, moments.before(bounds[0]), moments.after(bounds[1]));
            }
        }
        if (chosen.isEmpty()) {
            throw new ArchiveException("no transaction matches, so there is nothing to undo; to list the transactions, run: understudy log");
        }
    }

    /** A range has only the surviving transactions. Undoing a rollback would revive the others. */
    private void addRange(String operand, Point from, Point to) {
        if (from.compareTo(to) > 0) {
            throw new ArchiveException(operand + ": the range is reversed; write the earlier bound first");
        }
        moments.archive().scan(from, to, false, null, new Archive.Visitor() {
            @Override
            public boolean transaction(ArchivedTransaction transaction, RowParser then) {
                if (transaction.provenance().isRollback()) {
                    chosen.subMap(moments.chronology().target(transaction), transaction.before()).clear();
                } else {
                    add(transaction);
                }
                return true;
            }

            @Override
            public void boundary(int segment) {
                if (moments.archive().segments().get(segment).start() == Segment.Start.GAP) {
                    throw new ArchiveException(operand + " spans a gap: " + moments.chronology().describe(segment).text()
                            + "; here, choose a range on one side of the gap");
                }
            }
        });
    }

    private void add(ArchivedTransaction transaction) {
        if (!request.isOfClient(transaction.provenance())) {
            return;
        }
        Reservation memory = moments.archive().memory();
        memory.grow(STEP_BYTES);
        List<RowDelta> rows = converter.rows(transaction).map(row -> inverse(row, memory)).toList();
        rowCount += rows.size();
        if (rowCount > LIMIT_ROWS) {
            throw new ArchiveException("these transactions change more than " + LIMIT_ROWS + " rows; undo fewer at a time, or use \"understudy restore\"");
        }
        chosen.put(transaction.before(), new Revision.Step(transaction.id(), rows));
    }

    private static RowDelta inverse(RowDelta row, Reservation memory) {
        memory.grow(row.footprintBytes());
        return row.inverse();
    }

    @Override
    public String comment() {
        String first = chosen.firstEntry().getValue().id();
        return "undo " + (chosen.size() == 1 ? first : chosen.size() + " transactions from " + first + " to " + chosen.lastEntry().getValue().id());
    }

    @Override
    public Point since() {
        return chosen.firstKey();
    }

    @Override
    public boolean isChosen(ArchivedTransaction transaction) {
        return chosen.containsKey(transaction.before());
    }

    @Override
    public List<Revision.Step> steps(HistorySnapshot now, Reservation memory) {
        return Stream.concat(releasedAddresses(Contents.of(now.snapshot()), memory).stream(), chosen.descendingMap().values().stream()).toList();
    }

    /** A daemon releases dynamic addresses in a transaction of its own. Without them, the rows would get other addresses after the undo. */
    private List<Revision.Step> releasedAddresses(Contents present, Reservation memory) {
        Bookkeeping bookkeeping = new Bookkeeping(present.schema().name());
        Map<RowKey, Revision.Step> released = new HashMap<>();
        int[] seen = {0};
        moments.archive().scan(since(), moments.archive().end(), false, null, Archive.tolerating(_ -> { }, (transaction, _) -> {
            (isChosen(transaction) ? Stream.<RowDelta>empty() : converter.rows(transaction)).forEach(row -> {
                if (!row.isInsert() && !row.isDelete() && bookkeeping.dynamicAddresses(row.table()).stream()
                        .anyMatch(column -> row.concerns(column) && row.added()[column.index()].isEmpty()) && bookkeeping.essence(row) == null) {
                    released.computeIfAbsent(row.key(), _ -> new Revision.Step(transaction.id(), List.of(inverse(row, memory))));
                }
            });
            return isChosen(transaction) || ++seen[0] < REACTION_LIMIT_TRANSACTIONS;
        }));
        Set<RowKey> changed = chosen.values().stream().flatMap(step -> step.changes().stream()).map(RowDelta::key).collect(Collectors.toSet());
        return released.isEmpty() ? List.of() : Reference.withOwned(present, changed, memory).stream().map(released::get).filter(Objects::nonNull).toList();
    }
}
