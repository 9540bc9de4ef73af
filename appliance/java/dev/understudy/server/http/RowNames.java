package dev.understudy.server.http;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowLabels;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** What people call the rows that others refer to. */
final class RowNames {
    private static final int SHORT_LENGTH = 8;

    /** Sets are sorted by name before they are cut, as long as one column of a page has at most this many elements. */
    private static final int SORTED_LIMIT_ELEMENTS = 4_000;
    /** What a row takes in the maps, without the characters of its name. */
    private static final int ENTRY_BYTES = 130;

    private final Map<Atom, String> names = new HashMap<>();
    /** How many elements of each value are considered. */
    private final int elementsLimit;

    /** Looks for the names of the rows to which some rows of a table refer, as far as a page can show them. */
    RowNames(DatabaseSnapshot contents, TableSchema schema, Collection<Row> rows, ValueHtml.Limit limit, Reservation memory) {
        elementsLimit = Math.max(limit.elements(), SORTED_LIMIT_ELEMENTS / Math.max(1, rows.size()));
        Map<String, Set<Atom>> wanted = new HashMap<>();
        for (ColumnSchema column : schema.columns()) {
            if (column.type().hasReferences()) {
                rows.forEach(row -> collect(column, row.get(column), wanted));
            }
        }
        wanted.forEach((table, uuids) -> contents.tables().get(contents.schema().table(table).index()).forEach(row -> {
            if (uuids.contains(row.uuid())) {
                String name = of(contents.schema().table(table), row);
                memory.grow(ENTRY_BYTES + name.length());
                names.put(row.uuid(), name);
            }
        }));
    }

    /** The elements of a set from which a page chooses. */
    List<Atom> elements(Datum set) {
        List<Atom> atoms = new ArrayList<>();
        for (Iterator<Atom> all = AtomSet.iterator(set); all.hasNext() && atoms.size() < elementsLimit; ) {
            atoms.add(all.next());
        }
        return atoms;
    }

    private void collect(ColumnSchema column, Datum value, Map<String, Set<Atom>> wanted) {
        if (value instanceof AtomMap map) {
            for (int i = 0; i < Math.min(map.size(), elementsLimit); i++) {
                collect(column.type().key(), map.key(i), wanted);
                collect(column.type().value(), map.value(i), wanted);
            }
        } else {
            elements(value).forEach(atom -> collect(column.type().key(), atom, wanted));
        }
    }

    private static void collect(BaseType type, Atom atom, Map<String, Set<Atom>> wanted) {
        if (type.reference() != null) {
            wanted.computeIfAbsent(type.reference().table(), table -> new HashSet<>()).add(atom);
        }
    }

    /** The name of a row that was looked for. */
    String get(Atom uuid) {
        return names.getOrDefault(uuid, uuid.toString());
    }

    /** The name of a row, or how its UUID begins when it has none. */
    static String of(TableSchema schema, Row row) {
        return Objects.requireNonNullElseGet(new RowLabels(schema).name(row::get), () -> brief(row.uuid()));
    }

    /** How a UUID begins: enough to tell rows apart that stand together. */
    static String brief(UuidAtom uuid) {
        return uuid.toString().substring(0, SHORT_LENGTH);
    }
}
