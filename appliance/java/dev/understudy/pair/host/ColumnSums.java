package dev.understudy.pair.host;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.store.archive.RowHash;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A hash of each persistent column of a database, over all rows. A compaction keeps every sum, and a conversion keeps those of the columns that remain,
 * unless it deletes rows.
 *
 * @param sums by {@code TABLE.COLUMN}
 */
record ColumnSums(@JsonValue SortedMap<String, Long> sums) {
    static final ColumnSums NONE = new ColumnSums(Collections.emptySortedMap());

    /** Reads every row. */
    static ColumnSums of(DatabaseSnapshot contents) {
        RowHash hash = new RowHash();
        SortedMap<String, Long> sums = new TreeMap<>();
        for (TableSnapshot table : contents.tables()) {
            List<ColumnSchema> columns = table.schema().columns().stream().filter(column -> !column.isEphemeral()).toList();
            long[] ofTable = new long[columns.size()];
            table.forEach(row -> Arrays.setAll(ofTable, i -> ofTable[i] + hash.of(row, columns.get(i))));
            for (int i = 0; i < ofTable.length; i++) {
                sums.put(table.schema().name() + "." + columns.get(i).name(), ofTable[i]);
            }
        }
        return new ColumnSums(sums);
    }

    /** Whether a column that both have differs. */
    boolean contradicts(ColumnSums other) {
        return sums.entrySet().stream().anyMatch(sum -> !sum.getValue().equals(other.sums.getOrDefault(sum.getKey(), sum.getValue())));
    }
}
