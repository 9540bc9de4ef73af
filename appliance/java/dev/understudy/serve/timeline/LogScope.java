package dev.understudy.serve.timeline;

import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowKey;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** The part of an archive that the arguments of the command log select: a range, and the rows within it. */
final class LogScope {
    /** Each clue is one search through a segment, and this many pass most segments' filters. Beyond it, reading every transaction is faster. */
    private static final int CLUES_LIMIT_ROWS = 200;

    private final Archive archive;
    private final Request request;
    private final Point from;
    private final Point to;
    /** Null unless rows were asked for. */
    private final RowPattern pattern;
    private final Set<UuidAtom> rows = new HashSet<>();

    LogScope(Moments moments, Request request, Supplier<Contents> present) {
        this.archive = moments.archive();
        this.request = request;
        from = request.option("since") == null ? archive.start() : moments.since(request.option("since"));
        to = request.option("until") == null ? archive.end() : moments.until(request.option("until"));
        if (from.compareTo(to) > 0) {
            throw new ArchiveException("--since is later than --until");
        }
        pattern = request.operands().isEmpty() ? null : RowPattern.parse(request.operands().getFirst());
        if (pattern != null) {
            findRows(present.get());
        }
    }

    /** A name may have belonged to several rows, one after the other. */
    private void findRows(Contents present) {
        BiPredicate<RowKey, Datum[]> matcher = pattern.matcher();
        Optional.ofNullable(pattern.uuid()).ifPresent(rows::add);
        pattern.find(present, archive.memory()).forEach(row -> rows.add(row.uuid()));
        archive.scan(from, archive.end(), true, List.of(Archive.Clue.ofLabel(pattern.label())), Archive.tolerating(_ -> { }, (transaction, parser) -> {
            transaction.rows(parser, row -> pattern.covers(row.table()))
                    .filter(row -> matcher.test(row.key(), row.removed()) || matcher.test(row.key(), row.added()))
                    .forEach(row -> archive.memory().grow(rows.add(row.uuid()) ? RowPattern.MATCH_BYTES : 0));
            return true;
        }));
        if (rows.isEmpty()) {
            throw new ArchiveException("no row" + (pattern.isOfAnyTable() ? "" : " of " + pattern.table()) + " has the name or index value '" + pattern.label()
                    + "', and none in the archive had it" + (request.option("since") == null ? "" : " after the --since time")
                    + "; check the spelling, or give the UUID");
        }
    }

    /** Visits the transactions that may have changed the rows, newest first. */
    void scan(Archive.Visitor visitor) {
        archive.scan(from, to, true, pattern == null || rows.size() > CLUES_LIMIT_ROWS ? null : rows.stream().map(Archive.Clue::ofRow).toList(), visitor);
    }

    boolean includes(RowKey row) {
        return request.isOfTable(row) && (pattern == null || rows.contains(row.uuid()) && pattern.covers(row.table()));
    }

    boolean namesRows() {
        return pattern != null;
    }

    boolean reachesStart() {
        return from.equals(archive.start());
    }
}
