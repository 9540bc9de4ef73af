package dev.understudy.server.http;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowLabels;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** What people call the rows that others refer to. */
final class RowNames {
    private static final int SHORT_LENGTH = 8;

    private final Map<Atom, String> names = new HashMap<>();

    /** Looks for the names of all rows to which some rows of a table refer. */
    RowNames(DatabaseSnapshot contents, TableSchema schema, Collection<Row> rows) {
        Map<String, Set<Atom>> wanted = new HashMap<>();
        for (ColumnSchema column : schema.columns()) {
            if (column.type().hasReferences()) {
                rows.forEach(row -> collect(column, row.get(column), wanted));
            }
        }
        wanted.forEach((table, uuids) -> contents.tables().get(contents.schema().table(table).index()).forEach(row -> {
            if (uuids.contains(row.uuid())) {
                names.put(row.uuid(), of(contents.schema().table(table), row));
            }
        }));
    }

    private static void collect(ColumnSchema column, Datum value, Map<String, Set<Atom>> wanted) {
        if (value instanceof AtomMap map) {
            for (int i = 0; i < map.size(); i++) {
                collect(column.type().key(), map.key(i), wanted);
                collect(column.type().value(), map.value(i), wanted);
            }
        } else {
            value.forEachAtom(atom -> collect(column.type().key(), atom, wanted));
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
