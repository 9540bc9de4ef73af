package dev.understudy.store.archive;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.List;

/**
 * What happened to the persistent columns of one row, in a form that can be applied in both directions. Every value counts as a set of elements: a scalar has
 * one, and a map has its pairs.
 *
 * @param removed by column index, the elements that went, or null for a column that did not change; the whole row if it was deleted; null if it was inserted
 * @param added the same for the elements that came; the whole row if it was inserted; null if it was deleted
 */
public record RowDelta(TableSchema table, UuidAtom uuid, Datum[] removed, Datum[] added) {
    /** The record, its UUID and the headers of its arrays. */
    private static final int OWN_BYTES = 96;

    /** The rows whose persistent columns a transaction changed, table by table. A long list unpacks a row on each access, so it takes little memory. */
    public static List<RowDelta> of(Changes changes) {
        return new UnpackingDeltas(changes);
    }

    /** Null if no persistent column differs. */
    static RowDelta of(TableSchema table, RowChange row) {
        return between(table, row.uuid(), columns(row.before(), row), columns(row.after(), row));
    }

    /** The columns of one of the versions of a row. Those that a modification keeps are not unpacked. */
    private static Datum[] columns(Row row, RowChange change) {
        if (row == null) {
            return null;
        }
        Datum[] columns = new Datum[row.columnCount()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = !change.isModify() || change.changes(i) ? row.get(i) : null;
        }
        return columns;
    }

    /** Either version may be null, for a row that is not there. Returns null if they do not differ. */
    public static RowDelta between(TableSchema table, UuidAtom uuid, Datum[] before, Datum[] after) {
        if (before == null || after == null) {
            return before == null && after == null ? null : new RowDelta(table, uuid, before, after);
        }
        RowDelta delta = new RowDelta(table, uuid, new Datum[before.length], new Datum[before.length]);
        boolean differs = false;
        for (ColumnSchema column : table.columns()) {
            int i = column.index();
            if (before[i] != after[i] && !column.isEphemeral() && before[i] != null) {
                differs |= before[i] instanceof AtomMap map ? delta.compareMaps(i, map, (AtomMap) after[i]) : delta.compareSets(i, before[i], after[i]);
            }
        }
        return differs ? delta : null;
    }

    private boolean compareSets(int column, Datum before, Datum after) {
        if (before instanceof Atom && after instanceof Atom) {
            return !before.equals(after) && set(column, before, after);
        }
        List<Atom> went = new ArrayList<>();
        List<Atom> came = new ArrayList<>();
        AtomSet.forEachDifference(before, after, new AtomSet.DifferenceVisitor() {
            @Override
            public void onlyInFirst(Atom atom) {
                went.add(atom);
            }

            @Override
            public void onlyInSecond(Atom atom) {
                came.add(atom);
            }
        });
        return set(column, AtomSet.ofSorted(went.toArray(Atom[]::new), went.size()), AtomSet.ofSorted(came.toArray(Atom[]::new), came.size()));
    }

    private boolean compareMaps(int column, AtomMap before, AtomMap after) {
        AtomMap changed = before.differenceTo(after);
        return set(column, pairs(before, changed), pairs(after, changed));
    }

    /** The pairs of a map whose keys another one has. */
    private static AtomMap pairs(AtomMap map, AtomMap keys) {
        List<Atom> pairs = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Atom value = map.get(keys.key(i));
            if (value != null) {
                pairs.add(keys.key(i));
                pairs.add(value);
            }
        }
        return AtomMap.ofSortedPairs(pairs.toArray(Atom[]::new));
    }

    private boolean set(int column, Datum went, Datum came) {
        if (went.isEmpty() && came.isEmpty()) {
            return false;
        }
        removed[column] = went;
        added[column] = came;
        return true;
    }

    public RowKey key() {
        return new RowKey(table, uuid);
    }

    /** An estimate of the heap that this takes if it shares nothing. */
    public long footprintBytes() {
        return OWN_BYTES + footprintBytes(removed) + footprintBytes(added);
    }

    private static long footprintBytes(Datum[] values) {
        long bytes = 0;
        for (int i = 0; values != null && i < values.length; i++) {
            bytes += Integer.BYTES + (values[i] == null ? 0 : values[i].footprintBytes());
        }
        return bytes;
    }

    public boolean isInsert() {
        return removed == null;
    }

    public boolean isDelete() {
        return added == null;
    }

    /** "inserted", "deleted" or "changed". */
    public String action() {
        return isInsert() ? "inserted" : isDelete() ? "deleted" : "changed";
    }

    /** Whether a column is worth showing: it changed, or it has more than its default in a row that came or went. */
    public boolean concerns(ColumnSchema column) {
        Datum value = (isDelete() ? removed : added)[column.index()];
        return value != null && !column.isEphemeral() && !((isInsert() || isDelete()) && value.equals(column.defaultDatum()));
    }

    public RowDelta inverse() {
        return new RowDelta(table, uuid, added, removed);
    }

    /** The row after this, given the row before it; null for none. It must {@link #obstacle fit}. */
    public Datum[] apply(Datum[] before) {
        if (isInsert() || isDelete()) {
            return added;
        }
        Datum[] after = before.clone();
        for (int i = 0; i < after.length; i++) {
            after[i] = added[i] == null ? before[i] : plus(minus(before[i], removed[i]), added[i]);
        }
        return after;
    }

    /** The first column that is not as this expects it, or "_uuid" if the row should be there and is not, or the reverse. Null if this fits. */
    public ColumnSchema obstacle(Datum[] before) {
        if (isInsert() || before == null) {
            return isInsert() && before == null ? null : ColumnSchema.UUID;
        }
        return table.columns().stream().filter(column -> !column.isEphemeral() && !fits(column, before[column.index()])).findFirst().orElse(null);
    }

    private boolean fits(ColumnSchema column, Datum value) {
        Datum went = removed[column.index()];
        if (went == null || isDelete()) {
            return went == null || went.equals(value);
        }
        Datum came = added[column.index()];
        Datum rest = minus(value, went);
        int size = plus(rest, came).size();
        return rest.size() == value.size() - went.size() && size == rest.size() + came.size() && size >= column.type().min() && size <= column.type().max();
    }

    /** The sum of this and the change that follows it; null if they cancel out. */
    public RowDelta then(RowDelta next) {
        if (isInsert()) {
            return between(table, uuid, null, next.apply(added));
        } else if (isDelete() || next.isDelete()) {
            return between(table, uuid, inverse().apply(next.removed), next.added);
        }
        Datum[] went = removed.clone();
        Datum[] came = added.clone();
        for (int i = 0; i < went.length; i++) {
            if (next.added[i] != null) {
                went[i] = removed[i] == null ? next.removed[i] : plus(removed[i], minus(next.removed[i], added[i]));
                came[i] = added[i] == null ? next.added[i] : plus(minus(added[i], next.removed[i]), next.added[i]);
            }
        }
        return between(table, uuid, went, came);
    }

    public static Datum minus(Datum value, Datum elements) {
        return value instanceof AtomMap map ? map.minusPairs((AtomMap) elements) : AtomSet.minus(value, elements);
    }

    /** A map keeps the values of the keys that it has. */
    public static Datum plus(Datum value, Datum elements) {
        return value instanceof AtomMap map ? map.plusMissing((AtomMap) elements) : AtomSet.union(value, elements);
    }
}
