package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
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
import dev.understudy.store.archive.Segment;
import dev.understudy.store.storage.RowDifference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the command undo: takes the chosen transactions back, newest first, on copies of the rows as they are now. */
final class Undo {
    /** The plan is in memory, and becomes one transaction. */
    private static final int LIMIT_ROWS = 1_000_000;
    /** How many rows in the way are named, and how many transactions for each. */
    private static final int NAMED_ROWS = 20;
    private static final int NAMED_TRANSACTIONS = 3;

    private final Archive archive;
    private final Request request;
    private final RowParser parser;
    /** By the point before each. */
    private final NavigableMap<Point, Chosen> chosen = new TreeMap<>();
    private int rowCount;

    private record Chosen(String id, List<RowDelta> rows) {}

    /**
     * A row that is not as a chosen transaction left it.
     *
     * @param column "_uuid" if the row came or went; null if it is not known
     * @param since that transaction
     */
    record Obstacle(String table, UuidAtom row, ColumnSchema column, Point since, String text) {}

    /** @param schema that of the database now */
    Undo(Archive archive, Request request, DatabaseSchema schema) {
        this.archive = archive;
        this.request = request;
        this.parser = new RowParser(schema);
        request.operands().forEach(this::choose);
        if (chosen.isEmpty()) {
            throw new ArchiveException("no transaction matches, so there is nothing to undo");
        }
    }

    private void choose(String operand) {
        Moments moments = new Moments(archive, request.times());
        String[] bounds = operand.split("\\.\\.", 2);
        Point from = bounds.length == 1 ? moments.transaction(operand).before() : moments.first(bounds[0]);
        Point to = bounds.length == 1 ? new Point(from.segment(), from.count() + 1) : moments.last(bounds[1]);
        if (from.compareTo(to) > 0) {
            throw new ArchiveException(operand + ": write the earlier bound first");
        } else if (bounds.length == 2) {
            // A bound in a gap, or before the archive, would leave transactions out.
            Stream.of(bounds).forEach(moments::state);
        }
        archive.scan(from, to, false, null, new Archive.Visitor() {
            @Override
            public boolean transaction(ArchivedTransaction transaction, RowParser then) {
                if (request.isOfClient(transaction.provenance())) {
                    add(transaction);
                }
                return true;
            }

            @Override
            public void boundary(int segment) {
                if (archive.segments().get(segment).start() == Segment.Start.GAP) {
                    throw new ArchiveException(operand + " spans a gap: " + moments.boundary(segment).text());
                }
            }
        });
    }

    private void add(ArchivedTransaction transaction) {
        List<RowDelta> rows = transaction.rows(parser);
        rowCount += rows.size();
        if (rowCount > LIMIT_ROWS) {
            throw new ArchiveException("these transactions change more than " + LIMIT_ROWS + " rows; undo fewer at a time, or use restore");
        }
        chosen.put(transaction.before(), new Chosen(transaction.id(), rows));
    }

    String comment() {
        String first = chosen.firstEntry().getValue().id();
        return "undo " + (chosen.size() == 1 ? first : chosen.size() + " transactions from " + first + " to " + chosen.lastEntry().getValue().id());
    }

    /** Adds to the obstacles whatever is in the way. */
    List<RowDifference> plan(Contents present, List<Obstacle> obstacles) {
        Set<RowKey> keys = chosen.values().stream().flatMap(each -> each.rows().stream()).map(RowDelta::key)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<RowKey, Datum[]> now = present.find(keys);
        Map<RowKey, Datum[]> then = new HashMap<>(now);
        chosen.descendingMap().forEach((point, transaction) -> {
            for (RowDelta row : transaction.rows()) {
                ColumnSchema column = row.inverse().obstacle(then.get(row.key()));
                if (column == null) {
                    then.put(row.key(), row.inverse().apply(then.get(row.key())));
                } else if (keys.remove(row.key())) {
                    obstacles.add(new Obstacle(row.table().name(), row.uuid(), column, point, (column != ColumnSchema.UUID ? column.name() + " has changed"
                            : row.isDelete() ? "the row exists again" : "the row was deleted") + " since " + transaction.id()));
                }
            }
        });
        return keys.stream().filter(key -> RowDelta.between(key.table(), key.uuid(), now.get(key), then.get(key)) != null)
                .map(key -> new RowDifference(key.table(), key.uuid(), now.get(key), then.get(key))).toList();
    }

    /** The rows outside a plan that its trial has changed: they lose a weak reference that a later transaction gave them. */
    List<Obstacle> collateral(List<RowDifference> plan, List<RowDelta> effects) {
        Map<RowKey, Datum[]> planned = new HashMap<>();
        plan.forEach(row -> planned.put(new RowKey(row.table(), row.uuid()), row.after()));
        List<Obstacle> obstacles = new ArrayList<>();
        for (RowDelta effect : effects) {
            if (!effect.isDelete() && !planned.containsKey(effect.key())) {
                ColumnSchema column = effect.table().columns().stream().filter(effect::concerns).findFirst().orElseThrow();
                obstacles.add(new Obstacle(effect.table().name(), effect.uuid(), column, chosen.firstKey(),
                        column.name() + " refers to a row that would be deleted"));
            }
        }
        return obstacles;
    }

    /** The rows that the database's error names. */
    List<Obstacle> violators(String error) {
        return Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}").matcher(error).results().map(MatchResult::group).distinct()
                .map(uuid -> new Obstacle("row", UuidAtom.parse(uuid), null, chosen.firstKey(), "is named by that error")).toList();
    }

    /** The error that names the rows in the way, and the transactions that changed them last. */
    ArchiveException refusal(String reason, List<Obstacle> obstacles, Supplier<Contents> present) {
        List<Obstacle> named = obstacles.subList(0, Math.min(obstacles.size(), NAMED_ROWS));
        Names names = new Names();
        named.forEach(obstacle -> names.want(obstacle.table(), obstacle.row()));
        names.resolve(present, archive);
        List<String> lines = new ArrayList<>(List.of("nothing was changed: " + reason));
        for (Obstacle obstacle : named) {
            lines.add("  " + ReportText.row(obstacle.table(), obstacle.row(), names) + ": " + obstacle.text());
            culprits(obstacle).forEach(line -> lines.add("    " + line));
        }
        lines.add(obstacles.size() > named.size() ? "and " + (obstacles.size() - named.size()) + " more rows" : "undo those transactions with it, or first");
        return new ArchiveException(lines.stream().map(ClientIdentity::printable).collect(Collectors.joining("\n")));
    }

    private List<String> culprits(Obstacle obstacle) {
        List<String> found = new ArrayList<>();
        Archive.Clue clue = obstacle.column() == null ? Archive.Clue.ofMention(obstacle.row()) : Archive.Clue.ofRow(obstacle.row());
        archive.scan(obstacle.since(), archive.end(), true, List.of(clue), (transaction, then) -> {
            if (!chosen.containsKey(transaction.before())
                    && (obstacle.column() == null || transaction.rows(parser).stream().anyMatch(row -> touches(row, obstacle)))) {
                found.add(ReportText.heading(transaction.id(), transaction.provenance(), request.times()));
            }
            return found.size() < NAMED_TRANSACTIONS;
        });
        return found.isEmpty() ? List.of("by no transaction in this archive") : found.reversed();
    }

    private static boolean touches(RowDelta row, Obstacle obstacle) {
        return row.uuid().equals(obstacle.row())
                && (row.isInsert() || row.isDelete() || obstacle.column() != ColumnSchema.UUID && row.concerns(obstacle.column()));
    }
}
