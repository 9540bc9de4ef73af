package dev.understudy.data.monitor;

import dev.understudy.data.engine.Condition;
import dev.understudy.data.engine.Condition.Clause;
import dev.understudy.data.engine.Condition.Comparison;
import dev.understudy.data.engine.ConditionFunction;
import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import java.util.Iterator;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The part of a row that a kind of clause tests. A clause is an extractor and a key, and holds for the rows that have that key. So clauses that differ only
 * in their argument share one index, of rows or of clients.
 */
sealed interface KeyExtractor {
    /** The key of the clauses that have no argument to look up. */
    Datum HOLDS = BooleanAtom.TRUE;

    /** Calls the consumer with each key of a row. */
    void forEachKey(Row row, Consumer<? super Datum> consumer);

    /** At most how many keys a row has; 0 for null. */
    default int keyCount(Row row) {
        return row == null ? 0 : this instanceof Element ? row.get(column()).size() : 1;
    }

    /** Whether a row has one of the keys. */
    boolean hasAny(Row row, Set<Datum> keys);

    /** The columns that it reads, as bits of {@link Commit#bit}. */
    default long columnMask() {
        return column() == null || column() == ColumnSchema.UUID ? 0 : Commit.bit(column().index());
    }

    /** The size of the values that it holds. */
    default long argumentBytes() {
        return this instanceof MapValue value ? value.mapKey().footprintBytes()
                : this instanceof Test(Comparison comparison) ? comparison.argument().footprintBytes() : 0;
    }

    /** Whether it is too large to name an entry of a cache. */
    default boolean isLarge() {
        return argumentBytes() > IndexCache.ENTRY_BYTES;
    }

    /** Null if it reads no column. */
    ColumnSchema column();

    /** Passes the extractor and the key of a clause to the consumer. */
    static void split(Clause clause, BiConsumer<KeyExtractor, Datum> consumer) {
        if (clause instanceof Comparison(ColumnSchema column, ConditionFunction function, Datum argument)) {
            boolean includesOne = function == ConditionFunction.INCLUDES && argument.size() == 1;
            if (includesOne && argument instanceof AtomMap pair) {
                consumer.accept(new MapValue(column, pair.key(0)), pair.value(0));
                return;
            } else if (function == ConditionFunction.EQUAL || includesOne) {
                consumer.accept(includesOne && column.type().isComposite() ? new Element(column) : new Value(column), argument);
                return;
            }
        }
        consumer.accept(new Test(clause), HOLDS);
    }

    /** For {@code ==}. */
    record Value(ColumnSchema column) implements KeyExtractor {
        @Override
        public void forEachKey(Row row, Consumer<? super Datum> consumer) {
            consumer.accept(row.get(column));
        }

        @Override
        public boolean hasAny(Row row, Set<Datum> keys) {
            return keys.contains(row.get(column));
        }
    }

    /** For {@code includes} with one element of a set. This is the only extractor that gives a row several keys. */
    record Element(ColumnSchema column) implements KeyExtractor {
        @Override
        public void forEachKey(Row row, Consumer<? super Datum> consumer) {
            row.get(column).forEachAtom(consumer);
        }

        @Override
        public boolean hasAny(Row row, Set<Datum> keys) {
            return first(row, keys) != null;
        }

        /** One of the keys that a row has, always the same for these arguments; null if it has none. Walks the smaller of the two sets. */
        Datum first(Row row, Set<Datum> keys) {
            Datum elements = row.get(column);
            boolean walksRow = elements.size() < keys.size();
            for (Iterator<? extends Datum> all = walksRow ? AtomSet.iterator(elements) : keys.iterator(); all.hasNext(); ) {
                Datum key = all.next();
                if (walksRow ? keys.contains(key) : AtomSet.contains(elements, (Atom) key)) {
                    return key;
                }
            }
            return null;
        }
    }

    /** For {@code includes} with one pair of a map. */
    record MapValue(ColumnSchema column, Atom mapKey) implements KeyExtractor {
        @Override
        public void forEachKey(Row row, Consumer<? super Datum> consumer) {
            Atom value = ((AtomMap) row.get(column)).get(mapKey);
            if (value != null) {
                consumer.accept(value);
            }
        }

        @Override
        public boolean hasAny(Row row, Set<Datum> keys) {
            Atom value = ((AtomMap) row.get(column)).get(mapKey);
            return value != null && keys.contains(value);
        }
    }

    /** For any other clause. */
    record Test(Clause clause) implements KeyExtractor {
        /** Gives every row the key {@link #HOLDS}. */
        static final KeyExtractor EVERY_ROW = new Test(new Condition.Constant(true));

        @Override
        public void forEachKey(Row row, Consumer<? super Datum> consumer) {
            if (clause.holds(row)) {
                consumer.accept(HOLDS);
            }
        }

        @Override
        public boolean hasAny(Row row, Set<Datum> keys) {
            return clause.holds(row);
        }

        @Override
        public ColumnSchema column() {
            return clause instanceof Comparison comparison ? comparison.column() : null;
        }
    }
}
