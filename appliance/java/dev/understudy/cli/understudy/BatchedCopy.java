package dev.understudy.cli.understudy;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Fills an empty database through short transactions, because a server cannot hold one that is as large as its data. Each keeps all constraints, and the
 * server collects nothing in between: a row that is not a root comes with a strong reference to it, and a reference never comes before its row. To allow
 * that, sets of references are left empty at first, and filled by mutations.
 */
final class BatchedCopy {
    /** A transaction ends at the first opportunity after this length. */
    static final int BATCH_BYTES = 128 << 10;
    /** What a reference takes in a mutation, about. */
    private static final int REFERENCE_BYTES = 48;

    private final Database source;
    private final Consumer<JsonWriter> target;
    /** Rows that were inserted, or will be before this transaction ends. */
    private final Set<Row> placed = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The transaction cannot end while it has a weak reference to one of these. */
    private final Set<Row> awaited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<TableRow> unwritten = new ArrayDeque<>();
    private final ArrayDeque<Cell> strongCells = new ArrayDeque<>();
    private final List<Cell> weakCells = new ArrayList<>();
    private JsonWriter operations;
    private boolean mayEnd = true;

    private record TableRow(TableSchema table, Row row) {}

    /** A column that was left empty. */
    private record Cell(TableSchema table, Row row, ColumnSchema column) {}

    private BatchedCopy(Database source, JsonWriter first, Consumer<JsonWriter> target) {
        this.source = source;
        this.operations = first;
        this.target = target;
    }

    /**
     * @param first the parameters of the first transaction, left open
     * @param target commits a transaction, given its parameters in the same form
     */
    static void run(Database source, JsonWriter first, Consumer<JsonWriter> target) {
        BatchedCopy copy = new BatchedCopy(source, first, target);
        List<TableSchema> tables = source.schema().tables().stream().sorted(Comparator.comparingInt(TableSchema::referenceRank)).toList();
        tables.stream().filter(TableSchema::isRoot).forEach(copy::copyRest);
        // Any rows that are left are kept only by a cycle of references.
        copy.mayEnd = false;
        tables.forEach(copy::copyRest);
        copy.mayEnd = true;
        copy.weakCells.forEach(copy::fill);
        target.accept(copy.operations);
    }

    private void copyRest(TableSchema table) {
        source.forEachRow(table, row -> {
            place(table, row);
            insertPlaced();
            endIfLong();
            while (!strongCells.isEmpty()) {
                fill(strongCells.remove());
            }
        });
    }

    private void place(TableSchema table, Row row) {
        if (placed.add(row)) {
            awaited.remove(row);
            unwritten.add(new TableRow(table, row));
        }
    }

    private void insertPlaced() {
        while (!unwritten.isEmpty()) {
            TableRow next = unwritten.remove();
            MirrorOperations.begin("insert", next.table(), operations).name("uuid").value(next.row().uuid().toString()).name("row").beginObject();
            next.table().columns().forEach(column -> writeColumn(new Cell(next.table(), next.row(), column)));
            operations.endObject().endObject();
        }
    }

    private void writeColumn(Cell cell) {
        ColumnType type = cell.column().type();
        Datum value = cell.row().get(cell.column());
        if (type.hasReferences() && value.size() > 0) {
            boolean isStrong = type.key().isStrongReference() || type.isMap() && type.value().isStrongReference();
            if (mayBeEmpty(cell) && (value.size() > 1 || type.isMap() || !placed.contains(referred(type.key(), (Atom) value).row()))) {
                (isStrong ? strongCells : weakCells).add(cell);
                return;
            }
            List<Atom> atoms = atoms(value);
            for (int i = 0; i < atoms.size(); i++) {
                require(type, i, atoms.get(i));
            }
        }
        if (!value.equals(cell.column().defaultDatum())) {
            DatumWriter.write(operations.name(cell.column().name()), value);
        }
    }

    private static boolean mayBeEmpty(Cell cell) {
        ColumnSchema column = cell.column();
        return column.isMutable() && column.type().min() == 0 && cell.table().indexes().stream().noneMatch(index -> index.contains(column));
    }

    /** Those of a map alternate between keys and values. */
    private static List<Atom> atoms(Datum value) {
        List<Atom> atoms = new ArrayList<>();
        value.forEachAtom(atoms::add);
        return atoms;
    }

    private TableRow referred(BaseType type, Atom reference) {
        TableSchema table = source.schema().table(type.reference().table());
        return new TableRow(table, source.row(table, (UuidAtom) reference));
    }

    /** Makes sure that this transaction has the row to which one of a value's {@link #atoms} refers. */
    private void require(ColumnType column, int index, Atom atom) {
        BaseType type = column.isMap() && index % 2 == 1 ? column.value() : column.key();
        if (type.reference() != null) {
            TableRow other = referred(type, atom);
            if (type.isStrongReference() || other.table().isRoot()) {
                place(other.table(), other.row());
            } else if (!placed.contains(other.row())) {
                awaited.add(other.row());
            }
        }
    }

    private void fill(Cell cell) {
        ColumnType type = cell.column().type();
        List<Atom> atoms = atoms(cell.row().get(cell.column()));
        int from = 0;
        for (int i = 0; i < atoms.size(); i++) {
            require(type, i, atoms.get(i));
            insertPlaced();
            boolean isLong = isOpportunity() && operations.length() + (long) (i - from) * REFERENCE_BYTES >= BATCH_BYTES;
            if (i == atoms.size() - 1 || isLong && (!type.isMap() || i % 2 == 1)) {
                mutate(cell, atoms.subList(from, i + 1));
                from = i + 1;
                endIfLong();
            }
        }
    }

    private void mutate(Cell cell, List<Atom> atoms) {
        boolean isMap = cell.column().type().isMap();
        MirrorOperations.beginOnRow("mutate", cell.table(), cell.row().uuid(), operations).name("mutations").beginArray()
                .beginArray().value(cell.column().name()).value("insert").beginArray().value(isMap ? "map" : "set").beginArray();
        for (int i = 0; i < atoms.size(); i++) {
            if (isMap) {
                DatumWriter.write(operations.beginArray(), atoms.get(i++));
                DatumWriter.write(operations, atoms.get(i));
                operations.endArray();
            } else {
                DatumWriter.write(operations, atoms.get(i));
            }
        }
        operations.endArray().endArray().endArray().endArray().endObject();
    }

    private boolean isOpportunity() {
        return mayEnd && awaited.isEmpty();
    }

    private void endIfLong() {
        if (isOpportunity() && operations.length() >= BATCH_BYTES) {
            target.accept(operations);
            operations = MirrorOperations.about(source.schema().name());
        }
    }
}
