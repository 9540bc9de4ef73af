package dev.understudy.store.archive;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The rows of a database at one moment, in memory or in an archive. */
public interface Contents {
    DatabaseSchema schema();

    /** Goes through the rows of some tables. It may take as long as a start of the server. */
    void forEachRow(Predicate<TableSchema> tables, BiConsumer<TableSchema, Row> consumer);

    static Contents of(DatabaseSnapshot snapshot) {
        return new Contents() {
            @Override
            public DatabaseSchema schema() {
                return snapshot.schema();
            }

            @Override
            public void forEachRow(Predicate<TableSchema> tables, BiConsumer<TableSchema, Row> consumer) {
                snapshot.tables().stream().filter(table -> tables.test(table.schema()))
                        .forEach(table -> table.forEach(row -> consumer.accept(table.schema(), row)));
            }
        };
    }

    /** The columns of those among some rows that are there. */
    default Map<RowKey, Datum[]> find(Set<RowKey> keys) {
        Set<TableSchema> tables = keys.stream().map(RowKey::table).collect(Collectors.toSet());
        Map<RowKey, Datum[]> found = new HashMap<>();
        forEachRow(tables::contains, (table, row) -> {
            RowKey key = new RowKey(table, row.uuid());
            if (keys.contains(key)) {
                found.put(key, row.copyColumns());
            }
        });
        return found;
    }

    /** What leads from these contents to others of the same schema. Reads these twice, and holds only a hash of each row that does not differ. */
    default NetDeltas changesTo(Contents other) {
        RowHash hash = new RowHash();
        Map<RowKey, Long> unmatched = new HashMap<>();
        forEachRow(table -> true, (table, row) -> unmatched.put(new RowKey(table, row.uuid()), hash.of(table, row)));
        List<RowDelta> came = new ArrayList<>();
        other.forEachRow(table -> true, (table, row) -> {
            if (!unmatched.remove(new RowKey(table, row.uuid()), hash.of(table, row))) {
                came.add(new RowDelta(table, row.uuid(), null, row.copyColumns()));
            }
        });
        NetDeltas changes = new NetDeltas();
        changes.add(find(unmatched.keySet()).entrySet().stream()
                .map(row -> new RowDelta(row.getKey().table(), row.getKey().uuid(), row.getValue(), null)).toList());
        changes.add(came);
        return changes;
    }
}
