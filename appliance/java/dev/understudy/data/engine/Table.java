package dev.understudy.data.engine;

import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The rows of one table, each in a slot that it keeps while it lives, with indexes from UUIDs and unique columns to slots, and who refers to
 * each row. Slots lie in pages; a snapshot freezes the pages, and the writer copies a frozen page before it changes it. Used by the writer only.
 */
final class Table {
    static final int PAGE_BITS = 8;
    /** How many rows lie in one page. */
    static final int PAGE_SIZE_ROWS = 1 << PAGE_BITS;

    private static final int PAGE_MASK = PAGE_SIZE_ROWS - 1;

    private final TableSchema schema;
    private final SlotIndex byUuid = new SlotIndex();
    private final int[][] indexColumns;
    private final SlotIndex[] indexes;

    private Row[][] pages = new Row[0][];
    /** Whether a snapshot holds the page at the same place in {@link #pages}. */
    private boolean[] frozen = new boolean[0];
    private boolean directoryFrozen;
    private boolean hasIndexes = true;
    private int slotCount;
    private int[] freeSlots = new int[16];
    private int freeCount;
    private int rowCount;
    /** How many strong references from other rows each slot has. Grows on demand, because the largest tables have none. */
    private int[] strongReferences = new int[0];
    /** For each slot that the transaction has touched, the place of its edit among those of the table, from 1; else 0. */
    private int[] editNumbers = new int[0];
    /** The place of this table among those that the transaction has touched. Otherwise it is left over from an earlier one. */
    private int editsPlace;
    private final WeakReferrers weakReferrers = new WeakReferrers();
    private final Datum[] defaults;
    private final List<ColumnSchema> constrainedDefaults;
    private final ReferenceColumn[] strongColumns;
    private final ReferenceColumn[] weakColumns;

    /**
     * A column that holds references of one strength.
     *
     * @param keyTable the index of the table to which keys refer with this strength, or -1
     * @param valueTable the same for the values of a map
     */
    record ReferenceColumn(ColumnSchema column, int keyTable, int valueTable) {
        static ReferenceColumn[] of(TableSchema table, DatabaseSchema database, boolean strong) {
            return table.columns().stream()
                    .map(column -> new ReferenceColumn(column, target(column.type().key(), database, strong),
                            target(column.type().value(), database, strong)))
                    .filter(column -> column.keyTable >= 0 || column.valueTable >= 0)
                    .toArray(ReferenceColumn[]::new);
        }

        private static int target(BaseType type, DatabaseSchema database, boolean strong) {
            return type != null && type.reference() != null && type.reference().strong() == strong
                    ? database.table(type.reference().table()).index()
                    : -1;
        }
    }

    Table(TableSchema schema, DatabaseSchema database) {
        this.schema = schema;
        this.defaults = schema.columns().stream().map(ColumnSchema::defaultDatum).toArray(Datum[]::new);
        this.constrainedDefaults = schema.columns().stream()
                .filter(column -> column.defaultDatum().size() == 1 && column.type().isConstrained())
                .toList();
        this.strongColumns = ReferenceColumn.of(schema, database, true);
        this.weakColumns = ReferenceColumn.of(schema, database, false);
        List<List<ColumnSchema>> columns = schema.indexes();
        indexColumns = new int[columns.size()][];
        indexes = new SlotIndex[columns.size()];
        for (int i = 0; i < indexes.length; i++) {
            indexColumns[i] = columns.get(i).stream().mapToInt(ColumnSchema::index).toArray();
            indexes[i] = new SlotIndex();
        }
    }

    /** A table that can only be looked through, by any thread. */
    Table(TableSnapshot snapshot, Table origin) {
        schema = origin.schema;
        defaults = origin.defaults;
        constrainedDefaults = origin.constrainedDefaults;
        strongColumns = origin.strongColumns;
        weakColumns = origin.weakColumns;
        indexColumns = origin.indexColumns;
        indexes = new SlotIndex[0];
        pages = snapshot.pages();
        frozen = new boolean[pages.length];
        Arrays.fill(frozen, true);
        directoryFrozen = true;
        slotCount = pages.length << PAGE_BITS;
        rowCount = snapshot.rowCount();
        hasIndexes = false;
    }

