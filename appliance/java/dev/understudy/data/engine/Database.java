package dev.understudy.data.engine;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import java.util.List;
import java.util.function.Consumer;

/** The tables of one database. Used by its writer only; others read a {@link #snapshot}. */
public final class Database {
    /** Remembered values may have left the database, and are not charged. This keeps them below 3% of a small heap. */
    private static final int HEAP_BYTES_PER_INTERNED_VALUE = 3 << 10;
    /** How many distinct values are remembered in order to share them. */
    private static final int INTERNED_VALUES = Integer.highestOneBit(Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_INTERNED_VALUE, 1, 1 << 16));

    private final DatabaseSchema schema;
    private final Table[] tables;
    private final UuidSource uuids;
    private final Interner interner;
    private long atomCount;
    private long changedTables;
    /** The last contents, once a conversion has taken the rows; else null. */
    private DatabaseSnapshot formerContents;

    public Database(DatabaseSchema schema, UuidSource uuids) {
        this(schema, uuids, new Interner(INTERNED_VALUES));
    }

    private Database(DatabaseSchema schema, UuidSource uuids, Interner interner) {
        this.schema = schema;
        this.uuids = uuids;
        this.interner = interner;
        this.tables = schema.tables().stream().map(table -> new Table(table, schema)).toArray(Table[]::new);
    }

    private Database(DatabaseSnapshot snapshot, Database origin) {
        this.schema = snapshot.schema();
        this.uuids = origin.uuids;
        this.interner = origin.interner;
        this.tables = snapshot.tables().stream().map(table -> new Table(table, origin.table(table.schema()))).toArray(Table[]::new);
    }

    /** A snapshot of this database as one on which any one thread may execute requests that change nothing. It has no indexes: see {@link Lookups}. */
    public Database readOnlyView(DatabaseSnapshot snapshot) {
        return new Database(snapshot, this);
    }

    /** An empty database of another schema, whose rows share values with these. */
    Database emptyUnder(DatabaseSchema other) {
        return new Database(other, uuids, interner);
    }

    /** Releases all rows and indexes, for a {@link Conversion}. */
    void clear() {
        java.util.Arrays.setAll(tables, index -> new Table(tables[index].schema(), schema));
    }

    void setFormerContents(DatabaseSnapshot contents) {
        formerContents = contents;
    }

    public DatabaseSchema schema() {
        return schema;
    }

    UuidSource uuids() {
        return uuids;
    }

    /** Where equal values of this database are shared. */
    public Interner interner() {
        return interner;
    }

    Table table(TableSchema tableSchema) {
        return tables[tableSchema.index()];
    }

    Table table(int index) {
        return tables[index];
    }

    int tableCount() {
        return tables.length;
    }

    /** The row with a UUID, or null. */
    public Row row(TableSchema tableSchema, UuidAtom uuid) {
        Table table = table(tableSchema);
        int slot = table.slotOf(uuid);
        return slot < 0 ? null : table.row(slot);
    }

    public int rowCount(TableSchema tableSchema) {
        return table(tableSchema).rowCount();
    }

    /** Calls with every row of a table. */
    public void forEachRow(TableSchema tableSchema, Consumer<? super Row> consumer) {
        table(tableSchema).forEach(consumer);
    }

    /** The contents as they are now; takes a time that does not depend on their size. */
    public DatabaseSnapshot snapshot() {
        return formerContents != null ? formerContents : new DatabaseSnapshot(schema, java.util.Arrays.stream(tables).map(Table::snapshot).toList());
    }

    /**
     * Undoes a committed transaction, the last that has not been undone.
     *
     * @throws IllegalStateException when the rows are not as that transaction left them
     */
    public void revert(Changes changes) {
        Transaction transaction = new Transaction(this);
        for (TableChanges table : changes.tables()) {
            for (RowChange row : table.rows()) {
                transaction.restore(table.table(), row.after(), row.before());
            }
        }
        transaction.commit();
    }

    /**
     * Does again what was undone last.
     *
     * @throws IllegalStateException when the rows are not as they were before that transaction
     */
    public void redo(Changes changes) {
        Transaction transaction = new Transaction(this);
        for (TableChanges table : changes.tables()) {
            for (RowChange row : table.rows()) {
                transaction.restore(table.table(), row.before(), row.after());
            }
        }
        transaction.commit();
    }

    /** How many atoms all rows hold. */
    public long atomCount() {
        return atomCount;
    }

    /** The bit of a table in a set of tables. With more than 64 tables some share one, so a set may have too many. */
    static long bit(TableSchema table) {
        return 1L << table.index();
    }

    void noteChanged(TableSchema table) {
        changedTables |= bit(table);
    }

    /** The tables that transactions have changed since the last call, also by being undone. Compare with {@link OperationSurvey#awaitedTables}. */
    public long takeChangedTables() {
        long tables = changedTables;
        changedTables = 0;
        return tables;
    }

    void addAtoms(long delta) {
        atomCount += delta;
    }

    /** How many rows there are, times the columns of their tables. */
    public long cellCount() {
        long cells = 0;
        for (Table table : tables) {
            cells += (long) table.rowCount() * (table.schema().columns().size() + 2);
        }
        return cells;
    }

    /** How many pairs of rows are tied by weak references. */
    public long weakReferenceCount() {
        long references = 0;
        for (Table table : tables) {
            references += table.weakReferrers().total();
        }
        return references;
    }

    List<TableSchema> tableSchemas() {
        return schema.tables();
    }
}
