package dev.understudy.data.engine;

import dev.understudy.data.engine.Table.ReferenceColumn;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The part of a {@link Conversion} for one table of the new schema. Rows are addressed by their slots in the old table, and converted on every access. */
final class TableConversion {
    /** As an argument of {@link #columns(int, int)}: after the last round. */
    static final int ALL_ROUNDS = Integer.MAX_VALUE;

    /** The bits of a version that state its kind, and stay as they are. */
    private static final long KIND_BITS = 3L << 62;

    private final List<TableConversion> all;
    private final Database target;
    private final Table table;
    /** Null if the table is new. */
    private final TableSchema from;
    private final Row[][] pages;
    private final int sourceRowCount;
    private final FormerPage.Mapping mapping;
    /** By old column index: the type to read a value under, or null if the type is the same or the column is dropped. */
    private final ColumnType[] newTypes;
    /** By new column index: the old one, if there is one. */
    private final int[] oldIndexes;
    /** By new column index: the default of a new column, else null. */
    private final Datum[] defaults;
    private final BitSet collected = new BitSet();
    /** The rows that weak references name but the result lacks, with the round of {@link ConversionCheck} that found each. */
    private final Map<UuidAtom, Integer> missing = new HashMap<>();

    private TableConversion(List<TableConversion> all, TableSnapshot rows, Database target, TableSchema to) {
        this.all = all;
        this.target = target;
        this.table = target.table(to);
        this.from = rows == null ? null : rows.schema();
        this.pages = rows == null ? new Row[0][] : IntStream.range(0, rows.pageCount()).mapToObj(rows::page).toArray(Row[][]::new);
        this.sourceRowCount = rows == null ? 0 : rows.rowCount();
        List<ColumnSchema> columns = rows == null ? List.of() : from.columns();
        int[] newIndexes = new int[columns.size()];
        this.newTypes = new ColumnType[columns.size()];
        this.oldIndexes = new int[to.columns().size()];
        this.defaults = table.defaults();
        for (ColumnSchema column : columns) {
            ColumnSchema next = to.column(column.name());
            newIndexes[column.index()] = next == null ? FormerPage.DROPPED : next.index();
            newTypes[column.index()] = next == null || next.type().equals(column.type()) ? null : next.type();
            if (next != null) {
                oldIndexes[next.index()] = column.index();
                defaults[next.index()] = null;
            }
        }
        this.mapping = new FormerPage.Mapping(newIndexes, target.uuids().nextLong() & ~KIND_BITS | 1);
    }

    /** One for each table of the empty database {@code target}, by index. */
    static List<TableConversion> of(DatabaseSnapshot source, Database target) {
        List<TableConversion> all = new ArrayList<>();
        for (TableSchema to : target.tableSchemas()) {
            TableSchema from = source.schema().table(to.name());
            all.add(new TableConversion(all, from == null ? null : source.tables().get(from.index()), target, to));
        }
        return all;
    }

    /** The table in the old schema, or null. */
    TableSchema from() {
        return from;
    }

    /** The new table, which is empty until {@link #move}. */
    Table table() {
        return table;
    }

    int slotLimit() {
        return pages.length << Table.PAGE_BITS;
    }

    /** The old row in a slot; null if there is none, or it is collected. */
    Row row(int slot) {
        return collected.get(slot) ? null : pages[slot >>> Table.PAGE_BITS][slot % Table.PAGE_SIZE_ROWS];
    }

    int rowCount() {
        return sourceRowCount - collected.cardinality();
    }

    void collect(int slot) {
        collected.set(slot);
    }

    /** Drops the weak references to a row of this table, from the end of a round on. Returns false if that was decided before. */
    boolean setMissing(UuidAtom uuid, int round) {
        return missing.putIfAbsent(uuid, round) == null;
    }

    /** Whether the old table had this index, on values that do not change. */
    boolean keepsIndex(List<ColumnSchema> index) {
        List<ColumnSchema> old = index.stream().map(column -> from == null ? null : from.column(column.name())).toList();
        return !old.contains(null) && from.indexes().contains(old)
                && old.stream().allMatch(column -> newTypes[column.index()] == null && !column.type().hasWeakReferences());
    }

    /**
     * The new contents of a row, without the weak references that the rounds up to this one have dropped. Null for a column that has no references, and
     * keeps its type.
     *
     * @throws OvsdbException when a value does not fit its new type
     */
    Datum[] columns(int slot, int round) {
        Row row = row(slot);
        Datum[] columns = defaults.clone();
        for (int i = 0; i < newTypes.length; i++) {
            ColumnType type = from.columns().get(i).type();
            if (newTypes[i] != null || mapping.newIndexes()[i] != FormerPage.DROPPED && type.hasReferences()) {
                columns[mapping.newIndexes()[i]] = newTypes[i] == null ? row.get(i) : retyped(row.get(i), type, newTypes[i]);
            }
        }
        for (ReferenceColumn weak : table.weakColumns()) {
            if (hasMissing(weak.keyTable()) || hasMissing(weak.valueTable())) {
                columns[weak.column().index()] = withoutMissing(columns[weak.column().index()], weak, round);
            }
        }
        return columns;
    }

