package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Provenance;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.RowDelta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The answer to a command about the past, before it is formatted. */
public record Report(Request.Kind kind, String database, List<Item> items, Names names, TimeText times) {
    /** How many rows of each transaction a page lists with their values. */
    public static final int PAGE_ROWS = 4;
    /** How many rows of a table are named in a summary. */
    private static final int EXAMPLES = 3;
    /** What an entry takes without its rows and its comment. */
    private static final int ENTRY_BYTES = 600;

    /** Who reads a log. A page gets more about each transaction, and may get the bookkeeping as {@link Fold}s. */
    public enum Style { COMMAND, PAGE, FOLDED_PAGE }

    public sealed interface Item permits Notice, Fold, Entry, Summary {}

    /** @param type a word for scripts */
    public record Notice(String type, String text) implements Item {}

    /** Consecutive transactions that change only bookkeeping. */
    public record Fold(int count, String firstId, String lastId) implements Item {
        public String text() {
            return count + (count == 1 ? " transaction" : " transactions") + " that changed only counters and other bookkeeping";
        }
    }

    /**
     * A transaction, or the net changes of several.
     *
     * @param id null for net changes; so is the provenance then
     * @param rows those that are shown with their values
     * @param others on the page of a row's life, what the transaction did to other rows
     */
    public record Entry(String id, Provenance provenance, List<Count> counts, List<RowDelta> rows, List<Count> others) implements Item {
        /**
         * Keeps only the rows that are shown.
         *
         * @param limit how many of the rows are shown with their values
         * @param memory is charged for the entry
         */
        static Entry of(ArchivedTransaction transaction, Stream<RowDelta> rows, int limit, Reservation memory) {
            Map<RowDelta, Group> groups = new TreeMap<>(Comparator.comparing((RowDelta row) -> row.table().name()).thenComparing(RowDelta::action));
            try (Reservation candidates = memory.part()) {
                rows.forEach(row -> {
                    Group group = groups.computeIfAbsent(row, _ -> new Group());
                    if (++group.count <= Math.max(limit, EXAMPLES)) {
                        candidates.grow(row.footprintBytes());
                        group.first.add(row);
                    }
                });
            }
            List<Count> counts = groups.entrySet().stream().map(group -> new Count(group.getKey().table().name(), group.getKey().action(),
                    group.getValue().count, group.getValue().first.stream().limit(EXAMPLES).toList())).toList();
            Entry entry = new Entry(transaction == null ? null : transaction.id(), transaction == null ? null : transaction.provenance(), counts,
                    groups.values().stream().flatMap(group -> group.first.stream()).limit(limit).toList(), List.of());
            memory.grow(counts.isEmpty() ? 0 : entry.footprintBytes());
            return entry;
        }

        private long footprintBytes() {
            return ENTRY_BYTES + (provenance == null ? 0 : 2L * provenance.comment().length())
                    + Stream.concat(rows.stream(), counts.stream().flatMap(count -> count.examples().stream())).mapToLong(RowDelta::footprintBytes).sum();
        }

        Entry withOthers(List<Count> otherCounts) {
            return new Entry(id, provenance, counts, rows, otherCounts);
        }

        public int rowCount() {
            return counts.stream().mapToInt(Count::rows).sum();
        }
    }

    /** The rows of one table and action, while an entry is built. */
    private static final class Group {
        private final List<RowDelta> first = new ArrayList<>();
        private int count;
    }

    /** How many rows of a table were inserted, changed or deleted. */
    public record Count(String table, String action, int rows, List<RowDelta> examples) {}
}