    /** Whether rows can be found by UUID or index. */
    boolean hasIndexes() {
        return hasIndexes;
    }

    TableSchema schema() {
        return schema;
    }

    int index() {
        return schema.index();
    }

    int rowCount() {
        return rowCount;
    }

    /** The contents of a row to which nobody gave values; an array of the caller's own. */
    Datum[] defaults() {
        return defaults.clone();
    }

    /** The columns whose value, when nobody gives one, may break a constraint. */
    List<ColumnSchema> constrainedDefaults() {
        return constrainedDefaults;
    }

    /** The columns with strong references. */
    ReferenceColumn[] strongColumns() {
        return strongColumns;
    }

    /** The columns with weak references. */
    ReferenceColumn[] weakColumns() {
        return weakColumns;
    }

    WeakReferrers weakReferrers() {
        return weakReferrers;
    }

    Row row(int slot) {
        return pages[slot >>> PAGE_BITS][slot & PAGE_MASK];
    }

    /** The slot of the row with a UUID, or -1. */
    int slotOf(UuidAtom uuid) {
        int first = byUuid.first(uuid.hashCode());
        return first < 0 || row(first).hasUuid(uuid) ? first : byUuid.find(uuid.hashCode(), slot -> row(slot).hasUuid(uuid));
    }

    /** Reserves a slot for a row that {@link #put} will bring. */
    int allocate() {
        if (freeCount > 0) {
            return freeSlots[--freeCount];
        }
        int page = slotCount >>> PAGE_BITS;
        if (page == pages.length) {
            thawDirectory(page + 1);
            pages[page] = new Row[PAGE_SIZE_ROWS];
        }
        if (slotCount == editNumbers.length) {
            editNumbers = Arrays.copyOf(editNumbers, Math.max(64, slotCount + (slotCount >> 1)));
        }
        return slotCount++;
    }

    /** Gives back a slot that holds no row. */
    void release(int slot) {
        if (slot < strongReferences.length) {
            strongReferences[slot] = 0;
        }
        weakReferrers.clear(slot);
        if (freeCount == freeSlots.length) {
            freeSlots = Arrays.copyOf(freeSlots, freeCount * 2);
        }
        freeSlots[freeCount++] = slot;
    }

    /** Puts a row, another version of one, or no row (null) into a slot, and keeps the indexes. */
    void put(int slot, Row row) {
        Row[] page = writablePage(slot >>> PAGE_BITS);
        Row before = page[slot & PAGE_MASK];
        if (before == null) {
            if (row != null) {
                byUuid.add(row.uuidHash(), slot);
                rowCount++;
            }
        } else if (row == null) {
            byUuid.remove(before.uuidHash(), slot);
            rowCount--;
        }
        for (int i = 0; i < indexes.length; i++) {
            if (before == null || row == null || differ(indexColumns[i], before, row)) {
                if (before != null) {
                    indexes[i].remove(keyHash(i, before), slot);
                }
                if (row != null) {
                    indexes[i].add(keyHash(i, row), slot);
                }
            }
        }
        page[slot & PAGE_MASK] = row;
    }

    /** Adds a row to a table that is being loaded. Until {@link #indexKeys} it is found by its UUID only. */
    void load(Row row) {
        int slot = allocate();
        byUuid.add(row.uuidHash(), slot);
        pages[slot >>> PAGE_BITS][slot & PAGE_MASK] = row;
        rowCount++;
    }

