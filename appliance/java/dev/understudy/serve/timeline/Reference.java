package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One reference of a row.
 *
 * @param element the UUID, or the pair that holds it
 */
record Reference(ColumnSchema column, Datum element, RowKey target, boolean isStrong) {
    /** What the key of a row takes in two sets. */
    static final int KEY_BYTES = 104;

    /** @param columns may be null, and so may each of them */
    static List<Reference> all(DatabaseSchema schema, TableSchema table, Datum[] columns) {
        List<Reference> all = new ArrayList<>();
        for (ColumnSchema column : table.columns()) {
            Datum value = columns == null || column.isEphemeral() || !column.type().hasReferences() ? null : columns[column.index()];
            if (value instanceof AtomMap map) {
                for (int i = 0; i < map.size(); i++) {
                    AtomMap pair = AtomMap.ofSortedPairs(new Atom[] {map.key(i), map.value(i)});
                    of(schema, column, column.type().key(), pair, map.key(i)).ifPresent(all::add);
                    of(schema, column, column.type().value(), pair, map.value(i)).ifPresent(all::add);
                }
            } else if (value != null) {
                value.forEachAtom(atom -> of(schema, column, column.type().key(), atom, atom).ifPresent(all::add));
            }
        }
        return all;
    }

    private static Optional<Reference> of(DatabaseSchema schema, ColumnSchema column, BaseType type, Datum element, Atom atom) {
        return Optional.ofNullable(type.reference())
                .map(reference -> new Reference(column, element, new RowKey(schema.table(reference.table()), (UuidAtom) atom), reference.strong()));
    }

    /** Some rows, and all that they own now. */
    static Set<RowKey> withOwned(Contents contents, Set<RowKey> rows, Reservation memory) {
        Set<RowKey> family = new HashSet<>(rows);
        for (Set<RowKey> last = rows; !last.isEmpty(); ) {
            Set<RowKey> owners = last;
            Set<RowKey> owned = new HashSet<>();
            contents.forEachRow(owners.stream().map(RowKey::table).collect(Collectors.toSet())::contains, (table, row) -> {
                if (owners.contains(new RowKey(table, row.uuid()))) {
                    List<RowKey> more = all(contents.schema(), table, row.copyColumns()).stream().filter(Reference::owns).map(Reference::target)
                            .filter(family::add).toList();
                    memory.grow((long) more.size() * KEY_BYTES);
                    owned.addAll(more);
                }
            });
            last = owned;
        }
        return family;
    }

    /** The tables that can refer to any of some tables. */
    static Set<TableSchema> referrers(DatabaseSchema schema, Set<TableSchema> targets) {
        return schema.tables().stream().filter(table -> table.columns().stream().flatMap(column -> Stream.of(column.type().key(), column.type().value()))
                .anyMatch(type -> type != null && type.reference() != null && targets.contains(schema.table(type.reference().table()))))
                .collect(Collectors.toSet());
    }

    /** Whether the target exists only as long as it has such a reference. */
    boolean owns() {
        return isStrong && !target.table().isRoot();
    }
}
