package dev.understudy.relay.replication;

import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;

/** The whole contents of a source, built from parts as they come. All takes a time in proportion to what is given; used by one thread at a time. */
public final class PartwiseStaging {
    private final Database database;
    private final UuidSource uuids;
    private final BulkLoad load;

    /** @param uuids where versions of rows come from, now and for later transactions of the database */
    public PartwiseStaging(DatabaseSchema schema, UuidSource uuids) {
        this.database = new Database(schema, uuids);
        this.uuids = uuids;
        this.load = new BulkLoad(database);
    }

    /**
     * Adds rows.
     *
     * @throws InconsistentException when a row is told twice
     * @throws dev.understudy.data.schema.OvsdbException when they do not fit the schema
     * @throws dev.understudy.data.json.JsonException when the text is not of the form
     */
    public void add(TableUpdates part) {
        new UpdateReader(part, database.schema(), database.interner(), new Loader(load)).read();
    }

    /** How many rows there are until now. */
    public long rowCount() {
        return database.schema().tables().stream().mapToLong(database::rowCount).sum();
    }

    /** Adds a row that is right for its table. */
    void add(TableSchema table, Row row) {
        load.add(table, row.uuid(), row.copyColumns());
    }

    /**
     * The database, when everything was added. Nothing may be added after.
     *
     * @throws dev.understudy.data.schema.OvsdbException when the rows together do not fit the schema
     */
    public Database finish() {
        return load.finish() ? database : corrected();
    }

    /** The rows of a database that breaks constraints, after a commit of them all: Open vSwitch's servers may leave weak references to missing rows. */
    private Database corrected() {
        Database corrected = new Database(database.schema(), uuids);
        Transaction transaction = new Transaction(corrected);
        for (TableSchema table : database.schema().tables()) {
            database.forEachRow(table, row -> transaction.insert(table, row.uuid(), row.copyColumns()));
        }
        transaction.commit();
        return corrected;
    }

    private record Loader(BulkLoad load) implements UpdateReader.Target {
        @Override
        public Row row(TableSchema table, UuidAtom uuid) {
            return null;
        }

        @Override
        public void insert(TableSchema table, UuidAtom uuid, Datum[] columns) {
            if (!load.add(table, uuid, columns)) {
                throw new InconsistentException("row " + uuid + " of table " + table.name() + " was sent twice by the source");
            }
        }

        @Override
        public void modify(TableSchema table, UuidAtom uuid, Datum[] columns) {
            throw new IllegalStateException("internal error: cannot modify a row during the initial download");
        }

        @Override
        public void delete(TableSchema table, UuidAtom uuid) {
            throw new IllegalStateException("internal error: cannot delete a row during the initial download");
        }
    }
}
