package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** How many rows of each table some records write and delete; one that several records concern counts for each. Used by one thread. */
public final class RowCounts {
    private static final int READ_BYTES = 1 << 20;

    private final SortedMap<String, Count> tables = new TreeMap<>();

    private static final class Count {
        private long written;
        private long deleted;

        @Override
        public String toString() {
            return written + " written, " + deleted + " deleted";
        }
    }

    /**
     * Counts what the records after an index do, as far as the file has them.
     *
     * @throws dev.understudy.data.schema.OvsdbException "I/O error" when they cannot be read
     */
    public static RowCounts after(long index, LogView log) {
        RowCounts counts = new RowCounts();
        long at = Math.max(index, log.first().index());
        List<LogRecord> records = log.read(at, log.last().index(), READ_BYTES);
        while (!records.isEmpty()) {
            records.forEach(record -> TransactionScan.scan(record.reader(), counts.new Visitor()));
            at += records.size();
            records = log.read(at, log.last().index(), READ_BYTES);
        }
        return counts;
    }

    private final class Visitor implements TransactionVisitor {
        private Count table;

        @Override
        public void table(String name) {
            table = tables.computeIfAbsent(name, same -> new Count());
        }

        @Override
        public void row(byte[] text, int from, int to, JsonReader value) {
            if (value.peek() == JsonToken.NULL) {
                table.deleted++;
            } else {
                table.written++;
            }
            value.skipValue();
        }
    }

    /** A line for each table, such as {@code Port: 3 written, 1 deleted}; none when no rows are concerned. */
    public List<String> lines() {
        return tables.entrySet().stream().map(table -> table.getKey() + ": " + table.getValue()).toList();
    }
}
