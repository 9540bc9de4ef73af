package dev.understudy.serve.timeline;

import dev.understudy.data.value.Datum;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The changed rows that a {@link Selection} can need, for a restore whose other changes do not fit into the memory. It errs towards more rows. It reads the
 * transactions once for each level of references.
 */
final class RelatedRows {
    private final Archive archive;
    private final RowParser parser;
    /** Those that may be selected. */
    private final Set<RowKey> core = new HashSet<>();
    /** Those, and the rows that gained or lost a reference from or to one. */
    private final Set<RowKey> all = new HashSet<>();

    /** @param since the point to restore. Only intact transactions of the present schema may follow it */
    RelatedRows(Archive archive, Point since, Request request, Contents present) {
        this.archive = archive;
        this.parser = new RowParser(present.schema());
        List<RowPattern> patterns = Stream.concat(request.selected().stream(), request.excluded().stream().filter(each -> each.label() != null)).toList();
        List<BiPredicate<RowKey, Datum[]>> matchers = patterns.stream().map(RowPattern::matcher).toList();
        patterns.stream().filter(pattern -> pattern.label() != null).forEach(pattern -> pattern.find(present, archive.memory()).forEach(this::addCore));
        forEachChange(since, row -> {
            if (matchers.stream().anyMatch(matcher -> matcher.test(row.key(), row.removed()) || matcher.test(row.key(), row.added()))) {
                addCore(row.key());
            }
        });
        Reference.withOwned(present, core, archive.memory()).forEach(this::addCore);
        for (int count = -1; count != core.size() + all.size(); ) {
            count = core.size() + all.size();
            forEachChange(since, this::follow);
        }
    }

    private void forEachChange(Point since, Consumer<RowDelta> consumer) {
        archive.scan(since, archive.end(), true, null, (transaction, _) -> {
            transaction.rows(parser).forEach(consumer);
            return true;
        });
    }

    private void follow(RowDelta row) {
        List<Reference> references = Stream.of(row.removed(), row.added())
                .flatMap(values -> Reference.all(parser.schema(), row.table(), values).stream()).toList();
        if (references.stream().map(Reference::target).anyMatch(core::contains)) {
            add(row.key());
        }
        // A deleted row may have to come back as an owner.
        if (row.isDelete() && all.contains(row.key())) {
            addCore(row.key());
        }
        for (Reference reference : core.contains(row.key()) ? references : List.<Reference>of()) {
            if (reference.isStrong()) {
                addCore(reference.target());
            } else {
                add(reference.target());
            }
        }
    }

    private void addCore(RowKey row) {
        add(row);
        core.add(row);
    }

    private void add(RowKey row) {
        if (all.add(row)) {
            archive.memory().grow(Reference.KEY_BYTES);
        }
    }

    boolean contains(RowKey row) {
        return all.contains(row);
    }
}