    /** Ends a load. Returns false when two rows have the same values in the columns of an index. */
    boolean indexKeys() {
        for (int i = 0; i < indexes.length; i++) {
            int index = i;
            int[] hashes = new int[slotCount];
            Arrays.setAll(hashes, slot -> keyHash(index, row(slot)));
            if (!indexes[index].fill(hashes, (slot, other) -> sameKey(index, row(slot), row(other)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean differ(int[] columns, Row a, Row b) {
        for (int column : columns) {
            if (a.differsIn(column, b)) {
                return true;
            }
        }
        return false;
    }

    int indexCount() {
        return indexes.length;
    }

    int[] indexColumns(int index) {
        return indexColumns[index];
    }

    /** How many rows an index holds. */
    int indexSize(int index) {
        return indexes[index].size();
    }

    private int keyHash(int index, Row row) {
        int hash = 0;
        for (int column : indexColumns[index]) {
            hash = hash * 31 + row.hash(column);
        }
        return hash;
    }

    /** The slot of another row with the same values in the columns of an index, or -1. */
    int findDuplicate(int index, int slot) {
        Row row = row(slot);
        return indexes[index].find(keyHash(index, row), other -> other != slot && sameKey(index, row, row(other)));
    }

    private boolean sameKey(int index, Row a, Row b) {
        for (ColumnSchema column : schema.indexes().get(index)) {
            if (!a.isEqualIn(column, b)) {
                return false;
            }
        }
        return true;
    }

    /** Calls with the slot of each row whose hash of an index's columns is that of {@code key}; the caller compares. */
    void forEachCandidate(int index, Datum[] key, SlotConsumer consumer) {
        int hash = 0;
        for (Datum datum : key) {
            hash = hash * 31 + datum.hashCode();
        }
        indexes[index].find(hash, slot -> {
            consumer.accept(slot);
            return false;
        });
    }

    /** Takes a slot. */
    interface SlotConsumer {
        void accept(int slot);
    }

    /** One more than the highest slot in use. */
    int slotLimit() {
        return slotCount;
    }

    int strongReferences(int slot) {
        return slot < strongReferences.length ? strongReferences[slot] : 0;
    }

    void addStrongReferences(int slot, int delta) {
        if (slot >= strongReferences.length) {
            strongReferences = Arrays.copyOf(strongReferences, editNumbers.length);
        }
        strongReferences[slot] += delta;
    }

    int editsPlace() {
        return editsPlace;
    }

    void setEditsPlace(int place) {
        editsPlace = place;
    }

    int editNumber(int slot) {
        return editNumbers[slot];
    }

    void setEditNumber(int slot, int number) {
        editNumbers[slot] = number;
    }

    void forEach(Consumer<? super Row> consumer) {
        for (int slot = 0; slot < slotCount; slot++) {
            Row row = row(slot);
            if (row != null) {
                consumer.accept(row);
            }
        }
    }

    /** The rows as they are; costs nothing but the copies of the pages that the writer changes afterwards. */
    TableSnapshot snapshot() {
        Arrays.fill(frozen, true);
        directoryFrozen = true;
        return new TableSnapshot(schema, pages, rowCount);
    }

    /** The slots in which a snapshot of this table has a row that is not there any more. Reads only the pages that differ. */
    int[] slotsChangedSince(TableSnapshot snapshot) {
        IntStream.Builder slots = IntStream.builder();
        for (int page = 0; snapshot.pages() != pages && page < snapshot.pageCount(); page++) {
            Row[] then = snapshot.page(page);
            for (int i = 0; then != pages[page] && i < then.length; i++) {
                if (then[i] != null && then[i] != pages[page][i]) {
                    slots.add(page << PAGE_BITS | i);
                }
            }
        }
        return slots.build().toArray();
    }

    private Row[] writablePage(int index) {
        if (!frozen[index]) {
            return pages[index];
        }
        if (directoryFrozen) {
            thawDirectory(pages.length);
        }
        pages[index] = pages[index].clone();
        frozen[index] = false;
        return pages[index];
    }

    private void thawDirectory(int length) {
        pages = Arrays.copyOf(pages, length);
        frozen = Arrays.copyOf(frozen, length);
        directoryFrozen = false;
    }
}
