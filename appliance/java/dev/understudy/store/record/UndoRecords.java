package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Records that undo transactions. Each is the record of the inverse changes, so that of an insertion is only the row's UUID. Reading them from a database
 * backwards gives the rows before and after each transaction. Used by one thread.
 */
public final class UndoRecords {
    private final DatabaseSchema schema;
    private final RowReader reader;
    /** By table index: the rows that the records name, as they are after the next record to be undone. Null for a row that is not there. */
    private final List<Map<UuidAtom, Row>> rows = new ArrayList<>();

    public UndoRecords(DatabaseSchema schema, Interner interner) {
        this.schema = schema;
        this.reader = new RowReader(schema, interner);
        schema.tables().forEach(table -> rows.add(new HashMap<>()));
    }

    /** Writes the record that undoes a transaction. */
    public static void write(JsonWriter writer, Changes changes) {
        RecordWriter.writeChanges(writer.put('{'), changes, true, true);
        writer.endObject();
    }

    /** First pass: notes the rows that a record names. Returns their number. */
    public int survey(JsonReader record) {
        int[] count = {0};
        forEachRow(record, (table, uuid) -> {
            rows.get(table.index()).put(uuid, null);
            record.skipValue();
            count[0]++;
        });
        return count[0];
    }

    /**
     * Between the passes: looks up those rows as they were after the newest record. Scans their tables.
     *
     * @param since the transactions from there to {@code present}, oldest first
     */
    public void start(List<Changes> since, DatabaseSnapshot present) {
        PastRows past = new PastRows(present, since.reversed(), Pace.full());
        for (TableSnapshot table : present.tables()) {
            Map<UuidAtom, Row> named = rows.get(table.schema().index());
            if (!named.isEmpty()) {
                past.forEachRow(table, row -> named.replace(row.uuid(), row));
            }
        }
    }

    /** Second pass, newest record first: returns what its transaction changed. */
    public Changes undo(JsonReader record) {
        Map<TableSchema, List<RowChange>> changes = new LinkedHashMap<>();
        forEachRow(record, (table, uuid) -> {
            Row after = rows.get(table.index()).get(uuid);
            Row before = null;
            if (record.peek() == JsonToken.NULL) {
                record.readNull();
            } else {
                before = after == null ? new Row(uuid, 0, reader.readNew(table)) : after.with(reader.readChanged(table, after, true)).withVersion(0);
            }
            rows.get(table.index()).put(uuid, before);
            changes.computeIfAbsent(table, any -> new ArrayList<>()).add(new RowChange(before, after));
        });
        return new Changes(changes.entrySet().stream().map(table -> new TableChanges(table.getKey(), table.getValue())).toList());
    }

    /** The consumer reads the value of each row. */
    private void forEachRow(JsonReader record, BiConsumer<TableSchema, UuidAtom> consumer) {
        reader.use(record);
        record.beginObject();
        while (record.nextMember()) {
            TableSchema table = record.nameIn(schema.tablesByName());
            record.beginObject();
            while (record.nextMember()) {
                consumer.accept(table, reader.uuid());
            }
        }
    }
}
