package dev.understudy.serve.timeline;

import dev.understudy.data.engine.Provenance;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.RowDelta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The answer to a command about the past, before it is formatted. */
public record Report(Request.Kind kind, String database, List<Item> items, Names names, TimeText times) {
    /** How many rows of a table are named in a summary. */
    private static final int EXAMPLES = 3;

    public sealed interface Item {}

    /** @param type a word for scripts */
    public record Notice(String type, String text) implements Item {}

    /** Consecutive transactions that change only bookkeeping. */
    public record Fold(int count, String firstId, String lastId) implements Item {
        public String text() {
            return count + (count == 1 ? " transaction" : " transactions") + " that changed only counters and status columns";
        }
    }

    /**
     * A transaction, or the net changes of several.
     *
     * @param id null for net changes; so is the provenance then
     * @param rows those that are shown with their values
     */
    public record Entry(String id, Provenance provenance, List<Count> counts, List<RowDelta> rows) implements Item {
        /** @param limit how many of the rows are shown with their values */
        static Entry of(ArchivedTransaction transaction, List<RowDelta> rows, int limit) {
            List<RowDelta> sorted = rows.stream().sorted(Comparator.comparing((RowDelta row) -> row.table().name()).thenComparing(RowDelta::action)).toList();
            List<Count> counts = new ArrayList<>();
            for (int from = 0, to = 1; from < sorted.size(); to++) {
                RowDelta first = sorted.get(from);
                if (to == sorted.size() || sorted.get(to).table() != first.table() || !sorted.get(to).action().equals(first.action())) {
                    counts.add(new Count(first.table().name(), first.action(), to - from, List.copyOf(sorted.subList(from, Math.min(to, from + EXAMPLES)))));
                    from = to;
                }
            }
            return new Entry(transaction == null ? null : transaction.id(), transaction == null ? null : transaction.provenance(), counts,
                    List.copyOf(sorted.subList(0, Math.min(limit, sorted.size()))));
        }

        int rowCount() {
            return counts.stream().mapToInt(Count::rows).sum();
        }
    }

    /** How many rows of a table were inserted, changed or deleted. */
    public record Count(String table, String action, int rows, List<RowDelta> examples) {}
}
