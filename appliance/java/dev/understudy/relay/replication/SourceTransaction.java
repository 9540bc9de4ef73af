package dev.understudy.relay.replication;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.List;

/** Makes a change here that a source made there, as one transaction. */
public final class SourceTransaction {
    private SourceTransaction() {}

    /**
     * Makes all of a change, or nothing of it when an exception is thrown. Called by the writer of the database.
     *
     * @param copyLimitBytes for the packed values that new versions of rows copy or unpack, which the length of the updates does not show
     * @throws InconsistentException when a row is told to come that is here already, or to change or go that is not
     * @throws OvsdbException when it exceeds the limit, does not fit the schema, or the database after it would not
     * @throws dev.understudy.data.json.JsonException when the text is not of the form
     */
    public static Changes apply(Database database, List<TableUpdates> updates, long copyLimitBytes) {
        Transaction transaction = new Transaction(database);
        try {
            UpdateReader.Target target = new UpdateReader.Target() {
                private long copiedBytes;

                @Override
                public Row row(TableSchema table, UuidAtom uuid) {
                    return database.row(table, uuid);
                }

                @Override
                public void insert(TableSchema table, UuidAtom uuid, Datum[] columns) {
                    transaction.insert(table, uuid, columns);
                }

                @Override
                public void modify(TableSchema table, UuidAtom uuid, Datum[] columns) {
                    Row before = database.row(table, uuid);
                    transaction.modify(table, uuid, columns);
                    Row after = database.row(table, uuid);
                    copiedBytes += after.arrayBytes() + Footprint.ofUnpackedElements(before, after, columns);
                    if (copiedBytes > copyLimitBytes) {
                        throw new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "the changed rows need more than " + copyLimitBytes + " bytes of memory");
                    }
                }

                @Override
                public void delete(TableSchema table, UuidAtom uuid) {
                    transaction.delete(table, uuid);
                }
            };
            updates.forEach(part -> new UpdateReader(part, database.schema(), database.interner(), target).read());
        } catch (RuntimeException | Error e) {
            transaction.abort();
            throw e;
        }
        return transaction.commit();
    }
}
