package dev.understudy.data.monitor;

import dev.understudy.data.engine.Condition;
import dev.understudy.data.engine.Condition.Clause;
import dev.understudy.data.engine.Condition.Comparison;
import dev.understudy.data.engine.Row;
import dev.understudy.data.value.Datum;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The rows of a table that a monitor sees: those for which any of its clauses holds. Immutable; equal when it has the same clauses. */
final class RowFilter {
    /** Sees every row. */
    static final RowFilter ALL = new RowFilter(Map.of(KeyExtractor.Test.EVERY_ROW, Set.of(KeyExtractor.HOLDS)));
    static final RowFilter NONE = new RowFilter(Map.of());

    private final Lookup[] lookups;
    private final int hash;

    /** The clauses that have one extractor. */
    record Lookup(KeyExtractor extractor, Set<Datum> keys) {
        boolean sees(Row row) {
            return extractor.hasAny(row, keys);
        }
    }

    private RowFilter(Map<KeyExtractor, Set<Datum>> keys) {
        lookups = keys.entrySet().stream().map(entry -> new Lookup(entry.getKey(), entry.getValue())).toArray(Lookup[]::new);
        hash = keys.hashCode();
    }

    /**
     * The filter that sees a row for which any clause of a condition holds, or every row when it has none.
     *
     * @param keySets the sets of keys in the same request so far. ovn-controller names the same datapaths for many tables, which then share one set
     */
    static RowFilter of(Condition condition, Map<Set<Datum>, Set<Datum>> keySets) {
        if (condition.clauses().isEmpty() || condition.clauses().contains(new Condition.Constant(true))) {
            return ALL;
        }
        Map<KeyExtractor, Set<Datum>> keys = new LinkedHashMap<>();
        for (Clause clause : condition.clauses()) {
            if (clause instanceof Comparison) {
                KeyExtractor.split(clause, (extractor, key) -> keys.computeIfAbsent(extractor, any -> new HashSet<>()).add(key));
            }
        }
        keys.replaceAll((extractor, set) -> keySets.computeIfAbsent(set, Set::copyOf));
        return new RowFilter(keys);
    }

    /** Whether the monitor sees a row; null stands for no row. */
    boolean sees(Row row) {
        if (this == ALL || row == null) {
            return row != null;
        }
        for (Lookup lookup : lookups) {
            if (lookup.sees(row)) {
                return true;
            }
        }
        return false;
    }

    /** Must not be changed. */
    Lookup[] lookups() {
        return lookups;
    }

    /** The filter of the clauses that this has and another lacks. */
    RowFilter without(RowFilter other) {
        if (this == ALL || other.lookups.length == 0) {
            return this;
        }
        Map<KeyExtractor, Set<Datum>> rest = new LinkedHashMap<>();
        Map<KeyExtractor, Set<Datum>> others = other.keys();
        for (Lookup lookup : lookups) {
            Set<Datum> keys = new HashSet<>(lookup.keys());
            keys.removeAll(others.getOrDefault(lookup.extractor(), Set.of()));
            if (!keys.isEmpty()) {
                rest.put(lookup.extractor(), keys);
            }
        }
        return new RowFilter(rest);
    }

    private Map<KeyExtractor, Set<Datum>> keys() {
        return Arrays.stream(lookups).collect(Collectors.toMap(Lookup::extractor, Lookup::keys));
    }

    /** The columns that decide, as bits of {@link Commit#bit}. */
    long columnMask() {
        long mask = 0;
        for (Lookup lookup : lookups) {
            mask |= lookup.extractor().columnMask();
        }
        return mask;
    }

    /** Whether a column decides whose contents end with the server. */
    boolean hasEphemeral() {
        for (Lookup lookup : lookups) {
            if (lookup.extractor().column() != null && lookup.extractor().column().isEphemeral()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(Object object) {
        return object == this || object instanceof RowFilter other && other.hash == hash && other.keys().equals(keys());
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
