package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows that an undo or a restore changes, as they are now and as they will be. Null stands for a row that is not there. Used by one thread. */
final class Plan {
    /** What a row takes in the plan and in its checks, beside the values that change: in all, and for each column. */
    private static final int ROW_BYTES = 500;
    private static final int COLUMN_BYTES = 16;
    private static final int REMARK_BYTES = 250;

    private final Contents present;
    private final Reservation memory;
    private final Bookkeeping bookkeeping;
    private final Map<RowKey, Datum[]> now;
    private final Map<RowKey, Datum[]> then = new LinkedHashMap<>();
    /** The rows that get less than the full change. */
    private final Set<RowKey> reduced = new HashSet<>();
    /** Those among them that stay although they were to be deleted, and that keep the references to them. */
    private final Set<RowKey> spared = new HashSet<>();
    /** The rows that later transactions have taken from the owner from which this plan would take them. */
    private final Set<RowKey> moved = new HashSet<>();
    private final Set<Remark> remarks = new LinkedHashSet<>();

    /**
     * Something that the operator must know about a row.
     *
     * @param column null if it concerns the whole row
     * @param other the row whose name follows the text; or null
     */
    record Remark(Kind kind, RowKey row, ColumnSchema column, String text, RowKey other) {}

    /** In the order in which remarks are shown. */
    enum Kind {
        WARNING,
        /** A later transaction is in the way. The plan leaves that part out, which needs --keep-later. */
        CONFLICT,
        /** Left out because something else is. */
        CONSEQUENCE,
        UNSELECTED
    }

    /** Starts with no change. */
    Plan(Contents present, Bookkeeping bookkeeping, List<RowKey> rows, Reservation memory) {
        Set<RowKey> distinct = new HashSet<>(rows);
        memory.grow(distinct.stream().mapToLong(row -> ROW_BYTES + (long) COLUMN_BYTES * row.table().columns().size()).sum());
        this.memory = memory;
        this.present = present;
        this.bookkeeping = bookkeeping;
        this.now = present.find(distinct, memory::grow);
        rows.forEach(row -> then.put(row, now.get(row)));
    }

    Contents present() {
        return present;
    }

    /** For whatever lasts as long as the plan. */
    Reservation memory() {
        return memory;
    }

    Bookkeeping bookkeeping() {
        return bookkeeping;
    }

    Set<RowKey> rows() {
        return then.keySet();
    }

    Datum[] now(RowKey row) {
        return now.get(row);
    }

    Datum[] then(RowKey row) {
        return then.get(row);
    }

    /** Null if the row stays as it is. */
    RowDelta delta(RowKey row) {
        return RowDelta.between(row.table(), row.uuid(), now(row), then(row));
    }

    List<RowDelta> deltas() {
        return rows().stream().map(this::delta).filter(Objects::nonNull).toList();
    }

    boolean inserts(RowKey row) {
        return now(row) == null && then(row) != null;
    }

    boolean deletes(RowKey row) {
        return now(row) != null && then(row) == null;
    }

    boolean isReduced(RowKey row) {
        return reduced.contains(row);
    }

    boolean hasMoved(RowKey row) {
        return moved.contains(row);
    }

    boolean isSpared(RowKey row) {
        return spared.contains(row);
    }

    Set<Remark> remarks() {
        return remarks;
    }

    void remark(Kind kind, RowKey row, ColumnSchema column, String text, RowKey other) {
        if (remarks.add(new Remark(kind, row, column, text, other))) {
            memory.grow(REMARK_BYTES);
        }
    }

    /** Goes through some tables as they will be. */
    void forEachResult(Predicate<TableSchema> tables, BiConsumer<RowKey, Datum[]> consumer) {
        present.forEachRow(tables, (table, row) -> {
            RowKey key = new RowKey(table, row.uuid());
            if (!then.containsKey(key)) {
                consumer.accept(key, row.copyColumns());
            }
        });
        then.forEach((row, columns) -> {
            if (columns != null && tables.test(row.table())) {
                consumer.accept(row, columns);
            }
        });
    }

    void set(RowKey row, ColumnSchema column, Datum value) {
        Datum[] columns = then(row).clone();
        columns[column.index()] = value;
        then.put(row, columns);
    }

    /** Leaves a row as it is. Unlike {@link #leaveOut}, the references to it may still go. */
    void deselect(RowKey row) {
        reduced.add(row);
        then.put(row, now(row));
    }

    void leaveOut(RowKey row) {
        if (deletes(row)) {
            spared.add(row);
        }
        deselect(row);
    }

