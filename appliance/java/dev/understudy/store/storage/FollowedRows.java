package dev.understudy.store.storage;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RowReader;
import dev.understudy.store.record.RowVisitor;
import dev.understudy.store.record.TransactionVisitor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Some rows of a database, followed through records without the rest of it. Used by one thread. */
final class FollowedRows {
    private static final int INTERNED_VALUES = 1 << 10;

    private final DatabaseSchema schema;
    private final RowReader reader;
    private final Map<TableSchema, Map<UuidAtom, Row>> rows = new HashMap<>();

    FollowedRows(DatabaseSchema schema) {
        this.schema = schema;
        this.reader = new RowReader(schema, new Interner(INTERNED_VALUES));
    }

    /** The rows of a database that have certain names. */
    static FollowedRows of(DatabaseSnapshot database, Map<TableSchema, Set<UuidAtom>> names) {
        FollowedRows followed = new FollowedRows(database.schema());
        database.tables().forEach(table -> {
            Set<UuidAtom> wanted = names.getOrDefault(table.schema(), Set.of());
            if (!wanted.isEmpty()) {
                table.forEach(row -> {
                    if (wanted.contains(row.uuid())) {
                        followed.ofTable(table.schema()).put(row.uuid(), row);
                    }
                });
            }
        });
        return followed;
    }

    /** The rows of a table that are there. */
    Map<UuidAtom, Row> ofTable(TableSchema table) {
        return rows.computeIfAbsent(table, key -> new HashMap<>());
    }

    /**
     * Follows a record.
     *
     * @param names the rows that are of interest, or null when all are
     * @param done gets what it did to them, in its order
     * @throws OvsdbException when it does not fit the schema
     */
    void follow(JsonReader record, Map<TableSchema, Set<UuidAtom>> names, Consumer<RowDifference> done) {
        boolean[] differences = new boolean[1];
        int start = record.position();
        RecordFile.visit(record, new TransactionVisitor() {
            @Override
            public void differences(boolean value) {
                differences[0] = value;
            }
        });
        record.seek(start);
        RecordFile.visit(record, new RowVisitor(schema) {
            @Override
            protected void row(TableSchema table, UuidAtom uuid, JsonReader value) {
                if (names == null || names.getOrDefault(table, Set.of()).contains(uuid)) {
                    done.accept(follow(table, uuid, value, differences[0]));
                } else {
                    value.skipValue();
                }
            }
        });
    }

    private RowDifference follow(TableSchema table, UuidAtom uuid, JsonReader value, boolean differences) {
        Map<UuidAtom, Row> present = ofTable(table);
        Row row = present.get(uuid);
        Datum[] before = row == null ? null : row.copyColumns();
        Datum[] after = null;
        reader.use(value);
        if (value.peek() == JsonToken.NULL) {
            value.readNull();
            present.remove(uuid);
        } else {
            after = before == null ? reader.readNew(table) : reader.readChanged(table, before.clone(), differences);
            present.put(uuid, row == null ? new Row(uuid, 0, after) : row.with(after));
        }
        return new RowDifference(table, uuid, before, after);
    }
}
