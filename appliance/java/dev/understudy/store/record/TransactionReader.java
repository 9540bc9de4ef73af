package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;

/** Applies the records of transactions to a database. Used by the database's writer. */
public final class TransactionReader {
    private final Database database;
    private final Predecessor predecessor;
    private final RowReader rows;
    private JsonReader reader;
    private int start;
    private Position position;
    private long dateMs;
    private ClientText client = ClientText.NONE;
    private String comment = "";
    private Fork fork;
    private EphemeralColumns ephemeral;

    /** Applies records to a database. */
    public TransactionReader(Database database) {
        this(database, Predecessor.NONE);
    }

    /** The same for contents that will replace others. */
    TransactionReader(Database database, Predecessor predecessor) {
        this.predecessor = predecessor;
        this.database = database;
        this.rows = new RowReader(database.schema(), database.interner());
    }

    /**
     * Applies one record, or nothing of it when an exception is thrown.
     *
     * @throws OvsdbException when it does not fit the schema, or the database after it would not
     * @throws JsonException when it is not JSON
     */
    public Changes apply(JsonReader text) {
        use(text);
        Transaction transaction = begin();
        try {
            readRecord(transaction);
        } catch (OvsdbException | JsonException e) {
            transaction.abort();
            throw e;
        }
        return transaction.commit();
    }

    /**
     * The same for a record that is too long to be held as a whole, and whose hash has been checked. Its provenance is not read.
     *
     * @param differences what the record says about them, perhaps only at its end
     */
    Changes apply(LargeRecord record, boolean differences) throws IOException {
        Transaction transaction = begin();
        try {
            TransactionScan.scan(record, new RowVisitor(database.schema()) {
                @Override
                protected void row(TableSchema table, UuidAtom uuid, JsonReader value) {
                    use(value);
                    readRow(transaction, table, uuid, differences);
                }
            });
        } catch (OvsdbException | JsonException | IOException e) {
            transaction.abort();
            throw e;
        }
        return transaction.commit();
    }

    private void use(JsonReader text) {
        reader = text;
        start = text.position();
        rows.use(text);
    }

    private Transaction begin() {
        position = null;
        dateMs = 0;
        client = ClientText.NONE;
        comment = "";
        fork = null;
        ephemeral = null;
        return new Transaction(database);
    }

    /** The position that the record applied last states, or null. */
    Position position() {
        return position;
    }

    /** The date, client and comment of the record applied last. */
    public Provenance provenance() {
        return new Provenance(dateMs, client.client(), comment, client.source());
    }

    /** What the record applied last says about a new epoch, or null. */
    public Fork fork() {
        return fork;
    }

    /** The columns that the record applied last calls ephemeral, or null. */
    EphemeralColumns ephemeral() {
        return ephemeral;
    }

    private void readRecord(Transaction transaction) {
        Boolean differences = null;
        reader.beginObject();
        while (reader.nextMember()) {
            RecordMember member = reader.nameIn(RecordMember.BY_NAME);
            if (member == null) {
                TableSchema table = reader.nameIn(database.schema().tablesByName());
                if (table == null) {
                    throw unknownTable(reader.name());
                }
                if (differences == null) {
                    differences = findIsDiff();
                }
                readTable(transaction, table, differences);
            } else if (member == RecordMember.IS_DIFF) {
                differences = readIsDiff();
            } else {
                readOther(member);
            }
        }
        reader.expectEnd();
    }

    private boolean readIsDiff() {
        if (reader.peek() != JsonToken.BOOLEAN) {
            throw unknownTable(RecordMember.IS_DIFF.word());
        }
        return reader.readBoolean();
    }

    private void readOther(RecordMember member) {
        if (member == RecordMember.COMMENT) {
            readComment();
        } else if (reader.peek() != JsonToken.NUMBER || !reader.readNumber()) {
            throw unknownTable(member.word());
        } else {
            dateMs = reader.longValue();
        }
    }

    private void readComment() {
        int here = reader.position();
        boolean isObject = reader.peek() == JsonToken.OBJECT;
        if (reader.peek() == JsonToken.STRING) {
            comment = reader.readString();
            return;
        }
        ClientText named = isObject ? ClientText.read(reader) : null;
        if (named != null) {
            client = named;
            return;
        }
        reader.seek(here);
        Position stated = PositionText.read(reader);
        if (stated != null) {
            position = stated;
        } else if (isObject) {
            reader.seek(here);
            fork = ForkText.read(reader, dateMs);
            reader.seek(here);
            ephemeral = EphemeralColumns.read(reader);
        }
    }

    private OvsdbException unknownTable(String name) {
        return OvsdbException.about(ErrorTag.UNKNOWN_TABLE, reader, start, "No table named " + name + ".");
    }

    /** Whether a "_is_diff" that is true follows; stays where the reader is, before the value of a member. */
    private boolean findIsDiff() {
        int here = reader.position();
        boolean differences = false;
        reader.skipValue();
        while (reader.nextMember()) {
            if (reader.nameIn(RecordMember.BY_NAME) == RecordMember.IS_DIFF) {
                differences = readIsDiff();
            } else {
                reader.skipValue();
            }
        }
        reader.seek(here);
        return differences;
    }

    private void readTable(Transaction transaction, TableSchema table, boolean differences) {
        if (reader.peek() != JsonToken.OBJECT) {
            throw OvsdbException.syntax(reader, reader.position(), "object expected");
        }
        reader.beginObject();
        while (reader.nextMember()) {
            readRow(transaction, table, rows.uuid(), differences);
        }
    }

    private void readRow(Transaction transaction, TableSchema table, UuidAtom uuid, boolean differences) {
        Row row = database.row(table, uuid);
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
            if (row == null) {
                throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "transaction deletes row " + uuid + " that does not exist");
            }
            transaction.delete(table, uuid);
            return;
        } else if (row == null) {
            transaction.insert(table, uuid, rows.readNew(table));
        } else {
            transaction.modify(table, uuid, rows.readChanged(table, row.copyColumns(), differences));
        }
        predecessor.charge(database, table, uuid, row);
    }
}
