package dev.understudy.store.record;

import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;

/**
 * Reads a large record into an empty database in blocks, as the rows come: no text of the whole, no trees. A record that is not simply a
 * set of rows that keep all constraints is given up, for a {@link TransactionReader} to judge.
 */
final class LargeRecordLoader extends RecordWalk {
    private final Database database;
    private final BulkLoad load;
    private final RowReader rows;
    private TableSchema table;
    /** The row read by the current step, or null. */
    private UuidAtom uuid;
    private Datum[] columns;
    private boolean isOdd;
    private Position position;
    private EphemeralColumns ephemeral;

    LargeRecordLoader(LargeRecord record, Database empty, Predecessor predecessor) {
        super(record);
        this.database = empty;
        this.load = new BulkLoad(empty, predecessor);
        this.rows = new RowReader(empty.schema(), empty.interner());
    }

    /** The position that the record states, or null. */
    Position position() {
        return position;
    }

    /** The columns that the record calls ephemeral, or null. */
    EphemeralColumns ephemeral() {
        return ephemeral;
    }

    /** Reads the record. Returns whether the database now holds it; if not, the database is to be thrown away. */
    boolean read() throws IOException {
        try {
            walk();
        } catch (JsonException | OvsdbException e) {
            return false;
        }
        return load.finish();
    }

    @Override
    boolean readMember(JsonReader reader) {
        switch (reader.nameIn(RecordMember.BY_NAME)) {
            case null -> {
                table = reader.nameIn(database.schema().tablesByName());
                isOdd = table == null;
                return true;
            }
            case COMMENT -> {
                int here = reader.position();
                Position stated = PositionText.read(reader);
                position = stated != null ? stated : position;
                reader.seek(here);
                EphemeralColumns named = EphemeralColumns.read(reader);
                ephemeral = named != null ? named : ephemeral;
            }
            case DATE -> reader.readLong();
            case IS_DIFF -> reader.readBoolean();
        }
        return false;
    }

    @Override
    void readRow(JsonReader reader) {
        rows.use(reader);
        uuid = rows.uuid();
        columns = rows.readNew(table);
    }

    @Override
    void take(JsonReader reader) {
        if (isOdd || uuid != null && !load.add(table, uuid, columns)) {
            throw new OvsdbException(ErrorTag.CONSTRAINT_VIOLATION, "the record cannot be bulk-loaded because it does more than insert distinct rows");
        }
        uuid = null;
    }
}
