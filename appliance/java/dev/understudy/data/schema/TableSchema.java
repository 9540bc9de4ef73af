package dev.understudy.data.schema;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.NameTable;
import dev.understudy.data.value.AtomType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A table (RFC 7047 section 3.2, &lt;table-schema&gt;). Immutable. */
public final class TableSchema {
    /** "maxRows" of a table with any number of rows: what the peer takes for it when a schema says so. */
    public static final long UNLIMITED_ROWS = 0xFFFF_FFFFL;

    private final String name;
    private final int index;
    private final int referenceRank;
    private final List<ColumnSchema> columns;
    private final List<ColumnSchema> allColumns;
    private final List<ColumnSchema> ephemeralColumns;
    private final boolean mutable;
    private final long maxRows;
    private final boolean root;
    private final List<List<ColumnSchema>> indexes;
    private final NameTable<ColumnSchema> columnsByName;
    private final Map<String, ColumnSchema> byName = new HashMap<>();
    private final byte[] encodedName;

    TableSchema(String name, int index, int referenceRank, List<ColumnSchema> columns, boolean mutable, long maxRows, boolean root,
            List<List<ColumnSchema>> indexes) {
        this.name = name;
        this.index = index;
        this.referenceRank = referenceRank;
        this.columns = List.copyOf(columns);
        this.allColumns = Stream.concat(columns.stream(), Stream.of(ColumnSchema.UUID, ColumnSchema.VERSION))
                .sorted(Comparator.comparing(ColumnSchema::name))
                .toList();
        this.ephemeralColumns = columns.stream().filter(ColumnSchema::isEphemeral).toList();
        this.mutable = mutable;
        this.maxRows = maxRows;
        this.root = root;
        this.indexes = List.copyOf(indexes);
        this.encodedName = JsonWriter.encodeName(name);
        columns.forEach(column -> byName.put(column.name(), column));
        byName.put(ColumnSchema.UUID.name(), ColumnSchema.UUID);
        byName.put(ColumnSchema.VERSION.name(), ColumnSchema.VERSION);
        this.columnsByName = new NameTable<>(byName);
    }

    /** The same table with no column ephemeral. */
    TableSchema withoutEphemeralColumns() {
        List<ColumnSchema> persistent = columns.stream()
                .map(column -> new ColumnSchema(column.name(), column.type(), column.isMutable(), false, column.index()))
                .toList();
        List<List<ColumnSchema>> sameIndexes = indexes.stream()
                .map(set -> set.stream().map(column -> persistent.get(column.index())).toList())
                .toList();
        return new TableSchema(name, index, referenceRank, persistent, mutable, maxRows, root, sameIndexes);
    }

    TableSchema withoutRealIndexes() {
        return new TableSchema(name, index, referenceRank, columns, mutable, maxRows, root,
                indexes.stream().filter(set -> set.stream().map(ColumnSchema::type).noneMatch(TableSchema::hasReals)).toList());
    }

    private static boolean hasReals(ColumnType type) {
        return type.key().type() == AtomType.REAL || type.isMap() && type.value().type() == AtomType.REAL;
    }

    public String name() {
        return name;
    }

    /** Where the database keeps it: from 0 in the order of names. */
    public int index() {
        return index;
    }

    /** Its place, from 0, in an order in which the tables that others refer to stand before those. */
    public int referenceRank() {
        return referenceRank;
    }

    /** The columns in the order of their names, without the two that every table has; each stands at its {@link ColumnSchema#index}. */
    public List<ColumnSchema> columns() {
        return columns;
    }

    /** All columns, with "_uuid" and "_version", in the order of their names. */
    public List<ColumnSchema> allColumns() {
        return allColumns;
    }

    /** The ephemeral columns, without "_version". */
    public List<ColumnSchema> ephemeralColumns() {
        return ephemeralColumns;
    }

    /** The column of this name, also "_uuid" and "_version", or null. */
    public ColumnSchema column(String columnName) {
        return byName.get(columnName);
    }

    /** The columns by name, also "_uuid" and "_version". */
    public NameTable<ColumnSchema> columnsByName() {
        return columnsByName;
    }

    /** "mutable" of the schema, which has no effect. */
    boolean isMutable() {
        return mutable;
    }

    /** The largest number of rows after a transaction, or {@link #UNLIMITED_ROWS}. */
    public long maxRows() {
        return maxRows;
    }

    /** Whether its rows live without a strong reference to them. */
    public boolean isRoot() {
        return root;
    }

    /** Sets of columns that together must be unique. */
    public List<List<ColumnSchema>> indexes() {
        return indexes;
    }

    /** The JSON text of its name with a colon, to be written as a member name. */
    public byte[] encodedName() {
        return encodedName;
    }

    @Override
    public String toString() {
        return name;
    }
}