    /** Shares as much with the old value as the new type allows. */
    private Datum retyped(Datum value, ColumnType old, ColumnType type) {
        if (isSameAtomType(old.key(), type.key()) && isSameAtomType(old.value(), type.value()) && !type.isConstrained()
                && value.size() >= type.min() && value.size() <= type.max()) {
            return value;
        }
        JsonWriter text = new JsonWriter();
        DatumWriter.write(text, value);
        Datum read = new DatumReader(new JsonReader(text.array(), 0, text.length()), null, target.interner()).read(type);
        if (read.equals(value)) {
            return value;
        } else if (read instanceof AtomMap map && value instanceof AtomMap before) {
            Atom[] pairs = new Atom[2 * map.size()];
            for (int i = 0; i < map.size(); i++) {
                pairs[2 * i] = map.key(i).equals(before.key(i)) ? before.key(i) : map.key(i);
                pairs[2 * i + 1] = map.value(i).equals(before.value(i)) ? before.value(i) : map.value(i);
            }
            return target.interner().intern(AtomMap.ofSortedPairs(pairs));
        }
        return read;
    }

    private static boolean isSameAtomType(BaseType one, BaseType other) {
        return one == null || other == null ? one == other : one.type() == other.type();
    }

    private boolean hasMissing(int tableIndex) {
        return tableIndex >= 0 && !all.get(tableIndex).missing.isEmpty();
    }

    private boolean isMissing(int tableIndex, Atom uuid, int round) {
        Integer found = tableIndex < 0 ? null : all.get(tableIndex).missing.get((UuidAtom) uuid);
        return found != null && found <= round;
    }

    private Datum withoutMissing(Datum value, ReferenceColumn column, int round) {
        List<Atom> kept = new ArrayList<>();
        if (value instanceof AtomMap map) {
            for (int i = 0; i < map.size(); i++) {
                if (!isMissing(column.keyTable(), map.key(i), round) && !isMissing(column.valueTable(), map.value(i), round)) {
                    kept.add(map.key(i));
                    kept.add(map.value(i));
                }
            }
            return kept.size() == 2 * map.size() ? value : AtomMap.ofSortedPairs(kept.toArray(Atom[]::new));
        }
        value.forEachAtom(kept::add);
        kept.removeIf(atom -> isMissing(column.keyTable(), atom, round));
        return kept.size() == value.size() ? value : AtomSet.ofSorted(kept.toArray(Atom[]::new), kept.size());
    }

    /**
     * How much more memory the converted rows take while their {@link FormerPage}s last. An upper bound.
     *
     * @throws OvsdbException when a value does not fit its new type
     */
    long growthBytes() {
        long bytes = 0;
        for (int page = 0; page < pages.length; page++) {
            Row[] rows = convertedPage(page);
            bytes += new FormerPage(mapping, pages[page], rows).footprintBytes();
            for (int i = 0; i < rows.length; i++) {
                bytes -= rows[i] == null ? Integer.BYTES : pages[page][i].footprintBytes();
            }
        }
        return Math.max(0, bytes);
    }

    /** The new version of the row in a slot, or null. */
    Row converted(int slot) {
        Row row = row(slot);
        if (row == null) {
            return null;
        }
        Datum[] columns = columns(slot, ALL_ROUNDS);
        boolean isSame = columns.length == newTypes.length;
        for (int i = 0; i < columns.length; i++) {
            columns[i] = defaults[i] == null && columns[i] != null && row.holds(oldIndexes[i], columns[i]) ? null : columns[i];
            isSame &= columns[i] == null && oldIndexes[i] == i;
        }
        long version = row.versionLow() ^ mapping.versionMask();
        return isSame ? row.withVersion(version) : row.rearranged(version, columns, oldIndexes);
    }

    private Row[] convertedPage(int page) {
        Row[] rows = new Row[Table.PAGE_SIZE_ROWS];
        Arrays.setAll(rows, i -> converted((page << Table.PAGE_BITS) + i));
        return rows;
    }

    TableSnapshot contents() {
        return TableSnapshot.computed(table.schema(), pages.length, this::convertedPage, rowCount());
    }

    /** Loads the new table, and releases each old page at once. Returns the old table, rebuilt from the new rows whenever it is read. */
    TableSnapshot move() {
        FormerPage[] former = new FormerPage[pages.length];
        for (int page = 0; page < pages.length; page++) {
            Row[] rows = convertedPage(page);
            for (Row row : rows) {
                if (row != null) {
                    table.load(row);
                    target.addAtoms(row.atomCount());
                }
            }
            former[page] = new FormerPage(mapping, pages[page], rows);
            for (int i = 0; i < rows.length; i++) {
                if (rows[i] != null) {
                    pages[page][i].moveTo(former[page], rows[i]);
                }
            }
            pages[page] = null;
        }
        return TableSnapshot.computed(from, former.length, page -> former[page].rows(), sourceRowCount);
    }
}
