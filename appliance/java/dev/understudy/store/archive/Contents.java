package dev.understudy.store.archive;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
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

    /**
     * The columns of those among some rows that are there.
     *
     * @param charge is told of the memory that each row takes, and may refuse it by throwing
     */
    default Map<RowKey, Datum[]> find(Set<RowKey> keys, LongConsumer charge) {
        Set<TableSchema> tables = keys.stream().map(RowKey::table).collect(Collectors.toSet());
        Map<RowKey, Datum[]> found = new HashMap<>();
        forEachRow(tables::contains, (table, row) -> {
            RowKey key = new RowKey(table, row.uuid());
            if (keys.contains(key)) {
                charge.accept(Footprint.ofCopy(row));
                found.put(key, row.copyColumns());
            }
        });
        return found;
    }
}
