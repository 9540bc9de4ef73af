package dev.understudy.store.archive;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** What operators call a row. The columns are given by index, and any of them may be null. */
public final class RowLabels {
    /** Columns that name a row, the most telling first: the name of an OVN chassis is a UUID. */
    public static final List<String> COLUMNS = List.of("hostname", "name", "logical_port");
    /** Where OVN's datapaths have their names: the first is the one that people gave. */
    private static final List<StringAtom> KEYS = List.of(StringAtom.of("name2"), StringAtom.of("name"));

    private final List<ColumnSchema> names;
    private final List<ColumnSchema> indexed;
    /** Null if the table has no such column. */
    private final ColumnSchema externalIds;

    public RowLabels(TableSchema table) {
        names = COLUMNS.stream().map(table::column).filter(Objects::nonNull).toList();
        indexed = table.indexes().stream().flatMap(List::stream).filter(column -> !names.contains(column)).distinct().toList();
        externalIds = table.column("external_ids");
    }

    public static boolean hasNameColumn(TableSchema table) {
        return COLUMNS.stream().anyMatch(name -> table.column(name) != null);
    }

    /** The name of a row, or null if it has none. */
    public String name(IntFunction<Datum> columns) {
        List<String> all = new ArrayList<>();
        forEachName(columns, all::add);
        return all.isEmpty() ? null : all.getFirst();
    }

    /** The texts by which a row can be looked up: its names, and the values of its index columns. */
    public void forEachLabel(IntFunction<Datum> columns, Consumer<String> consumer) {
        forEachName(columns, consumer);
        for (ColumnSchema column : indexed) {
            if (columns.apply(column.index()) instanceof Atom atom) {
                consumer.accept(atom instanceof StringAtom string ? string.text() : atom.toString());
            }
        }
    }

    /** The labels that a row had before a change or has after it, as far as the change shows them. */
    public void forEachLabel(RowDelta delta, Consumer<String> consumer) {
        if (!delta.isInsert()) {
            forEachLabel(column -> delta.removed()[column], consumer);
        }
        if (!delta.isDelete()) {
            forEachLabel(column -> delta.added()[column], consumer);
        }
    }

    private void forEachName(IntFunction<Datum> columns, Consumer<String> consumer) {
        for (ColumnSchema column : names) {
            offer(columns.apply(column.index()), consumer);
        }
        if (externalIds != null && columns.apply(externalIds.index()) instanceof AtomMap map && externalIds.type().key().type() == AtomType.STRING) {
            KEYS.forEach(key -> offer(map.get(key), consumer));
        }
    }

    private static void offer(Datum value, Consumer<String> consumer) {
        if (value instanceof StringAtom string && string.utf8().length > 0) {
            consumer.accept(string.text());
        }
    }
}
