package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The row changes of some hundred consecutive commits, indexed by the keys of their rows. Clients that resume look up their own clauses here, and do not read
 * every change. The first client builds a segment; it hangs on the commit before it, and is collected with that. Thread-safe.
 */
final class ChangeSegment {
    /** A filter with more extractors scans the changes. */
    private static final int EXTRACTORS_LIMIT = 16;

    private final Commit last;
    private final Map<TableSchema, Table> tables = new HashMap<>();

    /** @param table stands for the changes of one table in one segment, without keeping them in memory */
    record Name(Object table, KeyExtractor extractor) {}

    /** The changes of one table by the keys of one extractor. */
    static final class Index {
        private final Account account;
        /** For each key the places of its changes: first their count, then the places. */
        private Map<Datum, int[]> places;

        private Index(Account account) {
            this.account = account;
        }

        /** Null if there is no memory for it. */
        private synchronized Map<Datum, int[]> places(List<RowChange> changes, KeyExtractor extractor) {
            if (places == null) {
                long keys = changes.stream().mapToLong(change -> (long) extractor.keyCount(change.before()) + extractor.keyCount(change.after())).sum();
                if (!account.tryCache(keys * (RowIndex.KEY_BYTES + RowIndex.ROW_BYTES))) {
                    return null;
                }
                places = build(changes, extractor);
                account.add(Use.CACHES, places.keySet().stream().mapToLong(RowIndex::keyBytes).sum() - keys * RowIndex.KEY_BYTES);
            }
            return places;
        }

        private static Map<Datum, int[]> build(List<RowChange> changes, KeyExtractor extractor) {
            Map<Datum, int[]> index = new HashMap<>();
            for (int i = 0; i < changes.size(); i++) {
                int place = i;
                for (Row row : new Row[] {changes.get(i).before(), changes.get(i).after()}) {
                    if (row != null) {
                        extractor.forEachKey(row, key -> index.compute(key, (same, list) -> append(list, place)));
                    }
                }
            }
            return index;
        }

        private static int[] append(int[] list, int place) {
            if (list == null) {
                return new int[] {1, place};
            } else if (list[list[0]] == place) {
                return list;
            }
            int[] longer = list[0] + 1 < list.length ? list : Arrays.copyOf(list, 2 * list.length);
            longer[0]++;
            longer[longer[0]] = place;
            return longer;
        }
    }

    private static final class Table {
        private final Object identity = new Object();
        private final List<RowChange> changes = new ArrayList<>();

        void forEachSeen(RowFilter filter, IndexCache<Name, Index> cache, Consumer<RowChange> consumer) {
            BitSet seen = new BitSet(changes.size());
            for (RowFilter.Lookup lookup : filter.lookups()) {
                boolean scans = filter == RowFilter.ALL || filter.lookups().length > EXTRACTORS_LIMIT || lookup.extractor().isLarge();
                Index cached = scans ? null : cache.get(new Name(identity, lookup.extractor()), Index::new);
                Map<Datum, int[]> index = cached == null ? null : cached.places(changes, lookup.extractor());
                if (index == null) {
                    changes.stream().filter(change -> filter.sees(change.before()) || filter.sees(change.after())).forEach(consumer);
                    return;
                }
                for (Datum key : lookup.keys().size() <= index.size() ? lookup.keys() : index.keySet()) {
                    int[] list = index.get(key);
                    for (int i = 1; list != null && i <= list[0] && lookup.keys().contains(key); i++) {
                        seen.set(list[i]);
                    }
                }
            }
            for (int i = seen.nextSetBit(0); i >= 0; i = seen.nextSetBit(i + 1)) {
                consumer.accept(changes.get(i));
            }
        }
    }

    ChangeSegment(Commit before, int transactions) {
        Commit commit = before;
        for (int i = 0; i < transactions; i++) {
            commit = commit.next();
            for (Commit.Touched touched : commit.touched()) {
                tables.computeIfAbsent(touched.changes().table(), any -> new Table()).changes.addAll(touched.changes().rows());
            }
        }
        last = commit;
    }

    /** As {@link MergedChanges#addSeen}, through segments where the range covers them. Not for I/O loops. */
    static void addSeen(MergedChanges merged, SharedView view, Commit from, Commit to, Monitors monitors) {
        int transactions = monitors.limits().segmentTransactions();
        Commit start = from;
        while (start != to && start.sequence() % transactions != 0) {
            start = start.next();
        }
        merged.addSeen(view, from, start);
        while (to.sequence() - start.sequence() >= transactions) {
            ChangeSegment segment = start.segment(transactions);
            segment.tables.forEach((schema, table) -> {
                int position = view.spec().position(schema);
                if (position >= 0) {
                    table.forEachSeen(view.filter(position), monitors.segmentIndexes(), merged.table(position)::add);
                }
            });
            start = segment.last;
        }
        merged.addSeen(view, start, to);
    }
}