    /**
     * Adds a change, as far as later ones allow. A value that is already as the change wants it is no conflict.
     *
     * @param id of the transaction that it takes back
     */
    void apply(RowDelta change, String id) {
        RowKey row = change.key();
        Datum[] columns = then(row);
        if (columns == null && !change.isInsert()) {
            if (!change.isDelete() && bookkeeping.essence(change) != null) {
                remark(Kind.CONFLICT, row, ColumnSchema.UUID, "the row was deleted since " + id, null);
            }
        } else if (columns == null) {
            then.put(row, change.added());
        } else if (change.isInsert() || change.isDelete()) {
            RowDelta later = bookkeeping.essence(RowDelta.between(row.table(), row.uuid(), change.isInsert() ? change.added() : change.removed(), columns));
            then.put(row, change.isDelete() ? null : columns);
            if (later != null) {
                ColumnSchema column = row.table().columns().stream().filter(later::concerns).findFirst().orElseThrow();
                remark(Kind.CONFLICT, row, column, (change.isInsert() ? "the row exists again" : column.name() + " has changed") + " since " + id, null);
                leaveOut(row);
            }
        } else {
            row.table().columns().stream().filter(change::concerns).forEach(column -> apply(change, column, id));
        }
    }

    private void apply(RowDelta change, ColumnSchema column, String id) {
        Datum value = then(change.key())[column.index()];
        Datum went = change.removed()[column.index()];
        Datum came = change.added()[column.index()];
        Datum blocked = value instanceof AtomMap map ? blockedPairs(map, (AtomMap) went, (AtomMap) came) : blockedElements(column, value, went, came);
        Datum next = RowDelta.plus(RowDelta.minus(value, went), RowDelta.minus(came, blocked));
        if (column.type().max() == 1 ? value.equals(went) || value.equals(came)
                : fits(column, next) && (column.type().isMap() || blocked.isEmpty() || came.isEmpty())) {
            set(change.key(), column, next);
        } else {
            blocked = RowDelta.plus(went, came);
        }
        Datum conflict = bookkeeping.essence(change.table(), column, blocked);
        if (conflict == null ? !blocked.isEmpty() && !bookkeeping.isStatus(change.table(), column) : !conflict.isEmpty()) {
            remark(conflict == null ? Kind.CONSEQUENCE : Kind.CONFLICT, change.key(), column, column.name() + " has changed since " + id, null);
        }
    }

    /** The elements that are to go, but were replaced or moved meanwhile. A reference that went with its row does not count. */
    private Datum blockedElements(ColumnSchema column, Datum value, Datum went, Datum came) {
        List<Atom> blocked = new ArrayList<>();
        BaseType.Reference reference = column.type().key().reference();
        if (came.isEmpty() || !AtomSet.includes(value, came)) {
            AtomSet.minus(went, value).forEachAtom(atom -> {
                RowKey target = reference == null ? null : new RowKey(present.schema().table(reference.table()), (UuidAtom) atom);
                if (target == null || !then.containsKey(target) || now(target) != null) {
                    blocked.add(atom);
                    Optional.ofNullable(target).filter(_ -> reference.strong() && !target.table().isRoot()).ifPresent(moved::add);
                }
            });
        }
        return AtomSet.ofSorted(blocked.toArray(Atom[]::new), blocked.size());
    }

    /** The pairs of a change whose keys now have neither their old nor their new value. */
    private static AtomMap blockedPairs(AtomMap value, AtomMap went, AtomMap came) {
        AtomMap all = came.plusMissing(went);
        return AtomMap.ofSortedPairs(IntStream.range(0, all.size()).mapToObj(all::key)
                .filter(key -> !Objects.equals(value.get(key), went.get(key)) && !Objects.equals(value.get(key), came.get(key)))
                .flatMap(key -> Stream.of(key, all.get(key))).toArray(Atom[]::new));
    }

    static boolean fits(ColumnSchema column, Datum value) {
        return value.size() >= column.type().min() && value.size() <= column.type().max();
    }

    /** Leaves counters and states as they are. Returns the columns in which that matters. */
    SortedSet<String> keepStatus(Collection<RowDelta> changes) {
        SortedSet<String> kept = new TreeSet<>();
        for (RowDelta change : changes) {
            RowKey row = change.key();
            for (ColumnSchema column : now(row) == null || then(row) == null || change.isDelete() ? List.<ColumnSchema>of() : row.table().columns()) {
                Datum wanted = change.added()[column.index()];
                if (wanted != null) {
                    Datum value = now(row)[column.index()];
                    set(row, column, bookkeeping.withStatus(row.table(), column, then(row)[column.index()], value));
                    Datum granted = bookkeeping.withStatus(row.table(), column, wanted, value);
                    if (granted instanceof AtomMap map ? !map.includes((AtomMap) wanted) : !granted.equals(wanted)) {
                        kept.add(row.table().name() + "." + column.name());
                    }
                }
            }
        }
        return kept;
    }
}
