package dev.understudy.serve.timeline;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowLabels;
import dev.understudy.store.archive.RowParser;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The names of rows that a report mentions. A change names only the columns that it touches, so the rest comes from the database or from other changes. */
public final class Names {
    /** How many deleted rows are looked up in the archive for one report. */
    private static final int SEARCH_LIMIT_ROWS = 200;
    /** How many elements of a value are shown as text. */
    static final int ELEMENTS_LIMIT = 20;
    /** What a row takes in one of the maps, without the characters of its name. */
    private static final int ENTRY_BYTES = 96;

    private final Map<UuidAtom, String> names = new HashMap<>();
    /** The rows that have no name yet, with their tables. */
    private final Map<UuidAtom, String> wanted = new LinkedHashMap<>();
    private final Map<TableSchema, RowLabels> labels = new HashMap<>();
    private final Reservation memory;

    Names(Reservation memory) {
        this.memory = memory;
    }

    /** Null if the row has none, or it was not found. */
    public String of(UuidAtom row) {
        return names.get(row);
    }

    private String name(TableSchema table, IntFunction<Datum> columns) {
        return labels.computeIfAbsent(table, RowLabels::new).name(columns);
    }

    /** Takes the names of the rows that came or went. */
    void learn(Collection<RowDelta> rows) {
        for (RowDelta row : rows) {
            if (row.isInsert() || row.isDelete()) {
                found(row.uuid(), name(row.table(), column -> (row.isInsert() ? row.added() : row.removed())[column]));
            }
        }
    }

    /** The same for the wanted rows of a transaction. */
    void learnWanted(ArchivedTransaction transaction, RowParser parser) {
        transaction.rows(parser, this::isWanted).forEach(row -> learn(List.of(row)));
    }

    boolean isWanted(RowKey row) {
        return wanted.containsKey(row.uuid());
    }

    private void found(UuidAtom row, String name) {
        memory.grow((wanted.remove(row) != null || names.containsKey(row) ? 0 : ENTRY_BYTES) + (name == null || names.containsKey(row) ? 0 : name.length()));
        names.put(row, name);
    }

    void want(String table, UuidAtom row) {
        if (!names.containsKey(row) && !wanted.containsKey(row)) {
            memory.grow(ENTRY_BYTES);
            wanted.put(row, table);
        }
    }

    /** Wants the names of all rows that an entry shows or refers to. */
    void want(Report.Entry entry) {
        entry.counts().forEach(count -> learn(count.examples()));
        entry.counts().forEach(count -> count.examples().forEach(row -> want(count.table(), row.uuid())));
        for (RowDelta row : entry.rows()) {
            want(row.table().name(), row.uuid());
            row.table().columns().stream().filter(column -> column.type().hasReferences() && row.concerns(column)).forEach(column ->
                    Stream.of(row.removed(), row.added()).filter(Objects::nonNull).forEach(values -> want(column.type(), values[column.index()])));
        }
    }

    private void want(ColumnType type, Datum value) {
        int[] atoms = {0};
        value.forEachAtom(atom -> {
            BaseType base = type.isMap() && atoms[0] % 2 == 1 ? type.value() : type.key();
            if (atoms[0]++ < (type.isMap() ? 2 : 1) * ELEMENTS_LIMIT && base.reference() != null) {
                want(base.reference().table(), (UuidAtom) atom);
            }
        });
    }

    /** Finds the names that the entries among some items need. It does not fail, because a change may have been committed. */
    void find(List<Report.Item> items, Supplier<Contents> present, Archive archive) {
        try {
            items.stream().filter(Report.Entry.class::isInstance).forEach(item -> want((Report.Entry) item));
            resolve(present, archive);
        } catch (NoRoomException e) {
            wanted.clear();
        }
    }

    /** Looks for the wanted rows in the present database, and then for their deletions. Damage or a lack of memory only leaves rows unnamed here. */
    void resolve(Supplier<Contents> present, Archive archive) {
        try {
            Set<String> tables = Set.copyOf(wanted.values());
            if (!tables.isEmpty()) {
                present.get().forEachRow(table -> tables.contains(table.name()), (table, row) -> {
                    if (wanted.containsKey(row.uuid())) {
                        found(row.uuid(), name(table, row::get));
                    }
                });
            }
            List<Archive.Clue> clues = wanted.keySet().stream().limit(SEARCH_LIMIT_ROWS).map(Archive.Clue::ofRow).toList();
            if (!clues.isEmpty()) {
                archive.scan(archive.start(), archive.end(), true, clues, Archive.tolerating(_ -> { }, (transaction, parser) -> {
                    learnWanted(transaction, parser);
                    return !wanted.isEmpty();
                }));
            }
        } catch (ArchiveException | NoRoomException e) {
            wanted.clear();
        }
    }
}
