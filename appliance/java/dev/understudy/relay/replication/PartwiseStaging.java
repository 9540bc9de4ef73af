package dev.understudy.relay.replication;

import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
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
    private final Footprint footprint = new Footprint();
    private long footprintBytes;

    /** @param uuids where versions of rows come from, now and for later transactions of the database */
    public PartwiseStaging(DatabaseSchema schema, UuidSource uuids, Predecessor predecessor) {
        this.database = new Database(schema, uuids);
        this.uuids = uuids;
        this.load = new BulkLoad(database, predecessor);
    }

    /**
     * Adds rows.
     *
     * @throws InconsistentException when a row is told twice
     * @throws dev.understudy.data.schema.OvsdbException when they do not fit the schema
     * @throws dev.understudy.data.json.JsonException when the text is not of the form
     */
    public void add(TableUpdates part) {
        new UpdateReader(part, database.schema(), database.interner(), new Loader()).read();
    }

    /** How many rows there are until now. */
    public long rowCount() {
        return database.schema().tables().stream().mapToLong(database::rowCount).sum();
    }

    /** The memory that these rows take, with what they share with older contents. */
    public long footprintBytes() {
        return footprintBytes;
    }

    /** Adds the served rows of the tables that are not copied. If there are any, the schema must be the same. */
    public void keep(DatabaseSnapshot served, CopyTerms terms) {
        for (TableSnapshot table : served.tables()) {
            if (!terms.wants(table.schema().name())) {
                table.forEach(row -> add(table.schema(), row.uuid(), row.copyColumns()));
            }
        }
    }

    private void add(TableSchema table, UuidAtom uuid, Datum[] columns) {
        if (!load.add(table, uuid, columns)) {
            throw new InconsistentException("row " + uuid + " of table " + table.name() + " was sent twice by the source");
        }
        footprintBytes += footprint.measure(table, database.row(table, uuid));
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
            database.forEachRow(table, row -> transaction.insert(table, row));
        }
        transaction.commit();
        return corrected;
    }

    private final class Loader implements UpdateReader.Target {
        @Override
        public Row row(TableSchema table, UuidAtom uuid) {
            return null;
        }

        @Override
        public void insert(TableSchema table, UuidAtom uuid, Datum[] columns) {
            add(table, uuid, columns);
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
