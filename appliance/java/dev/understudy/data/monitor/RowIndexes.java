package dev.understudy.data.monitor;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.monitor.RowFilter.Lookup;
import dev.understudy.data.monitor.RowIndex.Chunk;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Finds the rows that a filter sees, and builds the indexes for that on demand. Thread-safe; not for I/O loops, unless the table is small. */
final class RowIndexes {
    /** An index is released when no lookup has used it for this long. */
    private static final long IDLE_MS = 600_000;
    /** A filter with more extractors scans its table once, instead of building an index for each. */
    private static final int EXTRACTORS_LIMIT = 12;

    private final int scannedRows;
    private final IndexCache<Name, RowIndex> indexes;
    private final PinnedSnapshots snapshots;

    private record Name(TableSchema table, KeyExtractor extractor) {}

    /** Names a page of a table or a chunk of an index, whatever rows it holds at the moment. */
    record Place(KeyExtractor extractor, Datum key, int number) {}

    /**
     * Some rows of a table.
     *
     * @param rows may hold nulls; the same array as long as no row in it changes
     * @param isWanted which of them count; null for all
     */
    record Part(Place place, Row[] rows, Predicate<Row> isWanted) {
        boolean wants(Row row) {
            return row != null && (isWanted == null || isWanted.test(row));
        }

        /** This part without the rows that a filter sees. */
        Part without(RowFilter filter) {
            return filter.lookups().length == 0 ? this : new Part(place, rows, and(isWanted, row -> !filter.sees(row)));
        }
    }

    private record Found(Lookup lookup, Map<Datum, Chunk[]> chunks, int rowCount) {}

    /** @param scannedRows tables with no more rows get no index */
    RowIndexes(int scannedRows, MemoryBudget budget, PinnedSnapshots snapshots) {
        this.indexes = new IndexCache<>(budget, IDLE_MS);
        this.snapshots = snapshots;
        this.scannedRows = scannedRows;
    }

    /** Each row that the filter sees is wanted in exactly one of the parts. */
    List<Part> select(TableSnapshot table, RowFilter filter) {
        if (filter == RowFilter.ALL || table.rowCount() <= scannedRows || filter.lookups().length > EXTRACTORS_LIMIT) {
            return pages(table, filter);
        }
        List<Found> all = new ArrayList<>();
        for (Lookup lookup : filter.lookups()) {
            RowIndex index = index(new Name(table.schema(), lookup.extractor()));
            Map<Datum, Chunk[]> chunks = index == null ? null : index.find(table, lookup.keys());
            if (chunks == null) {
                return pages(table, filter);
            } else if (!chunks.isEmpty()) {
                all.add(new Found(lookup, chunks, chunks.values().stream().flatMap(Arrays::stream).mapToInt(chunk -> chunk.rows().length).sum()));
            }
        }
        // The rows of the first lookup need no test for duplicates.
        all.sort(Comparator.comparingInt(Found::rowCount).reversed());
        List<Part> parts = new ArrayList<>();
        Predicate<Row> isNew = null;
        for (Found found : all) {
            addParts(found, isNew, parts);
            isNew = and(isNew, row -> !found.lookup().sees(row));
        }
        return parts;
    }

    private RowIndex index(Name name) {
        return name.extractor().isLarge() ? null : indexes.get(name, account -> new RowIndex(name.extractor(), account, snapshots));
    }

    private static void addParts(Found found, Predicate<Row> isNew, List<Part> parts) {
        KeyExtractor extractor = found.lookup().extractor();
        found.chunks().forEach((key, chunks) -> {
            Predicate<Row> isWanted = extractor instanceof KeyExtractor.Element element
                    ? and(isNew, row -> key.equals(element.first(row, found.chunks().keySet()))) : isNew;
            for (int i = 0; i < chunks.length; i++) {
                parts.add(new Part(new Place(extractor, key, i), chunks[i].rows(), isWanted));
            }
        });
    }

    private static Predicate<Row> and(Predicate<Row> first, Predicate<Row> second) {
        return first == null ? second : first.and(second);
    }

    private static List<Part> pages(TableSnapshot table, RowFilter filter) {
        List<Part> parts = new ArrayList<>(table.pageCount());
        Predicate<Row> isWanted = filter == RowFilter.ALL ? null : filter::sees;
        for (int page = 0; page < table.pageCount(); page++) {
            parts.add(new Part(new Place(KeyExtractor.Test.EVERY_ROW, KeyExtractor.HOLDS, page), table.page(page), isWanted));
        }
        return parts;
    }

    IndexCache<?, ?> cache() {
        return indexes;
    }
}
